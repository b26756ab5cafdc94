using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>
/// Converts <c>file_mounts</c>. A task cannot make folders outside of its own, so a path in the working folder becomes
/// a link, and any other path a variable that takes its place in the scripts.
/// </summary>
internal sealed partial class SkyPilotMounts
{
    private const string Workdir = "~/sky_workdir";
    private const int MostMounts = 100;

    private readonly Source task;
    private readonly Draft draft;
    private readonly Ledger ledger;
    private readonly List<Mount> mounts = [];

    public SkyPilotMounts(Source task, Draft draft, Ledger ledger)
    {
        (this.task, this.draft, this.ledger) = (task, draft, ledger);
        foreach (var mount in (task["file_mounts"]?.Fields ?? []).Take(MostMounts)) Convert(mount);
        var texts = (task["envs"]?.Fields ?? []).Append(task["run"]).Append(task["setup"]);
        if (texts.Any(text => text?.Text?.Contains("sky_workdir", StringComparison.Ordinal) == true))
        {
            mounts.Add(new Mount(Workdir, "SKY_WORKDIR", "\"$PWD\"", IsLocal: true));
        }

        // The path that lies deepest wins.
        mounts = [.. mounts.OrderByDescending(mount => mount.Path.Length)];
    }

    public bool HasLinks => mounts.Exists(mount => mount.IsLink);

    /// <summary>Where the paths begin that are replaced in a text.</summary>
    public HashSet<int> PlacesIn(string text) => [.. Paths().Matches(text).Select(path => path.Index)];

    /// <summary>The lines that define the variables, make the links, and mend the paths in <c>envs</c>.</summary>
    public IEnumerable<string> Prelude(bool isSetup)
    {
        foreach (var mount in mounts.Where(mount => mount.IsLocal || !isSetup).Reverse())
        {
            yield return $"export {mount.Variable}={mount.Value}";
            if (mount.IsSaved) yield return $"mkdir -p \"${mount.Variable}\"";
            if (!mount.IsLink) continue;
            var folder = mount.Path.LastIndexOf('/') is > 0 and var end ? mount.Path[..end] : null;
            if (folder is not null) yield return $"mkdir -p -- {Quoted(folder)}";
            yield return $"ln -sfnT -- \"${mount.Variable}\" {Quoted(mount.Path)} || exit";
        }

        var paths = Paths();
        foreach (var variable in task["envs"]?.Fields ?? [])
        {
            if (paths.Match(variable.Text ?? "") is not { Success: true } path) continue;
            if (!Identifier().IsMatch(variable.Name) || Reached(path, variable.Line, isSetup) is not { } name) continue;
            var anchor = path.Index == 0 ? "#" : "/";
            yield return $"{variable.Name}=${{{variable.Name}/{anchor}{Quoted(path.Value)}/\"${name}\"}}";
        }
    }

    public string Rewrite(ForeignScript script, bool isSetup) => ShellQuotes.Replace(
        script.Text, Paths(), path => Reached(path, script.LineOf(path), isSetup),
        path => ledger.Note(
            script.LineOf(path), isDropped: true, Words.Shown(path.Value),
            $"The shell expands nothing here. Read the variable {Of(path).Variable} instead."));

