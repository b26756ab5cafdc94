using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server.Costs;

namespace Lepton.Server.Pools;

/// <summary>Turns what a region says of its node pools into answers of the API.</summary>
internal static class PoolMap
{
    /// <summary>Lists the pools in the order of the region file, then the removed ones that have machines.</summary>
    public static ImmutableArray<PoolDetail> Of(RegionId region, PoolsDescription told)
    {
        var settings = told.Settings.OrEmpty().ToDictionary(pool => pool.Name);
        var states = told.Pools.OrEmpty().ToDictionary(pool => pool.Name);
        return
        [
            .. from name in told.Settings.OrEmpty().Select(pool => pool.Name).Union(states.Keys)
               let state = states.GetValueOrDefault(name) ?? new PoolState(name)
               where settings.ContainsKey(name) || state.Machines.Any(machine => machine.IsPaid)
               select Of(region, settings.GetValueOrDefault(name), state, told.At),
        ];
    }

    private static PoolDetail Of(RegionId region, PoolSettings? settings, PoolState state, DateTimeOffset now)
    {
        var month = new DateTimeOffset(now.UtcDateTime.Year, now.UtcDateTime.Month, 1, 0, 0, 0, TimeSpan.Zero);

        // A pool that has paid nothing in this month may still have the sums of an earlier one.
        if (state.Month < month) state = state with { SpentUsdMicros = 0, IdleUsdMicros = 0 };
        int Count(MachinePhase phase) => state.Machines.Count(machine => machine.Phase == phase);
        var pool = new PoolDetail
        {
            Name = state.Name,
            Region = region.Value,
            State = settings is null ? PoolDetail.Removed
                : state.Trouble is not null ? PoolDetail.ProviderFailing
                : state.PausedUntil > now ? PoolDetail.Paused
                : state.IsOutOfBudget ? PoolDetail.OutOfBudget
                : PoolDetail.Ready,
            Size = state.Machines.Count(machine => machine.IsPaid),
            Max = settings?.Max ?? 0,
            Phases = new PoolPhases
            {
                Wanted = Count(MachinePhase.Wanted),
                Launched = Count(MachinePhase.Launched),
                Joined = Count(MachinePhase.Joined),
                Draining = Count(MachinePhase.Draining),
                Ending = Count(MachinePhase.Ending),
            },
            Types = [.. (settings?.Types ?? []).Select(type => Of(type, state))],
            UsdPerHour = CostMap.Usd(state.Machines.Where(m => m.IsPaid && !m.IsPending).Sum(m => m.UsdMicrosPerHour)),
            SpentUsd = CostMap.Usd(state.SpentUsdMicros),
            IdleUsd = CostMap.Usd(state.IdleUsdMicros),
            Budget = Of(settings?.Budget, state.SpentUsdMicros, month.AddMonths(1)),
            IdleForSeconds = settings?.IdleFor.TotalSeconds,
            JoinWithinSeconds = settings?.JoinWithin.TotalSeconds,
            Avoided = [.. state.Avoided.Where(offer => offer.Until > now).Select(Of)],
            Failures = state.Failures,
            PausedUntil = state.PausedUntil > now ? state.PausedUntil : null,
            ProviderError = state.Trouble,
            ListedAt = state.ListedAt,
            Launches = state.Launches,
            FailedLaunches = state.FailedLaunches,
            Problems = [],
            Machines = [.. state.Machines.OrderBy(m => !m.IsPaid).ThenBy(m => m.WantedAt).Select(Of)],
        };
        return pool with { Problems = [.. PoolProblems.Of(pool, state.IsOutOfBudget)] };
    }

