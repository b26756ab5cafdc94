using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Gates;

/// <summary>Decides whether a task may start. Passes, orders, explanations, pools and plans all ask here.</summary>
internal static class StartGates
{
    /// <summary>The first gate that holds a task explains its wait.</summary>
    private static readonly IGate[] s_all =
    [
        new JobHoldGate(),
        new QueueHoldGate(),
        new StartTimeGate(),
        new JobBudgetGate(),
        new BackoffGate(),
        new CheckpointGate(),
        new ParallelismGate(),
        new ElasticSizeGate(),
        new OwnerLeaseGate(),
        new BuddySyncGate(),
        new LostHomeGate(),
        new EvacuationGate(),
        new BrokenRegionGate(),
        new TeamBudgetGate(),
        new FullDiskGate(),
        new QuotaGate(),
        new ReservedQuotaGate(),
    ];

    private static readonly GateKinds[] s_kinds = [.. s_all.Select(gate => gate.Kind)];
    private static readonly RegionGate[] s_ofRegion = [.. s_all.OfType<RegionGate>()];

    /// <summary>Makes every placement on the region's nodes obey the region gates.</summary>
    public static void Install(IGatesView state) =>
        state.Admission.IsClosedTo = shape => Closing(state, shape) is not null;

    /// <summary>The smallest allowance of the gates of these kinds.</summary>
    public static Allowance Allows(
        IGatesView state, in Candidate task, Moment now, GateKinds kinds = GateKinds.Everywhere) =>
        Ask(state, task, now, kinds, out _);

    /// <summary>The first gate of these kinds that holds the task, or null.</summary>
    public static IGate? Holding(
        IGatesView state, in Candidate task, Moment now, GateKinds kinds = GateKinds.Everywhere)
    {
        Ask(state, task, now, kinds, out var holding);
        return holding;
    }

    /// <summary>Like <see cref="Holding"/>, and schedules a pass for the time at which that gate opens.</summary>
    public static IGate? Await(IGatesView state, in Candidate task, Moment now, GateKinds kinds)
    {
        if (Ask(state, task, now, kinds, out var holding).LookAgainAt is { } at) state.Agenda.WakeFor(at);
        return holding;
    }

    /// <summary>The first gate that closes this region to the shape, or null.</summary>
    public static RegionGate? Closing(IGatesView state, TaskShape shape)
    {
        foreach (var gate in s_ofRegion)
        {
            if (gate.Holds(state, shape)) return gate;
        }

        return null;
    }

    /// <summary>Whether a running task would be held, or be in another queue, if it stopped to move or grow.</summary>
    public static bool MustStay(IWorkView state, PlacedTask placed) => QueueHoldGate.Holds(state, placed.QueueName)
        || (state.Queue.Find(placed.Task.Job) is { } job ? MustStay(job.Spec, placed) : placed.Update?.Stays == true);

    /// <summary>The part of that answer which only the job's owner knows.</summary>
    public static bool MustStay(JobSpec job, PlacedTask placed) =>
        job.Hold is not null || job.Queue != placed.QueueName;

    /// <summary>Whether the new tasks of a group have to be asked about one by one.</summary>
    public static bool DifferWithin(FreshGroup group) => s_all.Any(gate => gate.DiffersWithin(group));

    private static Allowance Ask(IGatesView state, in Candidate task, Moment now, GateKinds kinds, out IGate? holding)
    {
        var tasks = int.MaxValue;
        for (var i = 0; i < s_all.Length; i++)
        {
            if ((s_kinds[i] & kinds) == 0) continue;
            var allowed = s_all[i].Allows(state, task, now);
            if (allowed.IsHeld)
            {
                holding = s_all[i];
                return allowed with { Tasks = 0 };
            }

            tasks = Math.Min(tasks, allowed.Tasks);
        }

        holding = null;
        return new(tasks);
    }
}
