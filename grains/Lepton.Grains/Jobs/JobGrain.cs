using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Grains.Telemetry;
using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.StateMachines.Jobs;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Grains.Jobs;

/// <summary>Carries one job's machine. A job that waits in the queue hears nothing for hours: it is collected soon, and read again when something happens.</summary>
[CollectionAgeLimit(Minutes = 2)]
[AtHome]
public sealed class JobGrain(GrainSetup setup) : MachineGrain(setup), IJobGrain
{
    /// <summary>Rows that are read again in some milliseconds.</summary>
    private const int FewTasks = 256;

    private static readonly TimeSpan s_whileItRuns = TimeSpan.FromMinutes(15);

    private bool _isCounted;
    private RangeReader? _ranges;
    private MapCompaction? _compaction;

    /// <summary>A job reads the rows of all its tasks when it begins again: one of many tasks stays while ends of them come in.</summary>
    protected override TimeSpan WorthKeeping => Machine is JobMachine { OutcomesKnown: > FewTasks } ? s_whileItRuns : TimeSpan.Zero;

    /// <summary>
    /// An activation takes several times the memory of a job in the queue. So large jobs stay only while their tasks
    /// end, and of the others only as many as the silo's memory allows.
    /// </summary>
    private protected override bool LeavesAtRest => Machine is JobMachine { Row: JobRow row } job
        && _ranges is null && (row.Maps.IsDefaultOrEmpty || row.EndedAt is not null)
        && (row.Spec.Source.Length >= Backlog.LargeBytes
            ? row.EndedAt is not null || job.OutcomesKnown == 0
            : job.OutcomesKnown <= FewTasks && Setup.Backlog.IsCrowded(Setup.Now.Backlog));

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        Setup.Backlog.CountActivation(1);
        _isCounted = true;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_isCounted) Setup.Backlog.CountActivation(-1);
        return base.OnDeactivateAsync(reason, cancellationToken);
    }

    public override Task<Reply> Ask(Message message) =>
        message is SubmitJob submit && Setup.Events?.Trace is { IsHeard: true } trace
            ? Traced(submit, trace)
            : Dispatch(message);

    private async Task<Reply> Traced(SubmitJob submit, JobTrace trace)
    {
        var began = Setup.Clock.GetUtcNow();
        var reply = await Dispatch(submit);
        trace.Submitted(submit, reply, began, Setup.Clock.GetUtcNow());
        return reply;
    }

    private Task<Reply> Dispatch(Message message) => message switch
    {
        SubmitJob submit when Machine is { Row: null } && Setup.Now.Backlog is { } limits =>
            SubmitWithin(submit, limits),

        // The machine owes the call, and its host makes it.
        CallWebhook call when Machine?.Row is JobRow job && (job.EndedAt is not null || call.Stall is not null)
            && Host.Webhooks is { } webhooks => webhooks.Deliver(call, job),
        ReadMap read when Machine?.Row is JobRow job =>
            (_ranges ??= new(Setup.Store, Setup.Clock, base.Ask)).Read(job, read),
        ExchangeItems ask => base.Ask(ask with { AllowsSegments = Host.ResultFiles is not null }),
        PublishOutputs order when Machine?.Row is JobRow job
            && Host.Publisher is { } publisher => Publish(job, order, publisher),
        DeleteJob delete => Delete(delete),
        AskDeletions ask => Deleted(ask),
        _ => base.Ask(message),
    };

    private async Task<Reply> Delete(DeleteJob delete)
    {
        var (job, part) = (Machine?.Row as JobRow, delete.Deletion.Part);
        var bytes = 0L;
        if (job is { EndedAt: not null, IsKept: false } && delete.Deletion.Reason == DeletionReason.Person)
        {
            var rows = Setup.Store.Scan(new(TaskRow.PrefixOf(job.Job), false), default)
                .Concat(Setup.Store.Scan(new(RangeRow.PrefixOf(job.Job), false), default));
            await foreach (var row in rows.Select(record => record.Value.Row).Prepend(job))
            {
                bytes += JobDeletions.BytesOf(row, part, job.Deletions);
            }
        }

        var reply = await base.Ask(delete);
        if (reply is not DeletionDone done) return reply;
        if (job is not null && !delete.IsDryRun && part != DeletedPart.Logs) Host.Deletions?.Recorded(job.Job);
        return done with { Bytes = bytes };
    }

    private async Task<Reply> Deleted(AskDeletions ask)
    {
        var deleted = new List<JobDeleted>();
        foreach (var job in ask.Jobs)
        {
            // People type only the start of an id.
            var rows = job.Key.Length < BuddyJobs.KeyLength
                ? await Setup.Store.Scan(new(JobRow.KeyOf(job), false), default).Take(FewTasks).ToListAsync()
                : [(await Setup.Store.Read(JobRow.KeyOf(job), CancellationToken.None))!];
            deleted.AddRange(rows.Select(record => JobDeleted.In(record?.Value.Row)).OfType<JobDeleted>());
        }

        return new JobsDeleted([.. deleted]);
    }

    private protected override void Written(Row row)
    {
        if (row is JobRow { EndedAt: not null } ended) Setup.Backlog.Release(ended.Job);
        _ranges?.Wake();
        if (Machine?.Row is not JobRow { MapsVersion: > 0 } job) return;
        (_compaction ??= new(Setup, Host.ResultFiles!)).Written(job);
    }

    private Task<Reply> Publish(JobRow job, PublishOutputs order, IOutputPublisher publisher)
    {
        var map = MapState.In(job.Maps, job.Spec.GroupOf(order.Task.Index));
        if (!map.IsOver) return Task.FromResult<Reply>(new Busy(Setup.Settings.ResendLongest));
        var ranges = new StoredRanges(Setup.Store, job.Job, order.Task.Index).Read(isOrdered: true, 0, map.Ranges);
        return publisher.Publish(job, map, order, ranges);
    }

    private async Task<Reply> SubmitWithin(SubmitJob submit, BacklogLimits limits)
    {
        if (!Setup.Backlog.IsLoaded) await AwaitRegion();
        if (Machine?.Row is not null) return await base.Ask(submit);
        if (Setup.Backlog.Reserve(submit, limits) is { } refused) return refused;
        var reply = await base.Ask(submit);

        // A conflict means that another submit has made this very job.
        if (reply is not (JobAccepted or Refused { Code: RefusalCode.Conflict })) Setup.Backlog.Release(submit.Job);
        return reply;
    }

    /// <summary>The region grain counts the stored jobs when it is activated.</summary>
    private async Task AwaitRegion()
    {
        try
        {
            var key = BuddyRoutes.Beside(this.GetPrimaryKeyString(), Setup.Settings.Region.Value);
            await GrainFactory.GetGrain<IRegionGrain>(key).Wake();
        }
        catch (Exception away) when (away is StoreUnavailableException or TimeoutException or OrleansException)
        {
            // The job's own write tells its submitter what is wrong with the store.
        }
    }
}
