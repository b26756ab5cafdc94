using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>Acts on budgets that are used up: a team's in the region where it works, a job's in its owner.</summary>
/// <remarks>Cost: O(flights) for each heartbeat's time, while a job with a budget runs or a team is held.</remarks>
internal sealed class BudgetWatch(RegionBooks books, OrderDesk orders)
{
    public DateTimeOffset? Next { get; private set; }

    public Reply Take(UsageTotals totals, Moment now, Effects effects)
    {
        books.Usage.Hear(totals);
        Follow(now, effects);
        var moving = books.Usage.Budgets.RemoveAll(state => !state.Budget.FollowsUse);
        return moving.IsEmpty ? Ack.Done : new BudgetShares(books.FleetShares.WithSpending(moving));
    }

    /// <summary>Applies the totals and the settings as they are now.</summary>
    public void Follow(Moment now, Effects effects)
    {
        if (!books.Usage.Apply(books.Settings, books.FleetShares.Budgets(), now.At)) return;
        Next = now.At;
        books.Agenda.PlanSoon(now, effects);
    }

    /// <summary>A pass may have started work that has a budget.</summary>
    public void Expect(Moment now)
    {
        var soon = now.At + books.Settings.HeartbeatEvery;
        if (books.Queue.Budgeted.Count > 0 && !(Next <= soon)) Next = soon;
    }

    public void Look(Moment now, Effects effects)
    {
        Follow(now, effects);
        var needsLook = false;
        foreach (var job in books.Queue.Budgeted) job.Spending!.Running = 0;
        var flights = new List<Flight>();
        foreach (var flight in books.Flights.Values)
        {
            if (books.Queue.Find(flight.Task.Job)?.Spending is { } spending)
            {
                var held = now.At - (flight.ChargedFrom ?? now.At);
                spending.Running += flight.UsdMicrosPerHour * Math.Max(0, held.TotalHours);
            }
            else if (!books.Admission.Holds(flight.Tenant))
            {
                continue;
            }

            flights.Add(flight);
        }

        foreach (var job in books.Queue.Budgeted) Judge(job, now, effects);
        foreach (var flight in flights.OrderBy(flight => flight.Task))
        {
            needsLook |= flight.Region == books.Self || books.Queue.Find(flight.Task.Job)?.Spending is not null;
            if (!flight.IsPutOff && !flight.Broken && WhyStop(flight) is { } why)
            {
                orders.Stop(new StopProposal(flight.Task, why) { IsForced = true }, effects);
            }
        }

        Next = needsLook ? now.At + books.Settings.HeartbeatEvery : books.Usage.HeldTeams.FirstOrDefault()?.RenewsAt;
    }

    private string? WhyStop(Flight flight)
    {
        if (books.Queue.Find(flight.Task.Job)?.Spending is { Holds: true, Budget.OnExceed: BudgetAction.Hold } own)
        {
            return $"the job's budget of {TeamBudget.Usd(own.Budget.UsdMicros)} is used up";
        }

        return flight.Region == books.Self && books.Admission.Holds(flight.Tenant)
            ? $"the budget of team {flight.Tenant} in {books.Self} is used up"
            : null;
    }

    private static void Judge(QueuedJob job, Moment now, Effects effects)
    {
        var spending = job.Spending!;
        if (spending.IsUsedUp || spending.UsdMicros < spending.Budget.UsdMicros) return;
        spending.IsUsedUp = true;
        var words = $"budget of {TeamBudget.Usd(spending.Budget.UsdMicros)}";
        if (spending.Budget.OnExceed == BudgetAction.Stop)
        {
            var cancel = new CancelJob(job.Job, $"The job's {words} is used up.", false);
            effects.Send(Address.Of(job.Job), cancel, SendMode.UntilAnswered);
        }

        var then = spending.Budget.OnExceed switch
        {
            BudgetAction.Stop => "is cancelled",
            BudgetAction.Warn => "continues",
            _ => "is held",
        };
        var salt = job.Job.Key.Aggregate((uint)now.Seed, (hash, letter) => (hash * 31) + letter);
        effects.Tell(new EventRow
        {
            Id = salt.ToString("x8", CultureInfo.InvariantCulture),
            At = now.At,
            Kind = "BudgetExhausted",
            Level = EventLevel.Warning,
            Text = $"Job {job.Job} has used up its {words}, and {then}.",
            Tenant = job.Spec.Tenant.Value,
            Job = job.Job,
        });
    }
}
