using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Who still names an artifact; in the order in which they go when there is too much.</summary>
internal enum ArtifactStanding
{
    Unnamed,
    /// <summary>Only rows of jobs that are over name it.</summary>
    Ended,
    /// <summary>Live work names it, or work done for another region, whose job may be live there.</summary>
    Live,
}

/// <summary>
/// All artifacts that the rows of a region name: inputs and files of jobs, outputs of attempts, outputs of others that a task reads, checkpoints with
/// their files. Outputs and checkpoints of an ended task live as long as its job: other tasks of it may read them.
/// </summary>
internal sealed class NamedArtifacts
{
    private readonly Dictionary<string, ArtifactStanding> _standings = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ArtifactStanding> _indexes = new(StringComparer.Ordinal);
    private readonly HashSet<JobId> _liveJobs = [];
    private readonly HashSet<string> _secrets = new(StringComparer.Ordinal);
    private readonly List<(byte[] Filter, ArtifactStanding Standing)> _results = [];
    private readonly Func<string, CancellationToken, Task<byte[]?>> _peek;

    private NamedArtifacts(Func<string, CancellationToken, Task<byte[]?>> peek) => _peek = peek;

    /// <summary>Hashes of all that some row names, here or not, unless it is in a filter.</summary>
    public IReadOnlyCollection<string> Hashes => _standings.Keys;

    public ArtifactStanding StandingOf(string sha256) => _results
        .Where(results => HashFilter.MayHold(results.Filter, sha256)).Select(results => results.Standing)
        .Append(_standings.GetValueOrDefault(sha256)).Max();

    /// <summary>Cost: all job, task and guest rows, and one small file for each checkpoint that lies in this region.</summary>
    public static Task<NamedArtifacts> Read(
        IRegionStore store, RegionArtifacts artifacts, CancellationToken cancel) => Read(
        prefix => store.Scan(new RowScan(prefix, false), cancel),
        (hash, stop) => artifacts.Peek(hash, ListedFiles.IndexBytesAtMost, stop),
        usesFilters: true,
        cancel);

    /// <param name="scan">All records whose key begins so.</param>
    /// <param name="peek">Content of an artifact that may be the index of a checkpoint; null: it is not here, or too large for one.</param>
    /// <param name="usesFilters">The results of maps, which may be millions, are held in filters.</param>
    public static async Task<NamedArtifacts> Read(
        Func<string, IAsyncEnumerable<StoredRecord>> scan,
        Func<string, CancellationToken, Task<byte[]?>> peek,
        bool usesFilters,
        CancellationToken cancel)
    {
        var named = await OfOwnJobs(scan, peek, usesFilters, cancel);
        await foreach (var record in scan("guest/"))
        {
            // Whether the job of a settled guest is over only its owner knows; the record's own retention
            // limits how long it counts.
            if (record.Value.Row is not GuestRow guest) continue;
            await named.Add(guest.Run, Standing(guest.Index.Live), cancel);
            await named.Add(guest.End, ArtifactStanding.Live, cancel);
            await named.AddCheckpoint(guest.End?.CheckpointRef, ArtifactStanding.Live, cancel);
            await named.AddCheckpoint(guest.End?.LeftFiles, ArtifactStanding.Live, cancel);
            foreach (var set in guest.Checkpoints.OrEmpty())
            {
                await named.AddCheckpoint(set.Reference, ArtifactStanding.Live, cancel);
            }
        }

        return named;
    }

    /// <summary>What the region's own jobs name, for the regions in which their files may lie.</summary>
    public static async Task<Claims> ClaimsOf(IRegionStore store, bool usesFilters, CancellationToken cancel)
    {
        var named = await OfOwnJobs(
            prefix => store.Scan(new RowScan(prefix, false), cancel),
            (_, _) => Task.FromResult<byte[]?>(null),
            usesFilters,
            cancel);
        var hashes = named._standings.ToLookup(hash => hash.Value, hash => hash.Key);
        return new Claims(
            [.. named._liveJobs.Select(job => job.ToString())],
            [.. hashes[ArtifactStanding.Live]],
            [.. hashes[ArtifactStanding.Ended]],
            [.. named._indexes.Keys])
        {
            Secrets = [.. named._secrets],
            LiveResults = named._results.Find(one => one.Standing == ArtifactStanding.Live).Filter,
            EndedResults = named._results.Find(one => one.Standing == ArtifactStanding.Ended).Filter,
        };
    }

