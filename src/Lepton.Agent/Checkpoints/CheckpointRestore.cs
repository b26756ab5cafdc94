using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Brings the checkpoint from which an attempt resumes to its node.</summary>
internal sealed class CheckpointRestore(
    Assignment assignment,
    AttemptFolder folder,
    CheckpointFolder files,
    RegionId region,
    Staging staging,
    RegionCopies copies)
{
    private const int IndexesAtATime = 8;

    /// <summary>Returns the folder of the restored checkpoint; null: the attempt has none.</summary>
    /// <exception cref="PreparationException">A file cannot be had.</exception>
    public async Task<string?> Run(CancellationToken cancel)
    {
        var run = assignment.Run;
        if (folder.CheckpointInWork is null && !run.Resumes) return null;
        if (folder.CheckpointInWork is { } own and not ".") MakeWay(folder.Work, own);
        Directory.CreateDirectory(folder.Checkpoint);
        var merged = MergedSets.Of(await Sets(cancel));
        if (merged.Files.Exists(file => file.From.Origin != FileOrigin.Own)) RequireSpace(merged);
        var restores = merged.Files.Count > 0 || run.RestoreFrom is not null;
        if (restores) await LayOut(merged, cancel);
        files.Record(merged.Files.ToDictionary(
            one => one.File.Name,
            one => one.From.Origin == FileOrigin.Own && one.File.IsInherited ? FileOrigin.Inherited : one.From.Origin));
        if (run.RestoreFrom is { } set && RegionOf(set) != region) await BringOutputs(RegionOf(set), cancel);
        return restores ? folder.Restore : null;
    }

    /// <summary>Removes the files and links of the job that stand where a restored file belongs.</summary>
    private static void MakeWay(string top, string name)
    {
        foreach (var path in CheckpointLinks.Above(name).Select(part => Staging.Inside(top, part)))
        {
            if (File.Exists(path) || new FileInfo(path).LinkTarget is not null) File.Delete(path);
        }
    }

    private RegionId RegionOf(string reference) => CheckpointIndex.ParseReference(reference, region).Region;

    /// <summary>The first member keeps the files of the members that an elastic gang has lost.</summary>
    private async Task<List<MemberSet>> Sets(CancellationToken cancel)
    {
        var run = assignment.Run;
        List<MemberSet> alone = run.RestoreFrom is { } given
            ? [new(given, await Index(given, folder.RestoreIndex, cancel), FileOrigin.Own)]
            : [];
        if (run is not { GangSets: { } references, Gang: { } gang }) return alone;
        if (alone is [{ Index.HasManifest: true }]) return alone;
        var (sets, own) = (new MemberSet?[references.Length], run.Task.Index - gang.First);
        var options = new ParallelOptions { MaxDegreeOfParallelism = IndexesAtATime, CancellationToken = cancel };
        await Parallel.ForAsync(0, sets.Length, options, async (rank, stop) =>
        {
            if (references[rank] is not { } set) return;
            var path = $"{folder.RestoreIndex}.{rank}";
            var origin = rank == own ? FileOrigin.Own
                : own == 0 && rank >= gang.Members.Length ? FileOrigin.Inherited
                : FileOrigin.Other;
            sets[rank] = new(set, set == run.RestoreFrom ? alone[0].Index : await Index(set, path, stop), origin);
            File.Delete(path);
        });
        return sets.Any(set => set is { Index.HasManifest: true }) ? alone : [.. sets.OfType<MemberSet>()];
    }

    private async Task<CheckpointIndex> Index(string reference, string path, CancellationToken cancel)
    {
        var (from, sha256) = CheckpointIndex.ParseReference(reference, region);
        await Fetching(reference, staging.Artifacts.Fetch(sha256, from, path, $"checkpoint '{reference}'", cancel));
        return AgentJson.Read<CheckpointIndex>(await File.ReadAllTextAsync(path, cancel)) ?? throw Damaged(
            reference, $"The checkpoint '{reference}' cannot be read. It may not have been written by an agent.");
    }

    private void RequireSpace(MergedSets merged)
    {
        var neighbours = assignment.GangNodes.OrEmpty().CountBy(node => node).Select(node => node.Value);
        var bytes = merged.Files.Sum(one => one.File.SizeBytes);
        var needed = 2 * bytes * neighbours.DefaultIfEmpty(1).Min();
        var disk = new DriveInfo(folder.Work);
        if (needed <= disk.TotalSize && bytes <= disk.AvailableFreeSpace) return;
        throw new PreparationException(
            $"The checkpoint of the whole gang has {bytes >> 20} MiB, and needs {needed >> 20} MiB on this node, which "
            + $"has {disk.AvailableFreeSpace >> 20} MiB free. If each member reads only its own files, set "
            + "checkpoint.ownFilesOnly. Otherwise keep the checkpoints on a volume, with checkpoint.path.");
    }

    /// <summary>
    /// Lays a checkpoint out twice: in a folder of its own, which stays as it is, and where the task writes its
    /// checkpoints, so that a program which only knows that one finds what it left. Files are made in the order in
    /// which they were written, and get their times: many programs resume from the newest one.
    /// Then come manifest and links.
    /// </summary>
    private async Task LayOut(MergedSets merged, CancellationToken cancel)
    {
        Directory.CreateDirectory(folder.Restore);
        var linked = merged.Links.Select(link => link.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var (file, (set, _, _)) in merged.Files.OrderBy(one => one.File.WrittenAt ?? long.MaxValue))
        {
            if (CheckpointLinks.Above(file.Name).Any(linked.Contains)) continue;
            var path = Staging.Inside(folder.Restore, file.Name);
            var what = $"file '{file.Name}' of checkpoint '{set}'";
            var artifact = new ArtifactRef(file.Name, RegionOf(set), file.Sha256, file.SizeBytes);
            await Fetching(set, staging.Cached.Put(artifact, path, false, what, cancel));
            if (file.IsExecutable) FileRights.MakeExecutable(path);
            if (file.WrittenAt is { } at) File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddTicks(at / 100));
            var writable = Staging.Inside(folder.Checkpoint, file.Name);
            MakeWay(folder.Checkpoint, Path.GetRelativePath(folder.Checkpoint, writable));
            Directory.CreateDirectory(Path.GetDirectoryName(writable)!);
            File.Copy(path, writable, overwrite: true);         // its time, too
            FileCalls.Name(folder.Restore, file.Name);
            FileCalls.Name(folder.Checkpoint, file.Name);
        }

        foreach (var link in merged.Links) MakeWay(folder.Checkpoint, link.Name);
        foreach (var top in new[] { folder.Restore, folder.Checkpoint }) Link(top, merged.Links);
    }

    private async Task Fetching(string reference, Task fetch)
    {
        try
        {
            await fetch;
        }
        catch (PreparationException lost) when (
            lost.InnerException is FileNotFoundException or WrongContentException
                or InvalidDataException { InnerException: WrongContentException })
        {
            throw Damaged(reference, lost.Message, lost.InnerException);
        }
    }

    /// <summary>The owner of a damaged set gives up its save, and so does the first member that has saved.</summary>
    private PreparationException Damaged(string reference, string message, Exception? inner = null)
    {
        var run = assignment.Run;
        var givesUp = run.GangSets is { } sets
            ? run.OwnSet == reference || run.OwnSet == sets.First(set => set is not null)
            : !run.Template.IsElasticGang || run.Template.RestoresOwnFiles || !(run.Task.Index > run.Gang?.Members[0]);
        return new(message, inner) { CheckpointIsDamaged = givesUp, WaitsForGang = !givesUp, MayWorkLater = !givesUp };
    }

    /// <remarks>Folders are made first: from one behind a link, another link could lead out.</remarks>
    private static void Link(string top, IReadOnlyList<CheckpointLink> links)
    {
        var places = links.Select(
            link => Directory.CreateDirectory(Path.GetDirectoryName(Staging.Inside(top, link.Name))!));
        foreach (var (link, place) in links.Zip(places.ToList()))
        {
            var target = Path.GetRelativePath(place.FullName, Staging.Inside(top, link.Target));
            File.CreateSymbolicLink(Staging.Inside(top, link.Name), target);
        }
    }

    /// <summary>Copies earlier outputs from another region to the agent's, so that the task needs only that.</summary>
    private async Task BringOutputs(RegionId from, CancellationToken cancel)
    {
        var path = Path.Combine(folder.Path, "earlier-output");
        foreach (var output in EarlierResults.Read(assignment, folder, region).Outputs.DistinctBy(one => one.Sha256))
        {
            var what = $"output '{output.Name}' of an earlier attempt";
            await staging.Artifacts.Fetch(output.Sha256, from, path, what, cancel);
            try
            {
                await Patience.Try(staging.Limit, c => copies.Put(output.Name, path, c), cancel);
            }
            catch (StoreUnavailableException away)
            {
                throw new PreparationException($"The {what} cannot be kept: {away.Message}", away)
                {
                    MayWorkLater = true,
                };
            }

            File.Delete(path);
        }
    }
}
