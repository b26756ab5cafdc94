using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>
/// Gives a script the variables of its former system. They are set, not replaced in the text, so that the programs
/// which the script starts find them too.
/// </summary>
/// <param name="draft">The spec, whose environment gets the values that need no shell.</param>
/// <param name="ledger">Where each variable is reported.</param>
/// <param name="valueOf">A constant, <c>${index}</c> or a shell word; null if Lepton has nothing for the name.</param>
internal sealed class ForeignVariables(Draft draft, Ledger ledger, Func<string, string?> valueOf)
{
    public const string Index = "${index}";

    public const string CountDevices = "$(echo \"$LEPTON_DEVICES\" | tr , '\\n' | grep -c .)";

    /// <summary>Sets the variables that a script names, and those that programs read without being told.</summary>
    /// <returns>The lines that the script must begin with.</returns>
    public List<string> Provide(ForeignScript script, Regex names, IEnumerable<string> always)
    {
        var prelude = new List<string>();
        var used = always.Select(name => (Name: name, Line: 0))
            .Concat(script.Find(names).Select(match => (Name: match.Value, Line: script.LineOf(match))));
        foreach (var uses in used.GroupBy(use => use.Name, StringComparer.Ordinal))
        {
            var lines = uses.Select(use => use.Line).Where(line => line > 0).ToList();
            if (valueOf(uses.Key) is not { } value)
            {
                var shown = Words.Shown(uses.Key);
                if (script.Text.Contains($"{uses.Key}=", StringComparison.Ordinal)) continue;
                foreach (var line in lines) ledger.Note(line, isDropped: true, shown, "Lepton does not set it.");
                continue;
            }

            var needsShell = value != Index && value.Contains('$', StringComparison.Ordinal);
            if (needsShell) prelude.Add($"export {uses.Key}={value}");
            else draft.SetIn("run.env", uses.Key, value);
            var where = needsShell ? "The spec sets it before your commands." : $"run.env sets it to {value}.";
            if (lines is [var first, ..]) ledger.Note(first, isDropped: false, uses.Key, where);
        }

        return prelude;
    }
}
