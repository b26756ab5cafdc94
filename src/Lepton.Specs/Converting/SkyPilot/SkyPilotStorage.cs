using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Finds the place of a mount's files: an input, the task's files, a volume or the checkpoint.</summary>
internal sealed partial class SkyPilotStorage(Source task, Draft draft, Ledger ledger)
{
    /// <summary>The volume that has a folder for each bucket.</summary>
    private const string Buckets = "sky-buckets";

    private readonly HashSet<string> volumes = [];

    /// <summary>Lines that make a folder, or stop a task that lacks one and could succeed without its data.</summary>
    public List<string> Checks { get; } = [];

    public static string VariableOf(string prefix, string name) =>
        $"{prefix}_{name.ToUpperInvariant().Replace('-', '_')}";

    /// <summary>The parts of a path that stays within its folder; null for any other.</summary>
    public static string[]? Inside(string path) =>
        path.Split('/').Where(part => part is not ("" or ".")).ToArray() is var parts
        && path is not (['/' or '~', ..] or "") && !parts.Contains("..") && !path.Contains(':') ? parts : null;

    public void Require(string word) =>
        Checks.Add($"[ -e {word} ] || {{ echo \"The mount is missing:\" {word} >&2; exit 1; }}");

    public Place? ConvertVolume(Source volume) => CommonFields.Slug(volume.Text ?? "") is [_, ..] name
        ? new($"\"{Offered(name)}\"", $"It is the volume {name}. An operator must offer it.") { ChangesOutcome = true }
        : null;

    /// <returns>Null if Lepton cannot get the files.</returns>
    public Place? ConvertFiles(Source mount, string path, string name, BucketUse use)
    {
        var from = mount.Kind == NodeKind.Map ? mount["source"] : mount;
        if (from is null or { Kind: NodeKind.Null })
        {
            ledger.Carried(from);
            return mount["name"] is { Text: { } bucket } named
                ? ConvertOwn(mount, name, $"{path} {bucket}", use) ?? ConvertShared(named, bucket, use.OnlyWrites)
                : null;
        }

        if (SkyPilotEnvs.Filled(from.Text, task) is not { } source) return null;
        if (OtherStore().Match(source) is { Success: true } other)
        {
            return ConvertShared(from, other.Groups[1].Value.TrimEnd('/'), isNew: false);
        }

        if (use.Writes && from != mount && mount["mode"]?.Is("COPY") != true && !IsTemporary(mount))
        {
            throw new NotConvertibleException(
                mount.Line, $"The task writes to the bucket at {Words.Shown(path)}, which Lepton could only read.",
                "Write to $LEPTON_OUTPUT_DIR and use `outputsTo`, or give the mount a `name` and no `source`.");
        }

        if (Bucket().Match(source) is { Success: true } input)
        {
            var isFolder = !source.StartsWith("https", StringComparison.Ordinal) && !input.Groups["file"].Success;
            draft.SetIn("inputs", name, isFolder ? source.TrimEnd('/') + "/" : source, mount, from);
            return new(
                $"\"${VariableOf("LEPTON_INPUT", name)}\"",
                "It is an input, which is only for reading. To write, use `outputsTo`.");
        }

        if (AmongFiles(source) is not { } file) return null;
        if (!draft.Has("files")) draft.Set("files", ".");
        ledger.Carried(from);
        var value = file == path ? null : $"\"$PWD\"/{ShellQuotes.Word(file)}";
        return new(value, "It travels with `files`, unless git ignores it.") { IsLocal = true };
    }

    private static bool IsTemporary(Source mount) => mount["persistent"]?.Is("false") == true;

    /// <summary>A bucket that serves only the restarts of one task needs no volume. Null: it may serve more.</summary>
    private Place? ConvertOwn(Source mount, string name, string names, BucketUse use)
    {
        var isAlone = draft.Step is null && !draft.Has("gang") && task["service"] is null;
        var isForRestarts = mount["persistent"] is null
            && (use.IsOfOneJob || (use.Resumes && CheckpointWord().IsMatch(names)));
        if (!isAlone || !(IsTemporary(mount) || isForRestarts)) return null;
        if (!draft.Has("checkpoint.folder")) draft.Set("checkpoint.folder", Buckets);
        ledger.Carried(mount["name"]);
        var folder = $"\"$LEPTON_CHECKPOINT_DIR/{name}\"";
        Checks.Add($"mkdir -p {folder}");
        var share = isForRestarts ? " To share it with other jobs, add `persistent: true`." : "";
        var note = $"It lies in this job's checkpoint folder: empty at first, and kept for restarts.{share}";
        return new(folder, note) { ChangesOutcome = isForRestarts };
    }

    /// <param name="from">What names the bucket.</param>
    /// <param name="bucket">Its name, and a path in it.</param>
    /// <param name="isNew">The task may begin with an empty bucket.</param>
    private Place? ConvertShared(Source from, string bucket, bool isNew)
    {
        if (!BucketName().IsMatch(bucket) || bucket.Contains("..", StringComparison.Ordinal)) return null;
        ledger.Carried(from);
        var folder = $"\"{Offered(Buckets)}/{SkyPilotEnvs.Required(bucket)}\"";
        if (isNew) Checks.Add($"mkdir -p {folder} || exit");
        else Require(folder);
        var fill = isNew ? "" : " The task fails until the folder exists: make it, and copy the bucket's files to it.";
        var note = $"It is the folder {Words.Shown(bucket)} of the volume {Buckets}, which an operator must offer.";
        return new(folder, note + fill) { ChangesOutcome = true };
    }

    /// <summary>Asks for a volume, and returns its path for double quotes.</summary>
    private string Offered(string volume)
    {
        if (volumes.Add(volume)) draft.Append("volumes", SpecNode.OfText(volume));
        return $"${{{VariableOf("LEPTON_VOLUME", volume)}:?}}";
    }

    /// <summary>A source is relative to where SkyPilot was started, as <c>workdir</c> is.</summary>
    private string? AmongFiles(string source) =>
        Inside(task["workdir"]?.Text ?? ".") is { } folder && Inside(source) is { } parts
        && parts.Take(folder.Length).SequenceEqual(folder) && !source.Any(char.IsControl)
            ? string.Join('/', parts.Skip(folder.Length))
            : null;

    [GeneratedRegex(@"\A(?:s3|https)://[^/]+(?<file>/.*[^/]\.[A-Za-z]\w{0,11}\z)?")]
    private static partial Regex Bucket();

    [GeneratedRegex(@"\A(?!s3:|https?:)[a-z0-9]+://(.+)")]
    private static partial Regex OtherStore();

    [GeneratedRegex(@"\A(?!/)(?:[\w./-]|\$[A-Za-z_]|\$\{[A-Za-z_]\w*\}){1,250}\z")]
    private static partial Regex BucketName();

    [GeneratedRegex("checkpoint|ckpt|save|resume", RegexOptions.IgnoreCase)]
    private static partial Regex CheckpointWord();

    /// <param name="Value">Where a mount is now, as a shell word; null if it is where it was.</param>
    /// <param name="Note">What the user has to know of that.</param>
    public sealed record Place(string? Value, string Note)
    {
        public bool IsLocal { get; init; }

        public bool ChangesOutcome { get; init; }
    }
}
