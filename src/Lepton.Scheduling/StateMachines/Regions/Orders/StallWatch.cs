using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>Asks the <see cref="Watchdog"/> about inactive tasks and gangs, and tells their nodes.</summary>
internal sealed class StallWatch(RegionBooks books)
{
    private readonly SortedSet<(DateTimeOffset At, TaskId Task)> _due = [];

    public DateTimeOffset? Next => _due.Count == 0 ? null : _due.Min.At;

    public Ack Take(ActivityChanged report, Moment now, Effects effects)
    {
        var flight = books.Flights.Find(report.Attempt.Task);
        if (flight?.Attempt != report.Attempt.Number || report.At <= flight.Activity?.At) return Ack.Done;
        flight.Activity = report;
        flight.StallTold = report.State.StalledSince is null ? StallAction.None : StallAction.Warn;
        JudgeSoon(books.LeaderOf(flight), now, effects);
        return Ack.Done;
    }

    /// <summary>The end of a member is progress of its gang: it may have been the only one that reported.</summary>
    public void Settling(TaskId task, Moment now, Effects effects)
    {
        if (books.Flights.Find(task) is not { Gang: not null } ended) return;
        var others = books.MembersOf(ended).FindAll(member => member != ended);
        foreach (var member in others) member.PeerEndedAt = now.At;
        if (others is [{ Activity: not null } first, ..]) JudgeSoon(first, now, effects);
    }

    public void Judge(Moment now, Effects effects)
    {
        while (Next <= now.At)
        {
            var task = _due.Min.Task;
            _due.Remove(_due.Min);
            if (books.Flights.Find(task) is { Broken: false } flight) Judge(flight, now, effects);
        }
    }

    private void JudgeSoon(Flight flight, Moment now, Effects effects)
    {
        _due.Add((now.At, flight.Task));
        effects.WakeAt(now.At);
    }

    private void Judge(Flight flight, Moment now, Effects effects)
    {
        if (flight.Template.Progress is null && flight.Template.IsInteractive()) return;
        var members = books.MembersOf(flight);
        var reporting = members.FindAll(member => member is { Activity: not null, Node: not null });
        var states = reporting.ConvertAll(member => member.Activity!.State);

        // After a restart of the region, a verdict stands until all nodes have reported again.
        var allInactive = states.TrueForAll(state => state.Activity.Inactivity is not null);
        if (allInactive && reporting.Count < members.Count) return;
        if (members.Count < flight.Gang?.Members.Length) states.Add(EndedAt(members[0].PeerEndedAt ??= now.At));
        var (action, next) = Watchdog.Judge(flight.Template.Progress, states, now.At);
        if (next is { } at) _due.Add((at, members[0].Task));
        var since = states.Max(state => state.Activity.Inactivity?.Since) ?? now.At;
        if (action != StallAction.None && members.TrueForAll(member => member.StallTold == StallAction.None))
        {
            effects.Tell(EventOf(members[0], now.At - states.Max(state => state.InactiveSince), now));
        }

        foreach (var member in reporting.Where(member => member.StallTold != action))
        {
            member.StallTold = action;
            var verdict = new StallVerdict(member.Activity!.Attempt, action, since, member.Activity.At, now.At);
            effects.Send(Address.Of(member.Node!.Value), verdict, SendMode.UntilAnswered);
        }
    }

    private static StallState EndedAt(DateTimeOffset at) =>
        new(new AttemptActivity { Inactivity = new(at, default, HasProgressed: true, default) }) { InactiveSince = at };

    private static EventRow EventOf(Flight flight, TimeSpan length, Moment now) => new()
    {
        Id = SeedStream.For(now.Seed, $"{flight.Task}").Next(int.MaxValue).ToString("x8", CultureInfo.InvariantCulture),
        At = now.At,
        Kind = "TaskNoProgress",
        Level = EventLevel.Warning,
        Text = $"{(flight.Gang is null ? "Task" : "The gang of task")} {flight.Task} is stalled: "
            + $"it has made no progress for {Wording.Seconds(length)}.",
        Tenant = flight.Tenant.Value,
        Job = flight.Task.Job,
        Task = flight.Task,
        Node = flight.Node,
    };
}
