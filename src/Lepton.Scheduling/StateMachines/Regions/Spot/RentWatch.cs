using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Spot;

/// <summary>Feeds the meter of each job with a quote after a pass, and has the job store its reading.</summary>
internal sealed class RentWatch(IPlanningView state)
{
    /// <summary>A restart loses at most the changes of price within this time.</summary>
    private static readonly TimeSpan s_storeEvery = TimeSpan.FromMinutes(5);

    public static void Close(QueuedJob job, Moment now, Effects effects)
    {
        if (job.Spot!.Meter is not { } meter) return;
        foreach (var task in meter.Placed.Values) meter.Add(task.Group, task.IdleUsd);
        effects.Send(Address.Of(job.Job), new NoteRent(meter.Read(now.At)), SendMode.UntilAnswered);
    }

    public void Follow(SpotPlans plans, QueuedJob job, Moment now, Effects effects)
    {
        if (job.Spot!.Meter is not { } meter) return;
        var (prices, placed) = (new double[job.Groups.Count], new Dictionary<int, MeteredTask>());
        var isReused = job.Line!.Count > 0;
        foreach (var one in job.UnderWay == 0 ? [] : plans.PlacedOf(job))
        {
            var known = meter.Placed.GetValueOrDefault(one.Task.Index) is { } same && same.After == one.After
                ? same
                : null;
            var task = placed[one.Task.Index] = Of(plans, job, one, known);
            if (known is null) meter.Add(task.Group, task.EgressUsd);
            isReused |= known is null;
            prices[task.Group] += task.UsdPerHour;
        }

        foreach (var (index, ended) in meter.Placed)
        {
            if (placed.GetValueOrDefault(index)?.After == ended.After) continue;
            var next = state.Queue.Find(new TaskId(job.Job, index)) ?? state.Placed.Find(new(job.Job, index))?.Before;
            if (next?.Cause == AttemptEndCause.NotStarted) meter.Add(ended.Group, -ended.EgressUsd);
            if (job.PlaceOf(index) is TaskPlace.Settled or TaskPlace.Exited && !isReused)
            {
                meter.Add(ended.Group, ended.IdleUsd);
            }
        }

        foreach (var order in job.Spot.Orders.Values)
        {
            prices[job.NumberOf(job.GroupOf(order.Id.Task.Index))] += order.Supply.UsdMicrosPerHour / 1e6;
        }

        meter.Placed = placed;
        var hasChanged = meter.Follow(prices, now.At);
        var paid = meter.Read(now.At);
        var every = hasChanged ? state.Settings.NodeLease : s_storeEvery;
        var isNews = hasChanged || paid.UsdMicros != (meter.Stored?.UsdMicros ?? 0);
        if (!isNews || now.At - meter.Stored?.At < every) return;
        meter.Stored = paid;
        effects.Send(Address.Of(job.Job), new NoteRent(paid), SendMode.Once);
    }

    /// <summary>A task whose offer is not listed, as after a restart, counts at the rent of its attempt.</summary>
    private MeteredTask Of(SpotPlans plans, QueuedJob job, PlacedTask placed, MeteredTask? known)
    {
        var group = job.GroupOf(placed.Task.Index);
        var offer = plans.OfferOf(group, placed);
        var price = offer?.UsdPerHour / SpotPlans.MembersOf(group)
            ?? (placed.Cost.Rate?.Rent is null ? 0 : known?.UsdPerHour ?? placed.Cost.UsdMicrosPerHour / 1e6);
        var idle = price * (offer?.IdleFor.TotalHours ?? 0);
        return new(job.NumberOf(group), placed.After, price, idle, known?.EgressUsd ?? EgressOf(job, placed));
    }

    /// <summary>The inputs of a group reach a region once, and a checkpoint with each attempt.</summary>
    private double EgressOf(QueuedJob job, PlacedTask placed)
    {
        if (placed.Order == 0) return 0;
        var (from, bytes) = (CheckpointProfile.RegionOf(placed.Before?.RestoreFrom), placed.Before?.Checkpoint?.Bytes);
        return job.Spot!.Meter!.HasInputsIn.Add((job.GroupOf(placed.Task.Index).Group.First, placed.Region))
            ? state.Regions.Transfer(placed.Shape, placed.Template, (from, bytes ?? 0), placed.Region).Usd
            : state.Links.Cost(from ?? placed.Region, placed.Region, bytes ?? 0).Usd;
    }
}