    private static string Quoted(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>The parts of a path that stays within its folder; null for any other.</summary>
    private static string[]? Inside(string path) =>
        path.Split('/').Where(part => part is not ("" or ".")).ToArray() is var parts
        && path is not (['/' or '~', ..] or "") && !parts.Contains("..") && !path.Contains(':') ? parts : null;

    private Mount Of(Match path) => mounts.Where((_, at) => path.Groups[at + 1].Success).First();

    private string? Reached(Match path, int line, bool isSetup)
    {
        if (!isSetup || Of(path).IsLocal) return Of(path).Variable;
        ledger.Note(line, isDropped: true, Words.Shown(path.Value), "setup cannot use a bucket. Use it in `run`.");
        return null;
    }

    /// <summary>Has a group for each mount, which matches its path, also at the start of a longer one.</summary>
    private Regex Paths()
    {
        var each = mounts.Select(mount => mount switch
        {
            { IsLink: true } => "((?!))",
            { Path: ['~', .. var rest] } => $@"((?:~|\$HOME|\$\{{HOME\}}){Regex.Escape(rest)})",
            _ => $"({Regex.Escape(mount.Path)})",
        });
        const string Before = @"(?:(?<=:-)|(?<![\w/.~*})\]-]|[^\s=(]""|[^\s=(]'))";
        return new Regex($@"{Before}(?:{string.Join('|', each.Append("(?!)"))})(?![\w.-])");
    }

    private void Convert(Source mount)
    {
        var from = mount.Kind == NodeKind.Map ? mount["source"] : mount;
        var (path, source) = (SkyPilotEnvs.Filled(mount.Name, task), SkyPilotEnvs.Filled(from?.Text, task));
        path = path?.TrimEnd('/');
        if (path?.StartsWith(Workdir + "/", StringComparison.Ordinal) == true) path = path[(Workdir.Length + 1)..];
        if (path is not (null or ['/' or '~', ..])) path = Inside(path) is { } parts ? string.Join('/', parts) : null;
        if (path is null or "" or "~" || path.Any(char.IsControl) || (from is not null && source is null))
        {
            ledger.Dropped(mount, "A mount needs one path and one source, whose variables have values in `envs`.");
            return;
        }

        var name = CommonFields.Slug(path[(path.LastIndexOf('/') + 1)..]) is [>= 'a', ..] and var slug ? slug : "data";
        string Capitals() => name.ToUpperInvariant().Replace('-', '_');
        while (mounts.Exists(other => other.Variable == $"MOUNT_{Capitals()}")) name += $"-{mounts.Count}";
        var made = new Mount(path, $"MOUNT_{Capitals()}", "", IsLocal: false);
        var where = made.IsLink
            ? "A link leads there."
            : $"${made.Variable} replaces the path in the scripts and in `envs`, but not in your programs.";
        if (source is null && mount["name"] is not null && task["service"] is null)
        {
            if (!draft.Has("checkpoint.folder")) draft.Set("checkpoint.folder", "sky-buckets");
            mounts.Add(made with { Value = $"\"$LEPTON_CHECKPOINT_DIR/{name}\"", IsSaved = true });
            ledger.Changed(mount, $"It lies in the checkpoint folder: empty at first, and kept for restarts. {where}");
        }
        else if (source is not null && Bucket().Match(source) is { Success: true } bucket)
        {
            var isFolder = !source.StartsWith("https", StringComparison.Ordinal) && !bucket.Groups["file"].Success;
            draft.SetIn("inputs", name, isFolder ? source.TrimEnd('/') + "/" : source, mount, from);
            mounts.Add(made with { Value = $"\"$LEPTON_INPUT_{Capitals()}\"" });
            const string ToWrite = "To write, use `outputsTo`. For checkpoints, replace its source with a name.";
            ledger.Changed(mount, $"It is an input, which is only for reading. {ToWrite} {where}");
        }
        else if (source is not null && AmongFiles(source) is { } file)
        {
            if (!draft.Has("files")) draft.Set("files", ".");
            if (file != path) mounts.Add(made with { Value = $"\"$PWD\"/{Quoted(file)}", IsLocal = true });
            ledger.Carried(from);
            const string Travels = "It travels with `files`, unless git ignores it.";
            ledger.Changed(mount, file == path ? Travels : $"{Travels} {where}");
        }
        else
        {
            ledger.Dropped(
                mount,
                "Lepton reads s3://, https:// and paths within `files`. Link a local path into that folder, or name a "
                + "bucket as its store does, and convert again.");
            return;
        }

        ledger.Implied(mount["mode"], "COPY", "MOUNT", "MOUNT_CACHED");
        ledger.Advise(mount, _ => "Lepton makes no bucket. `outputsTo` publishes outputs in one that exists.");
    }

    /// <summary>A source is relative to where SkyPilot was started, as <c>workdir</c> is.</summary>
    private string? AmongFiles(string source) =>
        Inside(task["workdir"]?.Text ?? ".") is { } folder && Inside(source) is { } parts
        && parts.Take(folder.Length).SequenceEqual(folder) && !source.Any(char.IsControl)
            ? string.Join('/', parts.Skip(folder.Length))
            : null;

    [GeneratedRegex(@"\A(?:s3|https)://[^/]+(?<file>/.*[^/]\.[A-Za-z]\w{0,11}\z)?")]
    private static partial Regex Bucket();

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex Identifier();

    /// <param name="Path">Where SkyPilot had it: absolute, below <c>~</c>, or within the working folder.</param>
    /// <param name="Variable">The variable that says where it is now.</param>
    /// <param name="Value">That place, as a shell word.</param>
    /// <param name="IsLocal">It is among the task's files, so setup has it too.</param>
    private sealed record Mount(string Path, string Variable, string Value, bool IsLocal)
    {
        public bool IsSaved { get; init; }

        public bool IsLink => Path is not ['/' or '~', ..];
    }
}
