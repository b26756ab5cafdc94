using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Adds to the explanation of a task what its deadline has decided about its machines.</summary>
internal static class SpotWords
{
    private const int OffersShown = 6;

    public static Reply AddTo(Reply reply, IWorkView state)
    {
        if (reply is not Explained { Explanation: var said }
            || state.Queue.Find(said.Task.Job) is not { Spot: { } spot } job || !job.Has(said.Task.Index))
        {
            return reply;
        }

        var group = job.GroupOf(said.Task.Index).Group;
        if (state.Placed.Find(said.Task) is { } placed)
        {
            return spot.Orders.GetValueOrDefault(new(state.LeaderOf(placed).Task, IsMove: true)) is { } move
                ? With(said, [$"it moves to spot when it has {Name(move.Offer)}"])
                : reply;
        }

        if (said.Phase != TaskPhase.Pending || !spot.Stances.TryGetValue(group.First, out var stance)) return reply;
        var market = group.Template.Spot == SpotChoice.Never ? null
            : stance.Choice == SpotChoice.Never && group.Template.Due <= said.EvaluatedAt
                ? "it is late, so it takes no spot node"
            : Market(stance);
        var rents = stance.Rents is [{ IsOpen: true } rent] ? $"it has asked for {Name(rent)}" : null;
        var explained = With(said, [market, rents, .. Offers(stance)]);

        // The nodes and pools see only the offers that are chosen now, and the choice changes.
        var isPassing = said.Reason is PendingReason.Unsatisfiable or PendingReason.NoEligibleNode
            && (stance.Takes?.Count > 0 || stance.Reason == SpotReason.Pending);
        return isPassing
            ? new Explained(explained.Explanation with
            {
                Reason = PendingReason.InsufficientCapacity, Next = ["wait, or look at the pools: lepton pools"],
            })
            : explained;
    }

    /// <summary>What the deadline would choose for tasks that are not submitted yet.</summary>
    public static string OfDryRun(SpotStance stance, TaskGroup group)
    {
        var first = stance.Rents is [var rent, ..] ? rent : stance.Takes![0];
        var market = group.Template.Spot == SpotChoice.Never ? "" : $"; {Market(stance)}";
        return $"its deadline chooses {Name(first)}{market}";
    }

    private static Explained With(Explanation said, IEnumerable<string?> more) =>
        new(said with { Evidence = string.Join("; ", more.Prepend(said.Evidence).OfType<string>()) });

    private static string Market(SpotStance stance) => stance switch
    {
        { Reason: SpotReason.Pending } => "its deadline chooses its machines in a moment",
        { Reason: SpotReason.OneMarket, Until: { } until } =>
            "only spot nodes could run it, so its deadline is not assured; it waits for cheap ones until "
            + Wording.Time(until),
        { Reason: SpotReason.OneMarket } => "only spot nodes could run it, so its deadline is not assured",
        { Reason: SpotReason.NoEstimate } =>
            "it takes no spot node, because it has a deadline and the run time that is left is not known: "
            + "give estimate.runtime, also for the steps after it",
        { Choice: SpotChoice.Await, Until: { } until } =>
            $"it waits for spot until {Wording.Time(until)}, and then also takes a machine on demand",
        { Until: { } until } => $"it takes spot or on demand until {Wording.Time(until)}, and then no spot node",
        _ => "it takes no spot node, because a preemption could make it miss its deadline",
    };

    private static IEnumerable<string> Offers(SpotStance stance)
    {
        if (stance.Offers.Count == 0) yield break;
        var rises = stance.Rises is var (at, to) ? $", and rises to {Usd(to)} by {Wording.Time(at)}" : "";
        yield return $"its limit for an hour of progress is {Usd(stance.Limit)}{rises}";
        foreach (var one in stance.Offers.Take(OffersShown))
        {
            yield return $"{Name(one.Offer)} comes to {Usd(one.Rate)} with starts and egress, and {State(one, stance)}";
        }

        if (stance.Offers.Count - OffersShown is > 0 and var rest) yield return $"{rest} other offers cost more";
    }

    private static string State(RatedOffer one, SpotStance stance) => one.Bar switch
    {
        OfferBar.Price => "costs more than on demand",
        OfferBar.Ceiling => "could take the job above its ceiling",
        OfferBar.Time => "is too far for the time that is left",
        _ when one.Rate > stance.Limit => "is above the limit",
        _ when one.Offer.IsOpen => "is within the limit",
        _ => "is sold out, or its pool can rent no more",
    };

    private static string Name(SpotOffer offer) =>
        $"{offer.Id.Offer} of {offer.Region} for {Usd(offer.UsdPerHour)} an hour";

    private static string Usd(double usd) => TeamBudget.Usd(usd * 1e6);
}
