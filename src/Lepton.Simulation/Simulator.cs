using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Traces;
using Lepton.Simulation.World;

namespace Lepton.Simulation;

/// <summary>One run of one seed: faults for a number of steps, then quiet until all is over, then the last questions.</summary>
internal sealed class Simulator
{
    private static readonly long Second = TimeSpan.TicksPerSecond;

    /// <summary>Time the last questions have.</summary>
    private static readonly long LastWords = 8 * Second;

    private readonly int _seed;
    private readonly SimulationOptions _options;
    private readonly Features _features;
    private readonly VirtualWorld _world;
    private readonly ScheduleUsers? _schedules;

    public Simulator(int seed, SimulationOptions options)
    {
        _seed = seed;
        _options = options;
        _features = new Features(seed, options);
        var fleet = Fleet.Draw((ulong)seed, _features.Buddies);
        if (_features.Budgets) fleet.Budgets = new((ulong)seed);
        if (_features.Pools) fleet.Pools = new((ulong)seed, fleet.Regions);
        if (_features.Maps) fleet.Maps = new((ulong)seed);
        if (_features.Roles) fleet.Roles = new((ulong)seed);
        if (_features.FleetQuotas) fleet.UseFleetQuotas();
        fleet.HasSetups = _features.Setups;
        fleet.HasHangs = _features.Sickness;
        if (_features.ShortestFirst) fleet.Use(new OrderPlan((ulong)seed, fleet));
        var drawn = FaultRates.Draw((ulong)seed);
        var rates = options.Rates ?? fleet.Buddies?.Thinned(drawn) ?? drawn;
        _world = new VirtualWorld((ulong)seed, rates, options.Plant?.Invoke() ?? Sabotage.None, Checkers, fleet)
        {
            ReportsProgress = _features.ShortestFirst,
            MembersQuit = _features.MembersQuit,
            HasTransfers = _features.Transfers,
            TraceLines = options.TraceLines,
        };
        _schedules = _features.Schedules ? new ScheduleUsers(_world) : null;
    }

    public VirtualWorld World => _world;

    public SeedResult Run()
    {
        _world.Start();
        var services = _features.Services ? _world.UseServices() : null;
        services?.Start();
        var evacuations = _features.Evacuations ? new Evacuations(_world) : null;
        evacuations?.Start();
        var fullDisks = _features.FullDisks ? new FullDisks(_world) : null;
        fullDisks?.Start();
        var sickNodes = _features.Sickness ? new SickNodes(_world) : null;
        sickNodes?.Start();
        _schedules?.Start();
        var steps = _options.StepsAtLeast * (_world.Buddies is null ? 1 : 4);
        while (_world.Queue.Steps < steps && Clean && _world.Queue.RunNext())
        {
        }

        _world.Faults.Calm();
        evacuations?.Calm();
        fullDisks?.Calm();
        sickNodes?.Calm();
        _schedules?.Quiet();
        _world.Client.SubmitNoMore();
        if (_world.Budgets is { } budgets) LiftBudgets(budgets);
        if (_world.Pools is { } pools) LiftBudgets(pools);
        services?.Quiet();
        if (_world.Faults.Regions.Lost is not null) OutliveRegion(services);
        if (_schedules is not null) EndSchedules(_schedules);
        if (services is not null)
        {
            Settle(services, services.Calm);
            var overflow = new ServiceOverflow(_world, services);
            if (Clean) overflow.Begin();
            AwaitServices(overflow.Shortage, ServiceOverflow.Bound, Rules.ServicesOverflow);
            Settle(services, services.RemoveAll);
        }

        var ending = new Ending(_world);
        Await(ending);
        if (Clean && _world.Buddies is not null) AwaitHomes(_world.Buddies);
        if (Clean) AskLastQuestions(ending);
        if (Clean && _world.Cloud is { } cloud) AwaitNoMachines(cloud);
        if (Clean) AwaitLeader();
        if (Clean && _world.Budgets is not null) RunFor(3 * BudgetPlan.ChargeEvery.Ticks);
        if (Clean) _world.End();
        return Result();
    }

