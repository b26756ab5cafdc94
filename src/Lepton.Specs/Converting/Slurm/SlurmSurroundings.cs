using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Reports what a batch script takes from the shared file system and from its user's shell.</summary>
internal sealed partial class SlurmSurroundings(ForeignScript script, Draft draft, Ledger ledger)
{
    public void Report(bool isShell)
    {
        var paths = script.Find(OutsidePaths.Path()).Where(path => !OfEveryNode().IsMatch(path.Value));
        Note(paths, "It is outside of the copied folder. The node needs it, and results there are not kept.");
        if (!isShell) return;
        if (draft.Has("array.count") && draft.Has("files"))
        {
            Note(script.Expanded(Appended()), "Each task of the array appends to a copy of its own. Join the copies.");
        }

        // A file that the script includes may set any variable.
        if (script.Calls(Include()).Any()) return;
        var known = Name().Matches(script.Text).Select(name => name.Value).ToHashSet(StringComparer.Ordinal);
        var unset = script.Expanded(Variable())
            .Where(use => !known.Contains(use.Value) && !draft.Has($"run.env.{use.Value}"));
        Note(unset, "Tasks get no variables from your shell. Set it in `run.env`.");
    }

    private void Note(IEnumerable<Match> found, string message)
    {
        foreach (var match in found.DistinctBy(match => match.Value).Take(OutsidePaths.MostNotes))
        {
            var subject = Words.Shown(match.Value);
            ledger.Note(script.LineOf(match), isDropped: false, subject, message, changesOutcome: true);
        }
    }

    [GeneratedRegex(@"\A(?:/(?:tmp|var/tmp|etc|usr|lib|lib64)\b|\$\{?TMPDIR)")]
    private static partial Regex OfEveryNode();

    /// <summary>A name without a variable is the same in all tasks.</summary>
    [GeneratedRegex("""(?<=(?:>>|\btee -a)[ \t]{0,9}["']?)[\w.][\w./-]*(?=["']?(?:[\s;&|)]|\z))""")]
    private static partial Regex Appended();

    [GeneratedRegex(@"(?<=(?:^|[;&|])[ \t]{0,40})(?:source|\.|eval|module)(?= )", RegexOptions.Multiline)]
    private static partial Regex Include();

    /// <summary>A name that is not read here is set here, or has a default.</summary>
    [GeneratedRegex(@"(?<!\$\{?)\b[A-Z][A-Z0-9_]+\b|(?<=\$\{)[A-Z][A-Z0-9_]+(?=:?[-=+])")]
    private static partial Regex Name();

    [GeneratedRegex(
        @"(?<=\$\{?)(?!SLURM|LEPTON_|BASH|CUDA_VISIBLE_|OMP_NUM_|\w*PATH\b|(?:HOME|USER|E?UID|PPID|(?:OLD)?PWD|TMPDIR"
        + @"|HOSTNAME|S?RANDOM|SECONDS|LINENO|OPT(?:ARG|IND)|REPLY|IFS|PIPESTATUS|FUNCNAME|LANG|SHELL)\b)"
        + @"[A-Z][A-Z0-9_]+\b")]
    private static partial Regex Variable();
}
