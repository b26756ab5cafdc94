using System.Collections.Immutable;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Divides the upload of a shared folder's large files among the members of a gang.</summary>
/// <remarks>The first member uploads a file itself if the member that got it fails or leaves.</remarks>
internal sealed class SharedUploads(Assignment assignment, RegionCopies copies, IRegionData data)
{
    /// <summary>A smaller file is uploaded before another member would have read the request.</summary>
    private const long LeastBytes = 4 << 20;

    private Task _running = Task.CompletedTask;

    /// <summary>Gives each file, the largest first, to the member that has the fewest bytes so far.</summary>
    public static void Divide(FolderMembers members, IEnumerable<(string? Link, long Bytes)> files)
    {
        var ranks = members.Peers.Where(peer => members.IsBefore(peer, MemberPhase.Done)).Prepend(0);
        var loads = new PriorityQueue<int, (long Bytes, int)>(ranks.Select(rank => (rank, (0L, rank))));
        var uploads = ImmutableDictionary.CreateBuilder<string, int>();
        foreach (var (link, bytes) in files.Where(file => file.Bytes >= LeastBytes).OrderBy(file => -file.Bytes))
        {
            if (link is null || !loads.TryDequeue(out var rank, out var load)) continue;
            loads.Enqueue(rank, (load.Bytes + bytes, rank));
            if (rank > 0) uploads[link] = rank;
        }

        members.Change(own => own with { Uploads = uploads.ToImmutable() });
    }

    /// <summary>Waits for the hash of a file that another member uploads. Returns null if none does.</summary>
    public static async Task<string?> HashOf(FolderMembers? members, string? link, CancellationToken cancel)
    {
        if (members is null || link is null || !members.Own.Uploads.TryGetValue(link, out var rank)) return null;
        await members.While(
            () => members.IsBefore(rank, MemberPhase.Done) && !members[rank]!.Hashes.ContainsKey(link), cancel);
        return members[rank]!.Hashes.GetValueOrDefault(link);
    }

    /// <summary>Begins the uploads that the first member asks of this one.</summary>
    public void Serve(FolderMembers members, CancellationToken cancel)
    {
        if (!_running.IsCompleted || members[0]?.Uploads is not { } asked) return;
        members.Change(own => own with { Hashes = own.Hashes.RemoveRange(own.Hashes.Keys.Except(asked.Keys)) });
        var links = asked.Keys.Where(link => asked[link] == members.Rank).Except(members.Own.Hashes.Keys).ToList();
        if (links.Count == 0) return;
        var options = new ParallelOptions { MaxDegreeOfParallelism = 2, CancellationToken = cancel };
        _running = Parallel.ForEachAsync(links, options, async (link, stop) =>
        {
            var sha256 = await Upload(Path.Combine(members.LinkFolder, Path.GetFileName(link)), stop);
            members.Change(own => own with { Hashes = own.Hashes.SetItem(link, sha256) });
        });
    }

    private async Task<string?> Upload(string path, CancellationToken cancel)
    {
        try
        {
            var sha256 = (await copies.Put("checkpoint", path, cancel)).Sha256;
            await data.ReportFolder(assignment.Attempt, new(SharedFolder.FirstNode(assignment), null, sha256), cancel);
            return sha256;
        }
        catch (Exception failure)
            when (CheckpointSet.IsFault(failure) || failure is StoreUnavailableException or InvalidOperationException)
        {
            return null;
        }
    }
}