    private bool Clean => _world.Violations.Count == 0;

    public static ImmutableArray<IChecker> Checkers(IWorldView world) =>
    [
        new NothingLost(world),
        new NoOverCommit(world),
        new ForeignMemoryStays(world),
        new GangsWhole(world),
        new OneResult(world),
        new OneCopy(world),
        new MapResults(world),
        new OneJobPerDueTime(world),
        new HardRules(world),
        new CheckpointsKeepResidency(world),
        new AbleAgents(world),
        new LeasesHold(world),
        new StaleOrders(world),
        new EveryWaitHasReason(world),
        new HealthyDevices(world),
        new RepairsLeaveEnough(world),
        new OneLeader(world),
        new OneVote(world),
        new VoterLists(world),
        new StalePlans(world),
        new NewestCheckpoint(world),
        new WholeCheckpoints(world),
        new StaysPut(world),
        new CopiesKeepResidency(world),
        new NothingForHeldWork(world),
        new ElasticSizes(world),
        new ServicesServe(world),
        new EvacuationsHold(world),
        new FullDisksHold(world),
        new NoStarvation(world),
        new FairBlame(world),
        new UsageAddsUp(world),
        new OnlyRunsAreCharged(world),
        new BudgetsHold(world),
        new TeamBudgetsBound(world),
        new MachinesAccounted(world),
        new PoolBudgetsHold(world),
    ];

    private void RunFor(long ticks)
    {
        var until = _world.Queue.Now + ticks;
        while (_world.Queue.Now < until && Clean && _world.Queue.RunNext())
        {
        }
    }

    private void Await(Ending ending)
    {
        var bound = _world.Queue.Now + _options.QuietBound.Ticks;
        while (Clean && !ending.IsReached())
        {
            if (_world.Queue.Now >= bound)
            {
                TellStuck(ending);
                break;
            }

            if (_world.Buddies is not null) _world.Faults.Regions.EndEvacuations();
            RunFor(Second);
        }
    }

    /// <summary>The budgets hold for a while without faults. Then they are raised, so that all work can end.</summary>
    private void LiftBudgets(BudgetPlan budgets)
    {
        RunFor(20 * Second);
        budgets.IsLifted = true;
        foreach (var silo in _world.Silos)
        {
            silo.File = silo.File with { Budgets = [] };
            silo.Follow();
        }
    }

    private void LiftBudgets(PoolPlan pools)
    {
        RunFor(20 * Second);
        pools.IsLifted = true;
        foreach (var silo in _world.Silos)
        {
            silo.File = silo.File with { Pools = pools.In(silo.Region) };
            silo.Follow();
        }
    }

    /// <summary>When the work is over, no machine runs, and none has left a node's row.</summary>
    private void AwaitNoMachines(VirtualCloud cloud)
    {
        var bound = _world.Queue.Now + _options.QuietBound.Ticks;
        bool HasRow(NodeId node) => _world.Read(node.Region, NodeRow.KeyOf(node)) is not null;
        while (Clean && cloud.Running.Concat(cloud.Ever.Where(HasRow)).ToList() is [var left, ..])
        {
            if (_world.Queue.Now >= bound)
            {
                var text = $"Long after all work, {left} {(cloud.Running.Contains(left) ? "runs" : "has a row")}.";
                _world.Violate(Rules.NoMachineLeaks, text, left.Name);
            }

            RunFor(Second);
        }
    }