    private static PoolType Of(MachineType type, PoolState state)
    {
        var devices = type.Node.Devices.CountBy(device => device.Model).Select(same => $"{same.Value} {same.Key}");
        var learnt = state.Learnt.FirstOrDefault(known => known.Type == type.Name);
        return new PoolType
        {
            Name = type.Name,
            Capacity = WireMap.Of(type.Node.Capacity),
            Devices = NullIfEmpty(string.Join(", ", devices)),
            Zones = type.Zones.OrEmpty(),
            UsdPerHour = Usd(type.UsdMicrosPerHour),
            SpotUsdPerHour = Usd(type.SpotUsdMicrosPerHour),
            JoinSeconds = learnt is null ? null : Math.Round(learnt.JoinedAfter.TotalSeconds, 1),
        };
    }

    private static PoolBudgetDetail? Of(PoolBudget? budget, double spent, DateTimeOffset renewsAt) => budget switch
    {
        { MonthlyUsdMicros: { } monthly } => new PoolBudgetDetail
        {
            HourlyUsd = Usd(budget.HourlyUsdMicros),
            MonthlyUsd = Usd(monthly),
            LeftUsd = CostMap.Usd(Math.Max(0, monthly - spent)),
            OnExceed = budget.OnExceed.ToString().ToLowerInvariant(),
            RenewsAt = renewsAt,
        },
        { HourlyUsdMicros: { } hourly } => new PoolBudgetDetail { HourlyUsd = Usd(hourly) },
        _ => null,
    };

    private static PoolAvoidedOffer Of(AvoidedOffer avoided) => new()
    {
        Type = avoided.Offer.Type,
        Zone = avoided.Outcome == ProviderOutcome.NoCapacity ? NullIfEmpty(avoided.Offer.Zone) : null,
        Market = avoided.Offer.Market.ToString(),
        Outcome = avoided.Outcome.ToString(),
        Message = avoided.Why,
        Until = avoided.Until,
    };

    private static PoolMachineDetail Of(RentedMachine machine) => new()
    {
        Name = machine.Name,
        Type = machine.Offer.Type,
        Zone = NullIfEmpty(machine.Offer.Zone),
        Market = machine.Offer.Market.ToString(),
        Phase = machine.Phase.ToString(),
        Since = machine.Since,
        UsdPerHour = CostMap.Usd(machine.UsdMicrosPerHour),
        ProviderId = machine.Id,
        IdleSince = machine.Phase == MachinePhase.Joined ? machine.IdleSince : null,
        PendingReason = machine.IsOnItsWay ? machine.PendingReason : null,
        End = machine.End == MachineEnd.None ? null : machine.End.ToString(),
        EndMessage = machine.End switch
        {
            MachineEnd.None => null,
            MachineEnd.Idle => "was idle",
            MachineEnd.NeverJoined => "did not join in time",
            MachineEnd.Vanished => "ended by the provider",
            MachineEnd.GangIncomplete => "its gang was incomplete",
            MachineEnd.Unknown => "unknown to the pool",
            MachineEnd.Budget => "the budget is used up",
            MachineEnd.NotLaunched => "launch turned down",
            MachineEnd.Removed => "its node was removed",
            MachineEnd.Replaced => "the full pool needed another machine",
            MachineEnd.Unhealthy => "its node stayed unhealthy",
            MachineEnd.Evacuated => "its region is evacuated",
            MachineEnd.WallTime => "its wall time is over",
            MachineEnd.PendingTooLong => "was pending for too long",
            var other => other.ToString(),
        },
    };

    private static decimal? Usd(long? micros) => micros is { } known ? CostMap.Usd(known) : null;

    private static string? NullIfEmpty(string text) => text == "" ? null : text;

    /// <summary>Adds to the reason why a region is silent what its machines may still cost.</summary>
    public static string WithRent(string why, RegionSummary? last) => last is { RentedMachines: > 0 }
        ? $"{why.TrimEnd('.')}. Its pools last had {Counted.Of(last.RentedMachines, "machine")} for "
            + $"{TeamBudget.Usd(last.RentUsdMicrosPerHour)} an hour, which may still be billed. "
            + "If the region is lost, check its provider."
        : why;
}
