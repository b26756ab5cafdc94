using Lepton.Agent.Attempts;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>A checkpoint has lost a file, or one of its files has another hash.</summary>
internal sealed class DamagedSetException(string reference, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public string Reference => reference;

    /// <summary>Waits for the download of a file of this checkpoint.</summary>
    public static async Task Watch(string reference, Task fetch)
    {
        try
        {
            await fetch;
        }
        catch (PreparationException lost) when (
            lost.InnerException is FileNotFoundException or WrongContentException
                or InvalidDataException { InnerException: WrongContentException })
        {
            throw new DamagedSetException(reference, lost.Message, lost.InnerException);
        }
    }
}

/// <summary>Reads the indexes of the checkpoints that a task restores.</summary>
/// <param name="indexPath">Where the index of the task's own set is kept.</param>
internal sealed class RestoreSets(RestoreSpec spec, RegionId region, ArtifactSource source, string indexPath)
{
    private const int IndexesAtATime = 8;

    /// <summary>The first member keeps the files of the members that an elastic gang has lost.</summary>
    public async Task<MergedSets> Read(CancellationToken cancel)
    {
        List<MemberSet> alone = spec.Set is { } given
            ? [new(given, await Index(given, indexPath, cancel), FileOrigin.Own)]
            : [];
        if (spec.GangSets is not { } references || alone is [{ Index.HasManifest: true }]) return MergedSets.Of(alone);
        var sets = new MemberSet?[references.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = IndexesAtATime, CancellationToken = cancel };
        await Parallel.ForAsync(0, sets.Length, options, async (rank, stop) =>
        {
            if (references[rank] is not { } set) return;
            var path = $"{indexPath}.{rank}";
            var origin = rank == spec.Rank ? FileOrigin.Own
                : spec.Rank == 0 && rank >= spec.Members ? FileOrigin.Inherited
                : FileOrigin.Other;
            sets[rank] = new(set, set == spec.Set ? alone[0].Index : await Index(set, path, stop), origin);
            File.Delete(path);
        });
        var hasManifest = sets.Any(set => set is { Index.HasManifest: true });
        return MergedSets.Of(hasManifest ? alone : [.. sets.OfType<MemberSet>()]);
    }

    private async Task<CheckpointIndex> Index(string reference, string path, CancellationToken cancel)
    {
        var (from, sha256) = CheckpointIndex.ParseReference(reference, region);
        var fetch = source.Fetch(sha256, from, path, $"checkpoint '{reference}'", cancel);
        await DamagedSetException.Watch(reference, fetch);
        return AgentJson.Read<CheckpointIndex>(await File.ReadAllTextAsync(path, cancel))
            ?? throw new DamagedSetException(
                reference, $"The checkpoint '{reference}' cannot be read. It may not have been written by an agent.");
    }
}