    /// <summary>The buddy jobs end without the lost region. Then it is built anew.</summary>
    private void OutliveRegion(ServiceUsers? services)
    {
        // Of three seats, one that has never heard both others may not vote. So nobody may lead.
        var lost = _world.Faults.Regions.Lost!;
        var isDecided = _world.Buddies!.Buddies.Keys.Select(_world.Holders.Of)
            .All(h => h!.Holder != lost.Region && h.Buddy != lost.Region
                && (h.Holder == h.Home || h.Home == lost.Region));
        var promised = _world.Queue.Now + (lost.Settings.OutageLease + lost.Settings.DelegationLease).Ticks;
        var mayVote = _world.Silos.All(silo =>
            silo == lost || silo.Disk.Read(SeatRow.KeyOf(silo.Region))?.Value.Row is SeatRow { IsConfirmed: true });
        if (isDecided || mayVote || _world.Silos.Length > RegionSettings.VotersForBuddies) AwaitBuddyJobs(services);

        // A new store knows nothing of long leases, which the manual names as a limit.
        RunFor(promised - _world.Queue.Now);
        _world.Faults.Regions.Rebuild();
    }

    /// <summary>A replica never ends, and may hold the only node that fits a job. Then the services must go.</summary>
    private void AwaitBuddyJobs(ServiceUsers? services)
    {
        AwaitDueTimes(row => row.Id.IsBuddy());
        var (ending, bound) = (new Ending(_world, true), _world.Queue.Now + _options.QuietBound.Ticks);
        while (services is not null && Clean && !ending.IsReached() && _world.Queue.Now < bound)
        {
            _world.Faults.Regions.EndEvacuations();
            RunFor(Second);
        }

        if (!ending.IsReached()) services?.RemoveAll();
        Await(ending);
    }

    private void EndSchedules(ScheduleUsers schedules)
    {
        AwaitDueTimes(_ => true);
        schedules.RemoveAll();
        AwaitSchedules(_ => true, "is not removed");
    }

    /// <summary>A schedule continues by itself wherever it is held, unless it waits for the end of a job.</summary>
    private void AwaitDueTimes(Func<ScheduleRow, bool> counts)
    {
        var now = SkewedClock.Start.AddTicks(_world.Queue.Now);
        bool Waits(ScheduleRow row) => row.Rule.Overlap is OverlapPolicy.Wait or OverlapPolicy.Replace
            && row.OpenJobs.Any(job => _world.Client.RowOf(job) is { EndedAt: null });
        AwaitSchedules(
            row => counts(row) && row.Phase == SchedulePhase.Active && row.DecidedUntil < now && !Waits(row),
            "decides no due time");
    }

    private void AwaitSchedules(Func<ScheduleRow, bool> isOpen, string what)
    {
        var bound = _world.Queue.Now + _options.QuietBound.Ticks;
        while (Clean && _schedules?.Live.FirstOrDefault(isOpen) is { Id: var id })
        {
            if (_world.Queue.Now >= bound)
            {
                _world.Violate(Rules.OneJobPerDueTime, $"Long after the last fault, schedule {id} {what}.", $"{id}");
            }

            if (_world.Buddies is not null) _world.Faults.Regions.EndEvacuations();
            RunFor(Second);
        }
    }

    private void AwaitHomes(BuddyPlan plan)
    {
        var bound = _world.Queue.Now + _options.QuietBound.Ticks;
        foreach (var home in plan.Buddies.Keys)
        {
            while (Clean && !(_world.Holders.IsMirrored(home) && _world.Holders.Of(home)!.Holder == home))
            {
                if (_world.Queue.Now >= bound)
                {
                    var text = $"Long after the last fault the holding of {home} is {_world.Holders.Of(home)}.";
                    _world.Violate(Rules.HomesReturn, text, "Mirror");
                }

                _world.Faults.Regions.EndEvacuations();
                RunFor(Second);
            }
        }
    }

    private void Settle(ServiceUsers services, Action change)
    {
        change();
        // A pause after failed replicas lasts up to five minutes.
        var longest = _options.QuietBound + TimeSpan.FromMinutes(5);
        AwaitServices(new ServiceSettling(_world, services).Unsettled, longest, Rules.ServicesSettle);
    }

