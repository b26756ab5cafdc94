using System.Text.Json;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Linux;

namespace Lepton.Agent.Checkpoints;

/// <summary>One file of a set as it was when it was looked at.</summary>
/// <param name="Sha256">What the task's manifest says of it; null: nothing.</param>
internal readonly record struct CheckpointPart(string Name, FileState State, string? Sha256 = null)
{
    /// <summary>When its content or name last changed, by the wall clock.</summary>
    public DateTimeOffset ChangedAt => DateTimeOffset.UnixEpoch.AddTicks(State.ChangedAt / TimeSpan.NanosecondsPerTick);

    public DateTimeOffset WrittenAt => DateTimeOffset.UnixEpoch.AddTicks(State.WrittenAt / TimeSpan.NanosecondsPerTick);
}

/// <summary>
/// The checkpoint that lies in the folder of a task. With a <c>manifest.json</c>, which the task writes last, by rename
/// (<c>{ "step": 40, "files": ["a.bin"], "sha256": { "a.bin": "..." } }</c>), it is what that names; else every file
/// there.
/// </summary>
internal sealed record CheckpointSet(long Step, IReadOnlyList<CheckpointPart> Parts, byte[]? Manifest)
{
    public const string ManifestName = CheckpointIndex.ManifestName;

    private const int ManifestBytesAtMost = 32 << 20;

    /// <summary>A file that was written to after the manifest is of a later set; null: none is.</summary>
    public string? NewerThanManifest { get; private init; }

    /// <summary>Files that are kept with the set as far as they are written, and never hold it up.</summary>
    public IReadOnlyList<CheckpointPart> Logs { get; init; } = [];

    /// <summary>When its newest file was written; null: it has none.</summary>
    public DateTimeOffset? WrittenAt => Parts.Max(part => (DateTimeOffset?)part.WrittenAt);

    /// <summary>Whether an exception comes from the files of a set, which the program may be changing.</summary>
    public static bool IsFault(Exception failure) =>
        failure is InvalidDataException or IOException or UnauthorizedAccessException or JsonException;

    /// <summary>The set that a manifest names; null if there is no manifest that counts.</summary>
    /// <exception cref="InvalidDataException">The manifest is none.</exception>
    /// <exception cref="IOException">A file is not there (any more).</exception>
    public static CheckpointSet? OfManifest(AttemptFolder folder, Func<bool> counts)
    {
        var top = folder.Confine(folder.Checkpoint);
        if (top.StateOf(ManifestName)?.Kind != FileKind.File || !counts()) return null;
        return Read(new TaskFolder(folder.Checkpoint, folder.OfTask), top);
    }

    /// <summary>Every file in the folder, by name.</summary>
    /// <param name="skipsGone">Lists only plain files, so that it cannot fail while they change.</param>
    public static List<CheckpointPart> AllFiles(AttemptFolder folder, bool skipsGone = false)
    {
        var files = new TaskFolder(folder.Checkpoint, folder.OfTask) { IsShared = folder.Shared is not null };
        return files.Read(withStates: true).Where(entry => skipsGone ? entry.State is { } : entry.Why is null)
            .Select(entry => new CheckpointPart(entry.Name, entry.State ?? files.StateOf(entry.Name)))
            .OrderBy(part => part.Name, StringComparer.Ordinal).ToList();
    }

    /// <summary>Null: it is a manifest of something else, and a file like any other.</summary>
    private static CheckpointSet? Read(TaskFolder files, ConfinedFolder top)
    {
        using var held = files.Hold(ManifestName, out var written);
        if (written.SizeBytes > ManifestBytesAtMost) return null;
        using var open = FileCalls.OpenToRead(FileCalls.PathOf(held));
        var bytes = new byte[written.SizeBytes];
        Array.Resize(ref bytes, RandomAccess.Read(open, bytes, 0));
        if (Parsed(bytes) is not var (step, names, hashes)) return null;
        var parts = FilesOf(names, files, top)
            .Select(n => new CheckpointPart(n, Named(files, n), hashes.GetValueOrDefault(n))).ToList();
        var newest = Math.Max(written.WrittenAt, written.ChangedAt);
        var newer = parts.Find(p => p.Sha256 is null && p.State.WrittenAt > newest);
        return new CheckpointSet(step, parts, bytes) { NewerThanManifest = newer.Name };
    }

    /// <summary>A folder stands for the files in it.</summary>
    private static IEnumerable<string> FilesOf(List<string> names, TaskFolder files, ConfinedFolder top)
    {
        var all = new Lazy<List<string>>(
            () => [.. files.Read().Where(e => e.Why is null).Select(e => e.Name).Order(StringComparer.Ordinal)]);
        return names.SelectMany(name => top.StateOf(name)?.Kind == FileKind.Folder ? In(name) : [name])
            .Where(name => name != ManifestName).Distinct();

        IEnumerable<string> In(string folder)
        {
            var below = Path.GetRelativePath("/", "/" + folder).TrimEnd('/') + "/";
            return all.Value.Where(name => below == "./" || name.StartsWith(below, StringComparison.Ordinal));
        }
    }

    private static FileState Named(TaskFolder files, string name)
    {
        try
        {
            return files.StateOf(name);
        }
        catch (FileNotFoundException none)
        {
            throw new InvalidDataException($"{ManifestName} names '{name}', which is not a file of the task", none);
        }
    }

    /// <summary>Whatever a program writes there, its own end does not suffer from it.</summary>
    private static (long Step, List<string> Names, Dictionary<string, string> Hashes)? Parsed(byte[] json)
    {
        try
        {
            return Parse(json);
        }
        catch (Exception broken) when (broken is JsonException or ArgumentException or InvalidOperationException)
        {
            throw new InvalidDataException($"{ManifestName} cannot be read: {broken.Message}", broken);
        }
    }

    private static (long Step, List<string> Names, Dictionary<string, string> Hashes)? Parse(byte[] json)
    {
        // Speech toolkits list their data as JSON lines under this name.
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { AllowMultipleValues = true });
        using var document = JsonDocument.ParseValue(ref reader);
        if (json.AsSpan((int)reader.BytesConsumed).ContainsAnyExcept(" \t\r\n"u8)) return null;
        var root = document.RootElement;
        if (root.ValueKind != JsonValueKind.Object || !root.TryGetProperty("files", out var listed)) return null;
        if (listed.ValueKind != JsonValueKind.Array)
        {
            throw new InvalidDataException($"{ManifestName} has no list 'files'");
        }

        var names = listed.EnumerateArray().Select(Text).Where(f => f != ManifestName).Distinct().ToList();
        var wrong = names.Find(n => n.Length == 0 || Path.IsPathRooted(n) || n.Split('/').Contains(".."));
        if (wrong is not null)
        {
            throw new InvalidDataException(
                $"{ManifestName} names the file '{wrong}', which is not in the checkpoint folder");
        }

        var hashes = root.TryGetProperty("sha256", out var map) && map.ValueKind == JsonValueKind.Object
            ? map.EnumerateObject().ToDictionary(p => p.Name, p => Text(p.Value))
            : [];
        var hasStep = root.TryGetProperty("step", out var step) && step.ValueKind == JsonValueKind.Number;
        return (hasStep && step.TryGetInt64(out var at) ? at : 0, names, hashes);
    }

    private static string Text(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : "";
}
