using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>
/// What a node names as outputs and checkpoints of its attempts is read by their team. So it counts only if the node has
/// brought the content itself, or the attempt was given it. The same holds for what a list or a checkpoint names.
/// </summary>
internal sealed partial class NodeClaims(
    BroughtContent brought, NodeReach reach, RegionArtifacts artifacts, IRegionStore store, RegionDirectory directory,
    ILogger<NodeClaims> log) : IDisposable
{
    /// <summary>Claims in mind that were found true: heartbeats repeat them.</summary>
    private const int Kept = 10_000;

    private static readonly TimeSpan s_unused = TimeSpan.FromMinutes(10);

    private readonly MemoryCache _true = new(new MemoryCacheOptions { SizeLimit = Kept });

    /// <summary>The heartbeat without what does not count.</summary>
    public async ValueTask<AgentBeat> Judge(AgentBeat beat, CancellationToken cancel)
    {
        ImmutableArray<AgentAttempt>.Builder? judged = null;
        for (var i = 0; i < beat.Attempts.OrEmpty().Length; i++)
        {
            var said = beat.Attempts[i];
            if (said.Checkpoint is null && said.End is null) continue;
            var counts = await Judge(beat.Node, said, cancel);
            if (ReferenceEquals(counts, said)) continue;
            judged ??= beat.Attempts.ToBuilder();
            judged[i] = counts;
        }

        return judged is null ? beat : beat with { Attempts = judged.ToImmutable() };
    }

    /// <summary>Whether the node has uploaded those of the files that it does not say to hold.</summary>
    public ValueTask<bool> AreTrue(WorkingFilesMoved moved, CancellationToken cancel) =>
        moved.Files.Where(file => file.Held is null).ToAsyncEnumerable().AllAsync(
            (file, stop) => IsTrue(moved.Node, moved.Attempt, $"{file.Region}/{file.Sha256}", file.Listed > 0, stop),
            cancel);

    /// <summary>The report without what does not count.</summary>
    public async ValueTask<ResultsLeft> Judge(ResultsLeft left, CancellationToken cancel)
    {
        ValueTask<bool> Counts(string reference, bool isList) =>
            IsTrue(left.Node, left.Attempt, reference, isList, cancel);
        var outputs = await left.Outputs.ToAsyncEnumerable()
            .Where((file, _) => Counts($"{file.Region}/{file.Sha256}", file.Listed > 0)).ToListAsync(cancel);
        var hasSet = left.Checkpoint is { } set && await Counts(set, isList: true);
        return left with { Outputs = [.. outputs], Checkpoint = hasSet ? left.Checkpoint : null };
    }

    /// <summary>A node may name any hash for a file that it holds, because the file is read from that node.</summary>
    public static ImmutableArray<ArtifactRef> Doubted(ImmutableArray<ArtifactRef> files, NodeId node, AttemptId of) =>
    [
        .. files.Select(file => file.Held is { } place
            ? file with { Held = place with { Node = node, Attempt = of, IsUnproven = true } }
            : file),
    ];

    public void Dispose() => _true.Dispose();

    private async ValueTask<AgentAttempt> Judge(NodeId node, AgentAttempt said, CancellationToken cancel)
    {
        if (said.Checkpoint is { } set && !await IsTrue(node, said.Attempt, set.Reference, isList: true, cancel))
        {
            LogForeign(node, said.Attempt, set.Reference);
            said = said with { Checkpoint = null };
        }

        if (said.End is not { } end) return said;
        if (end.CheckpointRef is { } last && !await IsTrue(node, said.Attempt, last, isList: true, cancel))
        {
            LogForeign(node, said.Attempt, last);
            end = end with { CheckpointRef = null };
        }

        if (end.LeftFiles is { } left && !await IsTrue(node, said.Attempt, left, isList: true, cancel))
        {
            LogForeign(node, said.Attempt, left);
            end = end with { LeftFiles = null };
        }

        List<ArtifactRef>? foreign = null;
        if (end.WorkingFiles is { } working && working.Any(file => file.Held is not null))
        {
            end = end with { WorkingFiles = Doubted(working, node, said.Attempt) };
        }

        // Outputs never lie on a node.
        if (end.Artifacts.OrEmpty().Any(output => output.Held is not null))
        {
            end = end with { Artifacts = [.. end.Artifacts.Select(output => output with { Held = null })] };
        }

        foreach (var output in end.AllFiles().Where(file => file.Held is null))
        {
            if (await IsTrue(node, said.Attempt, $"{output.Region}/{output.Sha256}", output.Listed > 0, cancel)) continue;
            LogForeign(node, said.Attempt, output.Name);
            (foreign ??= []).Add(output);
        }

        if (foreign is not null) end = Without(end, foreign, node);
        return ReferenceEquals(end, said.End) ? said : said with { End = end };
    }

    /// <summary>A task whose outputs are not there has not done what it was to do.</summary>
    private static AttemptEnd Without(AttemptEnd end, List<ArtifactRef> foreign, NodeId node)
    {
        if (end.WorkingFiles is { } files && files.Any(foreign.Contains))
        {
            var note = $"some files of its working folder do not count: {node} has not brought them here";
            end = end with { WorkingFiles = [.. files.Except(foreign)], WorkingFilesNote = note };
            foreign = foreign.FindAll(end.Artifacts.OrEmpty().Contains);
            if (foreign.Count == 0) return end;
        }

        var why = $"{foreign.Count} outputs do not count, '{foreign[0].Name}' first: {node} has not brought them here";
        return end with
        {
            Cause = end.Cause == AttemptEndCause.Completed ? AttemptEndCause.Internal : end.Cause,
            Message = end.Message.Length == 0 ? why : $"{end.Message}; {why}",
            Artifacts = [.. end.Artifacts.Except(foreign)],
        };
    }

    /// <param name="reference"><c>region/sha256</c>.</param>
    private async ValueTask<bool> IsTrue(NodeId node, AttemptId attempt, string reference, bool isList, CancellationToken cancel)
    {
        if (_true.TryGetValue((attempt, reference), out _)) return true;
        var slash = reference.LastIndexOf('/');
        var isHere = slash < 0 || reference[..slash] == directory.Self.Value;
        if (!(isHere && await IsOwn(node, attempt, reference[(slash + 1)..], isList, cancel))
            && !await IsOfBefore(node, attempt, cancel)) return false;
        _true.Set((attempt, reference), true, new MemoryCacheEntryOptions { Size = 1, SlidingExpiration = s_unused });
        return true;
    }

    private async ValueTask<bool> IsOwn(NodeId node, AttemptId attempt, string sha256, bool isList, CancellationToken cancel)
    {
        HashSet<string>? restored = null;
        if (!await Has(sha256)) return false;
        if (!isList) return true;

        // What an index in a bucket lists cannot be checked.
        if (await artifacts.Find(sha256, cancel) is { IsInBucket: true }) return false;
        foreach (var file in ListedFiles.Read(await artifacts.Peek(sha256, ListedFiles.IndexBytesAtMost, cancel)))
        {
            if (!await Has(file)) return false;
        }

        return true;

        async ValueTask<bool> Has(string hash) =>
            await brought.Has(node, hash, cancel) || await reach.IsGiven(attempt, hash, cancel)
            || (restored ??= await RestoredTo(node, attempt, cancel)).Contains(hash);
    }

    /// <summary>The files of the checkpoint that an attempt began with. They stay its own after it is lost.</summary>
    private async ValueTask<HashSet<string>> RestoredTo(NodeId node, AttemptId attempt, CancellationToken cancel)
    {
        var key = attempt.Task.Owner == directory.Self ? TaskRow.KeyOf(attempt.Task) : GuestRow.KeyOf(attempt.Task);
        var set = (await store.Read(key, cancel))?.Value.Row switch
        {
            TaskRow task => task.Attempts.OrEmpty()
                .FirstOrDefault(run => run.Number == attempt.Number && run.Node == node)?.RestoredFrom,
            GuestRow guest when guest.Attempt == attempt && guest.Node == node => guest.Run?.RestoreFrom,
            _ => null,
        };
        return set is null
            ? []
            : [.. ListedFiles.Read(await artifacts.Peek(set.Split('/')[^1], ListedFiles.IndexBytesAtMost, cancel))];
    }

    /// <summary>What the node brought to an earlier version of this silo was not noted.</summary>
    private async ValueTask<bool> IsOfBefore(NodeId node, AttemptId attempt, CancellationToken cancel) =>
        (await store.Read(NodeRow.KeyOf(node), cancel))?.Value.Row is NodeRow row
        && row.Grants.OrEmpty().Any(grant => grant.Attempt == attempt && grant.GrantedAt < brought.Since);

    [LoggerMessage(1, LogLevel.Error, "{Node} names '{What}' as left by {Attempt} and has not brought it here. It does not count.")]
    private partial void LogForeign(NodeId node, AttemptId attempt, string what);
}