    private void AwaitServices(Func<string?> whyNot, TimeSpan longest, string rule)
    {
        var bound = _world.Queue.Now + longest.Ticks;
        while (Clean && whyNot() is { } why)
        {
            if (_world.Queue.Now >= bound)
            {
                _world.Violate(rule, $"Long after the last fault, {why}.", "chat");
            }

            if (_world.Buddies is not null) _world.Faults.Regions.EndEvacuations();
            RunFor(Second);
        }
    }

    private void TellStuck(Ending ending)
    {
        var tasks = ending.StuckTasks().Take(3).ToList();
        _world.Client.ForgetExplanations();
        foreach (var task in tasks) _world.Client.Explain(task);
        var guests = new List<string>();
        foreach (var (task, region) in ending.StuckGuests().Take(3).ToList()) _world.Client.ExplainGuest(task, region, guests.Add);
        RunFor(LastWords);
        if (ending.IsReached()) return;
        var stuck = ending.Stuck().Take(8).ToList();
        var why = tasks.Select(task => _world.Client.Explained.TryGetValue(task, out var said)
            ? $"{task} is {said.Phase}, {said.Reason?.ToString() ?? "no reason"}: {said.Evidence}"
            : $"{task}: its region does not say").Concat(guests);
        _world.Violate(
            Rules.EverythingEnds,
            $"{_options.QuietBound.TotalSeconds:0} s after the last fault this has not ended: {string.Join("; ", stuck.Select(s => s.Text))}. Explained: {string.Join("; ", why)}",
            [.. stuck.Select(s => s.Entity).Take(3)]);
    }

    /// <summary>Whatever waits for ever, because nobody can meet its demand, must say why, now.</summary>
    private void AskLastQuestions(Ending ending)
    {
        var waiting = ending.Waiting().ToList();
        _world.Client.ForgetExplanations();
        for (var round = 0; round < 3; round++)
        {
            foreach (var task in waiting.Where(task => !_world.Client.Explained.ContainsKey(task))) _world.Client.Explain(task);
            RunFor(LastWords);
        }

        foreach (var task in waiting)
        {
            if (!_world.Client.Explained.TryGetValue(task, out var said))
                _world.Violate(Rules.EveryWaitHasReason, $"{task} waits and its region does not say why.", task.ToString());
            else if (said is { Reason: null, Phase: TaskPhase.Pending })     // it may start, or miss its deadline, meanwhile
                _world.Violate(Rules.EveryWaitHasReason, $"{task} waits as {said.Phase} and no reason is given: '{said.Evidence}'.", task.ToString());
        }
    }

    /// <summary>Whatever became of the fleet: in the end somebody coordinates it.</summary>
    private void AwaitLeader()
    {
        var bound = _world.Queue.Now + _options.QuietBound.Ticks;
        while (Clean && !_world.Operator.HasLeader)
        {
            if (_world.Queue.Now >= bound)
            {
                _world.Violate(
                    Rules.SomebodyLeads, $"{_options.QuietBound.TotalSeconds:0} s after everything else had ended nobody coordinates.", "seat/", "fleet", "witness");
                return;
            }

            RunFor(Second);
        }
    }

    private SeedResult Result() => new()
    {
        Seed = _seed,
        Arguments = _features.Arguments,
        Steps = _world.Queue.Steps,
        VirtualTime = TimeSpan.FromTicks(_world.Queue.Now),
        TraceHash = _world.Trace.Hash,
        Regions = _world.Silos.Length,
        Nodes = _world.OwnHosts.Length,
        Jobs = _world.Client.Jobs.Count(job => job.Acknowledged),
        Tasks = _world.Client.Jobs.Where(job => job.Acknowledged).Sum(job => job.Spec.TaskCount),
        Attempts = _world.ProcessesStarted,
        Faults = [.. _world.FaultCounts],
        Violations = [.. _world.Violations],
    };
}