    /// <summary>Adds what the jobs of another region name.</summary>
    public async Task Add(Claims claims, CancellationToken cancel)
    {
        if (claims.LiveResults is [_, ..] live) _results.Add((live, ArtifactStanding.Live));
        if (claims.EndedResults is [_, ..] ended) _results.Add((ended, ArtifactStanding.Ended));
        foreach (var hash in claims.Live) AddHash(hash, ArtifactStanding.Live);
        foreach (var hash in claims.Ended) AddHash(hash, ArtifactStanding.Ended);
        foreach (var index in claims.Indexes) await AddListed(index, StandingOf(index), cancel);
    }

    private static async Task<NamedArtifacts> OfOwnJobs(
        Func<string, IAsyncEnumerable<StoredRecord>> scan,
        Func<string, CancellationToken, Task<byte[]?>> peek,
        bool usesFilters,
        CancellationToken cancel)
    {
        var named = new NamedArtifacts(peek);
        var (liveJobs, withGangs) = (named._liveJobs, new HashSet<JobId>());
        var mirrors = await scan(MirrorRow.Prefix)
            .Select(record => ((MirrorRow)record.Value.Row).Home).ToListAsync(cancel);
        var workspaces = new Dictionary<(TenantId, string), JobRow>();
        await foreach (var record in WithMirrors("job/"))
        {
            if (record.Value.Row is not JobRow job) continue;
            await AddJob(job, job.Index.Live || job.IsKept);
            if (job.Spec.Groups.OrEmpty().Any(group => group.Template.IsGang)) withGangs.Add(job.Job);
            var name = (job.Spec.Tenant, job.Spec.Name);
            if (job.Spec.IsWorkspace() && !(workspaces.GetValueOrDefault(name)?.SubmittedAt > job.SubmittedAt))
            {
                workspaces[name] = job;
            }
        }

        // The files of a workspace stay for as long as its last job does.
        foreach (var last in workspaces.Values) await AddJob(last, isLive: true);

        // A service may scale up, or roll back, at any time.
        await foreach (var record in scan(ServiceRow.Prefix))
        {
            foreach (var revision in (record.Value.Row as ServiceRow)?.Definition.Revisions ?? [])
            {
                named.Add(revision.Spec, ArtifactStanding.Live);
            }
        }

        await foreach (var record in WithMirrors(ScheduleRow.Prefix))
        {
            if (record.Value.Row is ScheduleRow { Index.Live: true } row) named.Add(row.Spec, ArtifactStanding.Live);
        }

        await foreach (var record in WithMirrors("task/"))
        {
            if (record.Value.Row is not TaskRow task) continue;
            var standing = Standing(task.Index.Live || liveJobs.Contains(task.Task.Job));
            await named.Add(task.Run, standing, cancel);
            var sets = task.CheckpointsNewestFirst().Distinct().Take(KeptCheckpoint.SetsKept)
                .Union(CheckpointReads.UnreadSets(task)).Union(task.SetsNotResumed());
            if (withGangs.Contains(task.Task.Job)) sets = sets.Union(CheckpointStep.Of(task).Select(s => s.Reference));
            sets = sets.Union(task.CopiedCheckpoints.OrEmpty().Select(set => set.Reference));
            foreach (var set in sets) await named.AddCheckpoint(set, standing, cancel);
            foreach (var attempt in task.Attempts.OrEmpty()) await named.Add(attempt.End, standing, cancel);
        }

        var results = WithMirrors(RangeRow.Prefix).SelectMany(record => record.Value.Row switch
        {
            RangeRow { Number: not null } range => Named(range.Job, range),
            SegmentRow segment => Named(segment.Job, segment),
            _ => [],
        });
        foreach (var (standing, count) in usesFilters ? await results.CountBy(r => r.Standing).ToListAsync(cancel) : [])
        {
            named._results.Add((HashFilter.For(count), standing));
        }

        await foreach (var (hash, standing) in results)
        {
            if (named._results.Find(one => one.Standing == standing).Filter is { } filter) HashFilter.Add(filter, hash);
            else named.AddHash(hash, standing);
        }

        return named;

        async Task AddJob(JobRow job, bool isLive)
        {
            if (isLive) liveJobs.Add(job.Job);
            named.Add(job.Spec, Standing(isLive));
            foreach (var checkpoint in job.Spec.Earlier?.Checkpoints.Values ?? [])
            {
                await named.AddCheckpoint(checkpoint, Standing(isLive), cancel);
            }
        }

        IEnumerable<(string Hash, ArtifactStanding Standing)> Named(JobId job, Row row) =>
            BuddyFiles.Of(row).Select(file => (file.Sha256.ToLowerInvariant(), Standing(liveJobs.Contains(job))));

        IAsyncEnumerable<StoredRecord> WithMirrors(string kind) => mirrors.Select(BuddyJobs.MirrorOf).Prepend("")
            .ToAsyncEnumerable().SelectMany(prefix => scan(prefix + kind));
    }

