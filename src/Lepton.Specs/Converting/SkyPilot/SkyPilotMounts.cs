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

    private const string Before = @"(?:(?<=:-)|(?<![\w/.~*})\]-]|[^\s=(]""|[^\s=(]'))", After = @"(?![\w.-])";

    private readonly Source task;
    private readonly Ledger ledger;
    private readonly SkyPilotStorage storage;
    private readonly List<Mount> mounts = [];

    public SkyPilotMounts(Source task, Draft draft, Ledger ledger)
    {
        (this.task, this.ledger, storage) = (task, ledger, new SkyPilotStorage(task, draft, ledger));
        foreach (var mount in (task["file_mounts"]?.Fields ?? []).Take(MostMounts)) Convert(mount);
        foreach (var volume in (task["volumes"]?.Fields ?? []).Take(MostMounts)) Convert(volume, isVolume: true);
        var texts = (task["envs"]?.Fields ?? []).Append(task["run"]).Append(task["setup"]);
        if (texts.Any(text => text?.Text?.Contains("sky_workdir", StringComparison.Ordinal) == true))
        {
            mounts.Add(new Mount(Workdir, "SKY_WORKDIR", "\"$PWD\"", IsLocal: true));
        }

        // The path that lies deepest wins.
        mounts = [.. mounts.OrderByDescending(mount => mount.Path.Length)];
    }

    public bool HasLinks => mounts.Exists(mount => mount.IsLink);

    /// <summary>True once a setup has been rewritten that names a mount which only the task has.</summary>
    public bool SetupLacksBucket { get; private set; }

    /// <summary>Where the paths begin that are replaced in a text.</summary>
    public HashSet<int> PlacesIn(string text) => [.. Paths().Matches(text).Select(path => path.Index)];

    /// <summary>The lines that define the variables, make the links, and mend the paths in <c>envs</c>.</summary>
    public IEnumerable<string> Prelude(bool isSetup)
    {
        foreach (var check in isSetup ? [] : storage.Checks) yield return check;
        foreach (var mount in mounts.Where(mount => mount.IsLocal || !isSetup).Reverse())
        {
            yield return $"export {mount.Variable}={mount.Value}";
            if (!mount.IsLink) continue;
            var folder = mount.Path.LastIndexOf('/') is > 0 and var end ? mount.Path[..end] : null;
            if (folder is not null) yield return $"mkdir -p -- {ShellQuotes.Word(folder)}";
            yield return $"ln -sfnT -- \"${mount.Variable}\" {ShellQuotes.Word(mount.Path)} || exit";
        }

        var paths = Paths();
        foreach (var variable in task["envs"]?.Fields ?? [])
        {
            if (paths.Match(variable.Text ?? "") is not { Success: true } path) continue;
            if (!Identifier().IsMatch(variable.Name) || Reached(path, variable.Line, isSetup) is not { } name) continue;
            var anchor = path.Index == 0 ? "#" : "/";
            yield return $"{variable.Name}=${{{variable.Name}/{anchor}{ShellQuotes.Word(path.Value)}/\"${name}\"}}";
        }
    }

    public string Rewrite(ForeignScript script, bool isSetup)
    {
        SetupLacksBucket |= isSetup && script.Find(Paths()).Any(path => !Of(path).IsLocal);
        return ShellQuotes.Replace(
            script.Text, Paths(), path => Reached(path, script.LineOf(path), isSetup),
            path => ledger.Note(
                script.LineOf(path), isDropped: true, Words.Shown(path.Value),
                $"The shell expands nothing here. Read the variable {Of(path).Variable} instead."));
    }

    private static string PatternOf(string path) => path switch
    {
        ['~', .. var rest] => $@"(?:~|\$HOME|\$\{{HOME\}}){Regex.Escape(rest)}",
        ['/', ..] => Regex.Escape(path),
        _ => $@"(?:\./|{Workdir}/)?{Regex.Escape(path)}",
    };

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
        var each = mounts.Select(mount => mount.IsLink ? "((?!))" : $"({PatternOf(mount.Path)})");
        return new Regex($"{Before}(?:{string.Join('|', each.Append("(?!)"))}){After}");
    }

    private void Convert(Source mount, bool isVolume = false)
    {
        var path = SkyPilotEnvs.Filled(mount.Name, task)?.TrimEnd('/');
        if (path?.StartsWith(Workdir + "/", StringComparison.Ordinal) == true) path = path[(Workdir.Length + 1)..];
        if (path is not (null or ['/' or '~', ..]))
        {
            path = SkyPilotStorage.Inside(path) is { } parts ? string.Join('/', parts) : null;
        }

        if (path is null or "" or "~" || path.Any(char.IsControl))
        {
            ledger.Dropped(mount, "A mount needs one path, whose variables have values in `envs`.");
            return;
        }

        var name = CommonFields.Slug(path[(path.LastIndexOf('/') + 1)..]) is [>= 'a', ..] and var slug ? slug : "data";
        string Variable() => SkyPilotStorage.VariableOf("MOUNT", name);
        while (mounts.Exists(other => other.Variable == Variable())) name += $"-{mounts.Count}";
        var made = new Mount(path, Variable(), "", IsLocal: false);
        var use = new BucketUse(task, Before + PatternOf(path) + After);
        var place = isVolume ? storage.ConvertVolume(mount) : storage.ConvertFiles(mount, path, name, use);
        if (place is null)
        {
            ledger.Dropped(
                mount,
                "Lepton reads s3://, https:// and paths within `files`, with values from `envs`. The task fails while "
                + "its node lacks this path.");
            storage.Require(path is ['~', .. var rest] ? $"\"$HOME\"{ShellQuotes.Word(rest)}" : ShellQuotes.Word(path));
            return;
        }

        var where = place.Value is null ? ""
            : made.IsLink ? " A link leads there."
            : $" ${made.Variable} replaces the path in the scripts and in `envs`, but not in your programs.";
        if (place.Value is not null) mounts.Add(made with { Value = place.Value, IsLocal = place.IsLocal });
        var isOnlyInPrograms = place.Value is not null && !made.IsLink && !use.IsNamed;
        ledger.Changed(mount, place.Note + where, place.ChangesOutcome || isOnlyInPrograms);
        ledger.Implied(mount["mode"], "COPY", "MOUNT", "MOUNT_CACHED");
        ledger.Implied(mount["persistent"], "true", "false");
        ledger.Advise(mount, _ => "Lepton makes no bucket. `outputsTo` publishes outputs in one that exists.");
        ledger.Routine(mount, "store");
    }

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex Identifier();

    /// <param name="Path">Where SkyPilot had it: absolute, below <c>~</c>, or within the working folder.</param>
    /// <param name="Variable">The variable that says where it is now.</param>
    /// <param name="Value">That place, as a shell word.</param>
    /// <param name="IsLocal">It is among the task's files, so setup has it too.</param>
    private sealed record Mount(string Path, string Variable, string Value, bool IsLocal)
    {
        public bool IsLink => Path is not ['/' or '~', ..];
    }
}
