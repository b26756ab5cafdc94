using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Moving;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Spot;

/// <summary>Chooses the machines of own jobs with a deadline, around each pass, and counts what they cost.</summary>
internal sealed class SpotPlanner
{
    /// <summary>Limits rise with time, and a checkpoint may make a move affordable. Neither causes a pass.</summary>
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(30);

    private readonly IPlanningView _state;
    private readonly SpotOrders _orders;
    private readonly SpotWaits _waits;
    private readonly SpotReturns _returns;
    private readonly RentWatch _rents;

    public SpotPlanner(IPlanningView state, Commit commit, TaskMoves moves)
    {
        (_state, Host) = (state, new SpotHost(state));
        _orders = new SpotOrders(state, Host);
        (_waits, _returns, _rents) = (new(state, commit, _orders), new(state, moves, _orders), new(state));
    }

    public SpotHost Host { get; }

    public void BeforePass(Moment now)
    {
        if (_state.Queue.SpotDeadlines.Count == 0) return;
        var plans = new SpotPlans(_state, now);
        foreach (var job in _state.Queue.SpotDeadlines)
        {
            _orders.Review(job, now);
            _waits.Follow(plans, job, now);
        }
    }

    public void AfterPass(Moment now, Effects effects)
    {
        if (_state.Queue.SpotDeadlines.Count == 0) return;
        var plans = new SpotPlans(_state, now);
        foreach (var job in _state.Queue.SpotDeadlines)
        {
            _waits.Count(job, now);
            _rents.Follow(plans, job, now, effects);
            var mayMove = _returns.Follow(plans, job, now, effects);
            _orders.Send(job, now, effects);
            foreach (var stance in job.Spot!.Stances.Values)
            {
                if (stance.Until > now.At) _state.Agenda.PlanBy(stance.Until.Value);
                mayMove |= stance.Takes is not null;
            }

            if (mayMove || job.Spot.Meter?.Placed.Count > 0) _state.Agenda.PlanBy(now.At + s_lookEvery);
        }
    }

    public void TakeAnswer(RegionId from, Message sent, Reply reply, Moment now, Effects effects)
    {
        if (sent is AskMachines ask) _orders.TakeAnswer(from, ask, reply, now, effects);
        else if (reply is JobDescription job) _state.Quotes.Add(job);
    }

    /// <summary>The job is over, and the region is about to forget it.</summary>
    public void Close(JobId id, Moment now, Effects effects)
    {
        if (_state.Queue.Find(id) is not { Spot: { } spot } job) return;
        RentWatch.Close(job, now, effects);
        foreach (var order in spot.Orders.Values.ToList()) _orders.Drop(job, order);
        _orders.Send(job, now, effects);
    }
}
