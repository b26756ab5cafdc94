using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>Tasks whose devices are all held and do nothing, and what their queue says about them.</summary>
internal sealed class IdleDevices(RegionBooks books)
{
    /// <summary>The task with those that start and stop with it.</summary>
    public List<Flight> Together(Flight flight)
    {
        if (flight.Gang is not { } gang) return [flight];
        return [.. gang.Members.Select(index => books.Flights.Find(new TaskId(flight.Task.Job, index))).OfType<Flight>()];
    }

    /// <summary>Since when none of the devices of these tasks has computed; null: one has, or cannot say.</summary>
    public DateTimeOffset? Since(List<Flight> members, Moment now)
    {
        DateTimeOffset? latest = null;
        foreach (var member in members)
        {
            if (DevicesAtWork.Of(member, books.Ledger, now.At)?.IdleSince is not { } since) return null;
            if (latest is null || since > latest) latest = since;
        }

        return latest;
    }

    /// <summary>In words: <c>4 H100 idle for 12m</c>.</summary>
    public string Words(List<Flight> members, DateTimeOffset since, Moment now)
    {
        var idle = TimeSpan.FromSeconds(Math.Floor((now.At - since).TotalSeconds));
        return $"{DevicesAtWork.Names(members, books.Ledger)} idle for {Wording.Seconds(idle)}";
    }

    /// <summary>The nearest rule: of its queue, or of a cohort above it.</summary>
    public IdleRule? RuleOf(Flight flight)
    {
        if (flight.Amounts is null) return null;
        var tree = books.Desk.Tree;
        for (var queue = flight.Queue; queue > QueueTree.Root; queue = tree.ParentOf(queue))
        {
            if (tree.SettingsOf(queue).Idle is { } rule) return rule;
        }

        return null;
    }

    /// <summary>The queue that holds its devices for it: that of a guest is known here, too.</summary>
    public string QueueOf(Flight flight) => books.Desk.Tree.NameOf(flight.Queue);

    /// <summary>What is said of a task that runs while its devices do nothing; null: nothing is.</summary>
    public (string Evidence, string Next)? Explain(Flight flight, Moment now)
    {
        var members = Together(flight);
        if (Since(members, now) is not { } since) return null;
        var rule = RuleOf(flight) is { Action: not IdleAction.Show } acts ? acts : null;
        if (now.At - since < (rule?.After ?? DeviceActivity.IdleAfter) && now.At - since < DeviceActivity.IdleAfter) return null;
        var queue = QueueOf(flight);
        return (Words(members, since, now), rule?.Action switch
        {
            IdleAction.Requeue => $"queue {queue} stops such work after {Wording.Seconds(rule.After)}, and it waits again",
            IdleAction.Warn =>
                $"queue {queue} warns of such work after {Wording.Seconds(rule.After)}: cancel it if it is stuck",
            _ => "cancel it, or ask for fewer devices",
        });
    }
}
