using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Metrics;
using Lepton.Contracts;
using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Checkpoints;

/// <summary>Reads the task's own part of its checkpoint folder, with the logs apart.</summary>
internal sealed class CheckpointFolder(AttemptFolder folder)
{
    private const int RemovalsKept = 10_000;

    private readonly LogFiles _logs = new();
    private readonly Dictionary<string, long> _foldersSeenAt = new(StringComparer.Ordinal);

    /// <summary>The set of the task when the attempt began.</summary>
    public CheckpointSet Restored =>
        field ??= Split(new(0, [.. Initial.Keys.OrderBy(part => part.Name, StringComparer.Ordinal)], null));

    /// <summary>All restored files with their hashes, also those of other members.</summary>
    public IEnumerable<CheckpointPart> Hashed =>
        InitialParts.Where(file => file.Sha256 is not null).Select(file => file.Part with { Sha256 = file.Sha256 });

    public TimeSpan RestoreTime { get; set; }

    private string InitialFile => Path.Combine(folder.Path, "checkpoint-files.json");

    private InitialPart[] InitialParts => field ??=
        File.Exists(InitialFile) ? AgentJson.Read<InitialPart[]>(File.ReadAllText(InitialFile)) ?? [] : [];

    private Dictionary<CheckpointPart, FileOrigin> Initial =>
        field ??= InitialParts.ToDictionary(file => file.Part, file => file.Origin);

    /// <summary>Stores what lies in the folder before the command starts.</summary>
    public void Record(IReadOnlyDictionary<string, (FileOrigin Origin, string? Sha256)> restored)
    {
        var files = from part in CheckpointSet.AllFiles(folder)
                    let known = restored.GetValueOrDefault(part.Name)
                    select new InitialPart(part, known.Origin, known.Sha256);
        WholeFile.Write(InitialFile, AgentJson.Write(files.ToArray()));
    }

    /// <inheritdoc cref="CheckpointSet.Read(AttemptFolder)"/>
    public CheckpointSet Read() => CheckpointSet.Read(folder) switch
    {
        { Manifest: not null } named => named,
        var all => Split(all ?? new(0, [], null)),
    };

    /// <summary>Reads all files, also those that a manifest leaves out.</summary>
    public CheckpointSet ReadAll()
    {
        var all = Split(new(0, CheckpointSet.AllFiles(folder), null));
        try
        {
            if (all.Parts.Count == 0 || CheckpointSet.Read(folder) is not { Manifest: not null } named) return all;
            var parts = all.Parts.Concat(all.Logs).Where(part => part.Name != CheckpointSet.ManifestName);
            return named with { Parts = [.. parts] };
        }
        catch (InvalidDataException)
        {
            return all;
        }
    }

    public bool IsRestored(CheckpointPart part) => Initial.ContainsKey(part with { Sha256 = null });

    public bool IsInherited(CheckpointPart part) => Initial.GetValueOrDefault(part) == FileOrigin.Inherited;

    public bool IsOpen(CheckpointPart part) => WithFile(part, FileCalls.IsBeingWritten);

    /// <inheritdoc cref="FileFormats.IsWhole"/>
    public bool? IsWhole(CheckpointPart part) => WithFile(part, file => FileFormats.IsWhole(part.Name, file));

    /// <summary>The folders that the program has removed, each with the time at which it was last seen.</summary>
    public Dictionary<string, long> Removed()
    {
        var top = folder.Confine(folder.Checkpoint);
        lock (_foldersSeenAt)
        {
            return _foldersSeenAt.OrderByDescending(seen => seen.Value).Take(RemovalsKept)
                .Where(seen => !RawName.HasBytes(seen.Key) && top.StateOf(seen.Key) is null)
                .ToDictionary();
        }
    }

    private CheckpointSet Split(CheckpointSet all)
    {
        if (all.Parts.Count == 0) return all;
        var now = (DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        var folders = all.Parts.Select(part => Path.GetDirectoryName(part.Name)!).Distinct().Where(n => n.Length > 0);
        lock (_foldersSeenAt)
        {
            foreach (var name in folders.SelectMany(CheckpointIndex.Above)) _foldersSeenAt[name] = now;
        }

        var own = all.Parts.Where(IsOwn).ToLookup(_logs.IsLog);
        return all with { Parts = [.. own[false]], Logs = [.. own[true]] };
    }

    /// <summary>A working folder also gets the agent's files and Python's byte code.</summary>
    private bool IsOwn(CheckpointPart part) => Initial.GetValueOrDefault(part, FileOrigin.Own) != FileOrigin.Other
        && !(folder.CheckpointInWork == "." && (part.Name.StartsWith(".lepton", StringComparison.Ordinal)
            || part.Name.StartsWith(ProgressDetectionHook.Module, StringComparison.Ordinal)
            || part.Name.Contains("__pycache__/", StringComparison.Ordinal)));

    private T WithFile<T>(CheckpointPart part, Func<SafeFileHandle, T> read)
    {
        using var open = new TaskFolder(folder.Checkpoint, folder.OfTask).OpenToRead(part.Name);
        return read(open);
    }

    private sealed record InitialPart(CheckpointPart Part, FileOrigin Origin, string? Sha256 = null);
}