    /// <summary>What one run reads: inputs, files, outputs of others, and the checkpoint that it goes on from.</summary>
    public static async Task<NamedArtifacts> Of(
        RunSpec run, Func<string, CancellationToken, Task<byte[]?>> peek, CancellationToken cancel)
    {
        var named = new NamedArtifacts(peek);
        await named.Add(run, ArtifactStanding.Live, cancel);
        return named;
    }

    /// <summary>What a prefetch reads.</summary>
    public static async Task<NamedArtifacts> Of(
        RestoreSpec restore, Func<string, CancellationToken, Task<byte[]?>> peek, CancellationToken cancel)
    {
        var named = new NamedArtifacts(peek);
        foreach (var set in restore.References) await named.AddCheckpoint(set, ArtifactStanding.Live, cancel);
        return named;
    }

    private async Task Add(RunSpec? run, ArtifactStanding standing, CancellationToken cancel)
    {
        if (run is null) return;
        if (run.Input is { } input) AddInput(input, standing);
        if (run.Template.Files is { } files) AddInput(files, standing);
        AddNamedInputs(run.Template, standing);
        foreach (var upstream in run.Upstream.OrEmpty()) await AddAll(upstream.Artifacts, standing, cancel);
        await AddCheckpoint(run.RestoreFrom, standing, cancel);
        foreach (var set in run.GangSets ?? []) await AddCheckpoint(set, standing, cancel);
    }

    private async Task Add(AttemptEnd? end, ArtifactStanding standing, CancellationToken cancel)
    {
        if (end is null) return;
        await AddAll(end.Artifacts, standing, cancel);
        await AddAll(end.WorkingFiles ?? [], standing, cancel);
    }

    private void Add(JobSpec spec, ArtifactStanding standing)
    {
        _secrets.UnionWith(JobSecret.In(spec).Select(secret => Secret.IdOf(spec.Tenant, secret.Name)));
        foreach (var group in spec.Groups.OrEmpty())
        {
            foreach (var input in group.Inputs.OrEmpty()) AddInput(input, standing);
            if (group.Template.Files is { } files) AddInput(files, standing);
            AddNamedInputs(group.Template, standing);
        }
    }

    private void AddNamedInputs(TaskTemplate task, ArtifactStanding standing)
    {
        foreach (var artifact in task.InputArtifacts()) AddHash(artifact.Sha256, standing);
    }

    private void AddInput(InputRef input, ArtifactStanding standing)
    {
        if (DataUri.Parse(input.Uri).Sha256 is { } sha256) AddHash(sha256, standing);
    }

    private async Task AddAll(
        ImmutableArray<ArtifactRef> artifacts, ArtifactStanding standing, CancellationToken cancel)
    {
        foreach (var artifact in artifacts.OrEmpty()) AddHash(artifact.Sha256, standing);
        if (OutputList.In(artifacts) is { } list) await AddListed(list.Sha256, standing, cancel);
    }

    /// <summary>The index of a checkpoint and, where it lies here, the files it lists.</summary>
    private async Task AddCheckpoint(string? reference, ArtifactStanding standing, CancellationToken cancel)
    {
        if (reference is null) return;
        var hash = reference[(reference.LastIndexOf('/') + 1)..].ToLowerInvariant();
        AddHash(hash, standing);
        await AddListed(hash, standing, cancel);
    }

    /// <summary>What an artifact lists that is an index of others.</summary>
    private async Task AddListed(string index, ArtifactStanding standing, CancellationToken cancel)
    {
        if (!Sha256Hex.IsValid(index) || !Raise(_indexes, index, standing)) return;       // its files stand so already
        var content = await _peek(index, cancel);
        foreach (var file in ListedFiles.Read(content)) AddHash(file, standing);
    }

    private void AddHash(string sha256, ArtifactStanding standing) => Raise(_standings, sha256.ToLowerInvariant(), standing);

    /// <summary>What is named twice has the higher standing. False: it stood as high already.</summary>
    private static bool Raise(Dictionary<string, ArtifactStanding> standings, string hash, ArtifactStanding standing)
    {
        if (standings.GetValueOrDefault(hash) >= standing) return false;
        standings[hash] = standing;
        return true;
    }

    private static ArtifactStanding Standing(bool isLive) => isLive ? ArtifactStanding.Live : ArtifactStanding.Ended;
}
