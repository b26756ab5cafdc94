using System.Collections.Immutable;
using Lepton.Client.Cluster;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Client;

public sealed partial class ClusterLepton
{
    public async Task<SubmitAccepted> SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel = default)
    {
        var (spec, notes) = _intake.Read(specJson, _caller);
        _caller.RequireQueue(spec.Queue);
        await RequireSecrets(spec, cancel);
        var sent = options.IdempotencyKey is { } given ? await KeyOf(given, spec, cancel) : null;
        var owner = await OwnerOf(spec, sent, cancel);
        var message = _intake.MessageFor(spec, sent, owner);
        var refusal = await LacksArtifacts(specJson, spec, cancel) ?? await NeverStarts(spec, owner, cancel);
        if (refusal is not null && !await IsKnown(message.Job, cancel)) throw refusal;
        try
        {
            var accepted = await _asker.Ask<JobAccepted>(Address.Of(message.Job), message, cancel);
            return Accepted(accepted.Job, spec, notes, accepted.Replayed);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.RegionUnreachable)
        {
            throw LeptonException.Of(
                ProblemCodes.UnknownWhetherAccepted,
                $"It is unknown whether job {message.Job} was accepted: {e.Message}",
                sent is { } key
                    ? $"Submit again with the same Idempotency-Key {key}: it is accepted once, however often it is sent."
                    : $"Look for {message.Job}; and send an Idempotency-Key, so that a repeat is harmless.",
                retryAfter: e.RetryAfter,
                inner: e);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.Conflict)
        {
            if (await IsOfSameSpec(message, cancel)) return Accepted(message.Job, spec, notes, isReplayed: true);
            throw LeptonException.Of(ProblemCodes.IdempotencyKeyReused, e.Message, e.Problem.Hint ?? "Use a new key for another spec.", inner: e);
        }
    }

    public Task<SpecCheck> ValidateAsync(string specJson, CancellationToken cancel = default)
    {
        var (spec, notes) = _intake.Read(specJson, _caller);
        return Task.FromResult(JobIntake.Check(spec, notes));
    }

    public async Task<JobDetail> GetJobAsync(string id, CancellationToken cancel = default)
    {
        var job = await _ids.Job(id, cancel);
        try
        {
            var known = await Describe(job, cancel);
            var live = ElasticMap.Changes(known)
                ? await _asker.Try<Overlays>(Address.Of(job.Owner), new AskOverlay([new TaskId(job, 0)]), cancel)
                : null;
            return WireMap.Of(known).WithSizes(known, live?.Sizes ?? []);
        }
        catch (LeptonException e) when (LastOf(job, e) is { } last)
        {
            return last;
        }
    }

    /// <summary>Counted by the region that owns the job, from the records of its tasks.</summary>
    public async Task<JobProgress> GetProgressAsync(string id, CancellationToken cancel = default)
    {
        var job = await Describe(await _ids.Job(id, cancel), cancel);
        var name = job.Job.ToString();
        if (job.Job.Owner != Self) return await AskPeer(job.Job.Owner, (peer, c) => peer.GetProgressAsync(name, c), cancel);
        var counts = await Query(_ => _grains.GetGrain<ITaskIndexGrain>(0).Count(job.Job), null)
            ?? throw LeptonException.Of(ProblemCodes.NotFound, $"Job {job.Job} is gone: its record is past retention.");
        return new JobProgress
        {
            Job = name,
            State = job.Phase.ToString(),
            Tasks = job.Spec.TaskCount,
            Waiting = counts.Waiting,
            Running = counts.Running,
            Succeeded = counts.Succeeded,
            Failed = counts.Failed,
            Cancelled = counts.Cancelled,
            Superseded = counts.Superseded > 0 ? counts.Superseded : null,
            Retried = counts.Retried,
            SecondsLeft = counts.Left?.TotalSeconds,
        };
    }

    /// <summary>The region that is named, or all: what is submitted anywhere is seen from everywhere.</summary>
    public Task<Page<JobSummary>> ListJobsAsync(JobFilter filter, CancellationToken cancel = default)
    {
        Task<Page<JobSummary>> Of(RegionId region, int limit, string? cursor, CancellationToken c) =>
            OrLast(region, cursor, () => JobsOf(region, filter with { Limit = limit, Cursor = cursor }, c), last => last.Find(filter));
        if (filter.Owner is { } owner) return Of(_ids.RegionNamed(owner, owner), filter.Limit, filter.Cursor, cancel);
        var list = FilterText.Sort(filter.Sort, JobQuery.SortKeys) is { } sort
            ? new MergedList<JobSummary>(Of, (one, other) => sort.Compare(WireMap.PlaceOf(one, sort), WireMap.PlaceOf(other, sort)))
            : new MergedList<JobSummary>(Of, job => job.EndedAt ?? job.SubmittedAt);
        return list.Read(AllRegions, filter.Limit, filter.Cursor, cancel);
    }

    private async Task<Page<JobSummary>> JobsOf(RegionId owner, JobFilter filter, CancellationToken cancel)
    {
        if (owner != Self) return await AskPeer(owner, (peer, c) => peer.ListJobsAsync(filter with { Owner = owner.Value }, c), cancel);
        var query = new JobQuery
        {
            Name = filter.Name,
            LiveOnly = filter.LiveOnly,
            Phases = [.. filter.States.Select(s => Enum.Parse<JobPhase>(s, ignoreCase: true))],
            Labels = filter.Labels,
            Queue = filter.Queue,
            Team = Shown,
            IdPrefix = filter.IdPrefix,
            Terms = FilterText.Terms(filter.Filter, JobQuery.TermKeys),
            Sort = FilterText.Sort(filter.Sort, JobQuery.SortKeys),
            Limit = filter.Limit,
            Cursor = filter.Cursor,
        };
        var page = await Query(q => q.Jobs(query), filter.Cursor);
        return new Page<JobSummary>
        {
            Items = [.. page.Items.Select(WireMap.Of)],
            NextCursor = page.NextCursor,
            Total = page.Total,
            Truncated = page.Items.Length < page.Total,
        };
    }

    public async Task<CancelAccepted> CancelJobAsync(string id, CancelOptions options, CancellationToken cancel = default)
    {
        var job = await Describe(await _ids.Job(id, cancel), cancel);
        _caller.RequireQueue(job.Spec.Queue);
        if (job.Phase is JobPhase.Succeeded or JobPhase.Failed)
        {
            throw LeptonException.Of(ProblemCodes.AlreadyEnded, $"Job {job.Job} is {job.Phase} since {job.EndedAt:u}.", "There is nothing left to cancel.");
        }

        if (!options.States.IsDefaultOrEmpty) return await CancelTasksOf(job.Job, options, cancel);
        await _asker.Ask<Ack>(Address.Of(job.Job), new CancelJob(job.Job, ReasonOf(options), options.Force), cancel);
        return new CancelAccepted { Id = job.Job.ToString(), Kind = "Job", Force = options.Force };
    }

    /// <summary>The region that owns the job looks which of its tasks are in these states now.</summary>
    private async Task<CancelAccepted> CancelTasksOf(JobId job, CancelOptions options, CancellationToken cancel)
    {
        if (job.Owner != Self)
        {
            var name = job.ToString();
            return await AskPeer(job.Owner, (peer, c) => peer.CancelJobAsync(name, options, c), cancel, s_retryTimeout);
        }

        var query = new TaskQuery
        {
            Job = job,
            Phases = [.. options.States.Select(s => Enum.Parse<TaskPhase>(s, ignoreCase: true))],
        };
        var tasks = await Query(_ => _grains.GetGrain<ITaskIndexGrain>(0).Find(query), null);
        if (!tasks.IsEmpty)
        {
            var some = new CancelSome(job, tasks, ReasonOf(options), options.Force);
            await _asker.Ask<Ack>(Address.Of(job), some, cancel);
        }

        var count = tasks.Sum(t => t.Count);
        return new CancelAccepted { Id = job.ToString(), Kind = "Job", Force = options.Force, Tasks = count };
    }

    public Task<string> GetSchemaAsync(string kind, CancellationToken cancel = default) =>
        Task.FromResult(SpecSchema.For(kind) ?? throw LeptonException.Of(
            ProblemCodes.NotFound, $"There is no kind '{kind}'.", $"Known are: {string.Join(", ", SpecSchema.Kinds)}."));

    /// <summary>A recent picture is enough to let a job in; before it is refused, the regions are asked in whose nodes and queues it would wait.</summary>
    private async Task<LeptonException?> NeverStarts(JobSpec spec, RegionId owner, CancellationToken cancel)
    {
        if (PlainlyFits.Of(spec, owner, await _fleet.OfLately(cancel))) return null;
        try
        {
            return NeverFits.Of(await AskOutlooks(spec, owner, cancel));
        }
        catch (LeptonException)
        {
            return null;        // nobody can say: whether it is accepted is for its owner
        }
    }

    /// <summary>A repeat gets its first answer, whatever the fleet looks like now.</summary>
    private async Task<bool> IsKnown(JobId job, CancellationToken cancel) =>
        await _asker.Try<JobDescription>(Address.Of(job), new DescribeJob(job), cancel) is not null;

    /// <summary>A job that another version of Lepton stored under this key may have its spec in other letters.</summary>
    private async Task<bool> IsOfSameSpec(SubmitJob message, CancellationToken cancel) =>
        await _asker.Try<JobDescription>(Address.Of(message.Job), new DescribeJob(message.Job), cancel) is { } known && SpecText.IsSame(known.Spec.Source, message.Spec.Source);

    private static SubmitAccepted Accepted(JobId job, JobSpec spec, ImmutableArray<string>? notes, bool isReplayed) =>
        new() { Job = job.ToString(), Name = spec.Name, Tasks = spec.TaskCount, Replayed = isReplayed, Residency = spec.Residency?.ToString(), Notes = notes };

    private string ReasonOf(CancelOptions options) => options.Reason ?? (_caller == Caller.Local ? "cancelled" : $"cancelled by {_caller.Name}");

    /// <summary>The way to everything of a job: its tasks, logs and explanations too. What the caller must not see does not exist for it.</summary>
    private async Task<JobDescription> Describe(JobId job, CancellationToken cancel)
    {
        var known = await _asker.Ask<JobDescription>(Address.Of(job), new DescribeJob(job), cancel);
        return _caller.Sees(known.Spec.Tenant) ? known : throw LeptonException.Of(
            ProblemCodes.NotFound,
            $"Job {job} is not known in region {job.Owner}.",
            "Maybe it was submitted elsewhere, or its record is past retention.",
            inner: new UnauthorizedAccessException());
    }
}
