using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Quotes a job with a deadline, and says whether it ends in time.</summary>
internal sealed class DeadlineOutlook(ISearchesView state, QueuedJob job, Moment now)
{
    private readonly SpotPlans _plans = new(state, now);

    public static Outlooks AddTo(Outlooks said, ISearchesView state, JobSpec spec, Moment now)
    {
        if (!HasDeadline(spec)) return said;
        var job = new QueuedJob(state.Nobody, spec.Name, spec with { Quote = null }, now.At, new(state.Settings.Fleet));
        var outlook = new DeadlineOutlook(state, job, now);
        said = said with { Quote = outlook.Quote(), DeadlineRisk = outlook.Risk() };
        return said.Quote is null ? said : said with { Tasks = [.. said.Tasks.Select(outlook.WithChoice)] };
    }

    public static DeadlineView? OfJob(ISearchesView state, JobId id, Moment now)
    {
        if (state.Queue.Find(id) is not { IsWithdrawn: false } job || !HasDeadline(job.Spec)) return null;
        var first = job.Groups.Where(group => !group.HasEnded()).Min(group => group.Group.Template.SoftDeadline);
        return new(job.Spot?.Meter?.Read(now.At), new DeadlineOutlook(state, job, now).Risk())
        {
            LateBy = first < now.At ? now.At - first : null,
        };
    }

    private static bool HasDeadline(JobSpec spec) => spec.Groups.Any(group => group.Template.Due is not null);

    /// <summary>A region names its own cheapest machine, which the deadline may never take.</summary>
    private TaskOutlook WithChoice(TaskOutlook tasks)
    {
        var group = job.Groups.First(one => one.Name == tasks.Group);
        return tasks.Reason == PendingReason.InsufficientCapacity
            && _plans.PolicyOf(new(group, group.Group.First))?.Decide() is { Takes: [_, ..] } stance
                ? tasks with { Evidence = SpotWords.OfDryRun(stance, group.Group) }
                : tasks;
    }

    /// <summary>Null unless pools could run some group, and each such group has a price on demand.</summary>
    private JobQuote? Quote()
    {
        var (least, onDemand, ceilings, ends) = (0.0, 0.0, new List<double>(), Ends(withStarts: true));
        var (latest, last) = (ends.Values.Max(), job.Spec.Groups.Max(group => group.Template.Due)!.Value);
        foreach (var group in job.Groups)
        {
            var (offers, unit) = (_plans.SupplyOf(group).Offers, new SpotUnit(group, group.Group.First));
            if (_plans.DeadlineOf(group) is not { } deadline || _plans.WorkOf(unit) is not { } work) return null;
            if (group.OnlyShape is null && !group.Group.Template.HasRoles()) return null;
            if (offers.Count > 0 && offers.TrueForAll(offer => offer.IsSpot)) return null;
            var (usual, lanes) = (default((double Least, double OnDemand, double Ceiling)), 0.0);
            if (offers.Count > 0)
            {
                var share = _plans.Share(group, usd: 1, kept: default);
                lanes = 1e6 / share.Usd;
                var choice = (deadline with { Doubt = work.Doubt }).ChoiceAt(BeginOf(group, ends), work.Left);
                usual = new SpotCosts(
                    deadline,
                    offers.FindAll(offer => choice != SpotChoice.Never || !offer.IsSpot),
                    static (_, _) => default,
                    work with { Funds = share }).Quote();
            }

            if (group.Group.Template.Spot == SpotChoice.Allow && last > latest) latest = last;
            (least, onDemand) = (least + (usual.Least * lanes), onDemand + (usual.OnDemand * lanes));
            ceilings.Add(usual.Ceiling * lanes);
        }

        if (job.Groups.All(group => _plans.SupplyOf(group).Offers.Count == 0)) return null;
        var (expected, likely) = state.Quotes.Of(job.Spec, least, onDemand, ceilings.Sum());
        return new(least, expected, likely, [.. ceilings], latest);
    }

    private string? Risk()
    {
        foreach (var withStarts in (bool[])[false, true])
        {
            foreach (var (group, end) in Ends(withStarts))
            {
                if (group.Group.Template.Due is not { } deadline || end <= deadline || group.HasEnded()) continue;
                if (end <= now.At) continue;
                var what = job.Groups.Count == 1 ? "the work" : $"step {group.Name}";
                var late = $"{Wording.Time(end)}, {Wording.Seconds(end - deadline)} after the deadline";
                return withStarts
                    ? $"if its machines take their longest to start, {what} ends at {late}"
                    : $"by its estimate, {what} ends at {late}";
            }
        }

        return null;
    }

    /// <summary>When each group ends if nothing interrupts it or stands before it. Groups are in order.</summary>
    private OrderedDictionary<FreshGroup, DateTimeOffset> Ends(bool withStarts)
    {
        var ends = new OrderedDictionary<FreshGroup, DateTimeOffset>();
        foreach (var group in job.Groups)
        {
            var seconds = group.HasEnded() || group.Group.Compares is not null ? 0 : SecondsOf(group, withStarts);
            var begin = BeginOf(group, ends);
            ends[group] = begin.AddSeconds(Math.Min(seconds, (DateTimeOffset.MaxValue - begin).TotalSeconds / 2));
        }

        return ends;
    }

    private DateTimeOffset BeginOf(FreshGroup group, OrderedDictionary<FreshGroup, DateTimeOffset> ends) => ends
        .Where(before => group.Group.DependsOn.OrEmpty().Contains(before.Key.Name)).Select(before => before.Value)
        .Append(now.At).Append(group.Group.Template.StartAfter ?? now.At).Max();

    private double SecondsOf(FreshGroup group, bool withStarts)
    {
        var (supply, placed) = (_plans.SupplyOf(group), _plans.RunningOf(group).ToList());
        var room = supply.OnDemand.Sum() is > 0 and var units ? units : supply.Rented + supply.SpotNodes;
        var width = room > 0 ? Math.Min(room, SpotPlans.LanesOf(group)) : SpotPlans.LanesOf(group);
        var running = placed.ConvertAll(members => Left(SpotUnit.Running(group, members, now.At)));
        var waiting = SpotPlans.OpenOf(group) - running.Count;
        if (waiting <= 0) return running.Max();
        var start = withStarts && !supply.HasOtherNodes && supply.Offers.Count > 0
            ? _plans.RestartOf(group).TotalSeconds
            : 0;
        var each = Left(SpotUnit.Waiting(group, SpotPlans.AgainOf(group)));
        return start + (running.Count == 0
            ? each * ((waiting + width - 1) / width)
            : Math.Max(Math.Max(each, running.Max()), (running.Sum() + (each * waiting)) / width));

        double Left(SpotUnit unit) => Math.Max(0, (_plans.WorkOf(unit)?.Left - unit.Unsaved)?.TotalSeconds ?? 0);
    }
}
