using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Brings the checkpoint from which an attempt resumes to its node.</summary>
internal sealed class CheckpointRestore(
    Assignment assignment, AttemptFolder folder, RegionId region, Staging staging, RegionCopies copies)
{
    /// <summary>Returns the folder of the restored checkpoint; null: the attempt has none.</summary>
    /// <exception cref="PreparationException">A file cannot be had.</exception>
    public async Task<string?> Run(CancellationToken cancel)
    {
        if (assignment.Run.RestoreFrom is not { } reference) return null;
        var restored = await LayOut(reference, cancel);
        var (from, _) = CheckpointIndex.ParseReference(reference, region);
        if (from != region) await BringOutputs(from, cancel);
        return restored;
    }

    /// <summary>
    /// Lays a checkpoint out twice: in a folder of its own, which stays as it is, and where the task writes its
    /// checkpoints, so that a program which only knows that one finds what it left. Files are made in the order in
    /// which they were written, and get their times: many programs resume from the newest one.
    /// Then come manifest and links.
    /// </summary>
    private async Task<string> LayOut(string reference, CancellationToken cancel)
    {
        var (from, sha256) = CheckpointIndex.ParseReference(reference, region);
        var indexFile = folder.RestoreIndex;
        try
        {
            await staging.Artifacts.Fetch(sha256, from, indexFile, $"checkpoint '{reference}'", cancel);
            var index = AgentJson.Read<CheckpointIndex>(await File.ReadAllTextAsync(indexFile, cancel))
                ?? throw new PreparationException(
                    $"The checkpoint '{reference}' cannot be read. It may not have been written by an agent.")
                {
                    CheckpointIsDamaged = true,
                };
            Directory.CreateDirectory(folder.Restore);
            var linked = (index.Links ?? []).Select(link => link.Name).ToHashSet(StringComparer.Ordinal);
            foreach (var file in index.Files.OrderBy(f => f.WrittenAt ?? long.MaxValue))
            {
                if (CheckpointLinks.Above(file.Name).Any(linked.Contains)) continue;
                var path = Staging.Inside(folder.Restore, file.Name);
                var what = $"file '{file.Name}' of checkpoint '{reference}'";
                await staging.Cached.Put(new(file.Name, from, file.Sha256, file.SizeBytes), path, false, what, cancel);
                if (file.IsExecutable) FileRights.MakeExecutable(path);
                if (file.WrittenAt is { } at) File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddTicks(at / 100));
                var writable = Staging.Inside(folder.Checkpoint, file.Name);
                Directory.CreateDirectory(Path.GetDirectoryName(writable)!);
                File.Copy(path, writable, overwrite: true);         // its time, too
                FileCalls.Name(folder.Restore, file.Name);
                FileCalls.Name(folder.Checkpoint, file.Name);
            }

            foreach (var top in new[] { folder.Restore, folder.Checkpoint }) Link(top, index.Links ?? []);
            return folder.Restore;
        }
        catch (PreparationException lost) when (
            lost.InnerException is FileNotFoundException or WrongContentException
                or InvalidDataException { InnerException: WrongContentException })
        {
            throw new PreparationException(lost.Message, lost.InnerException) { CheckpointIsDamaged = true };
        }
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
