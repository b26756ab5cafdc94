using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;

namespace Lepton.Simulation.World;

/// <summary>The people who create and change services, and the proxies that report their load.</summary>
internal sealed class ServiceUsers(VirtualWorld world, Fleet fleet)
{
    /// <summary>The commands of revisions: one that serves, one that exits, and one that never gets ready.</summary>
    public const string Good = "serve", Crashes = "crash", Hangs = "hang";

    public static readonly Capacity ReplicaSize = new(1000, 1L << 28);

    private const long Second = TimeSpan.TicksPerSecond;

    private readonly Dictionary<(ServiceId, RegionId), double> _demand = [];
    private SeedStream _chance = SeedStream.For(world.Seed, "services");
    private SeedStream _health = SeedStream.For(world.Seed, "service health");
    private bool _isCalm;
    private int _underWay;
    private long _sequence;

    public ImmutableArray<ServiceId> Services { get; } =
        [new(TenantId.Default, "chat"), .. world.Seed % 3 == 0 ? [new(TenantId.Default, "score")] : (ServiceId[])[]];

    /// <summary>Every change that was begun has been acknowledged.</summary>
    public bool IsAtRest => _underWay == 0;

    public void Start()
    {
        foreach (var service in Services) ChangeNowAndThen(service);
        ReportLoads();
    }

    /// <summary>Ends the random changes and all load.</summary>
    public void Quiet()
    {
        _isCalm = true;
        _demand.Clear();
    }

    /// <summary>Gives every service a good revision.</summary>
    public void Calm()
    {
        foreach (var service in Services) Change(service, next => Ordinary(Updated(next, Good)), isLast: true);
    }

    /// <summary>Lets a service scale from zero, and calls its first region with a constant demand.</summary>
    /// <param name="max">The most replicas of a region. Each takes one request.</param>
    public void Overload(ServiceId service, RegionId region, int max, int demand)
    {
        _demand[(service, region)] = demand;
        Change(service, next => next with { Rules = Scaling(next.Rules) }, isLast: true);

        ServiceRules Scaling(ServiceRules rules) =>
            rules with { Min = 0, Max = max, FleetMax = null, Target = 1, Limit = 1 };
    }

    public void RemoveAll()
    {
        _demand.Clear();
        foreach (var service in Services) Change(service, next => next.Removed(), isLast: true);
    }

    private void ChangeNowAndThen(ServiceId service)
    {
        if (_isCalm) return;
        var kind = _chance.Next(10);
        Change(service, next => kind switch
        {
            _ when next.IsRemoved => Updated(next, Good),
            < 3 => MaybeCanary(Updated(next, Good), next),
            < 6 => MaybeCanary(Updated(next, kind == 5 ? Hangs : Crashes), next),
            < 8 => next.Promoted() with { Rules = DrawRules(), IsStopped = _health.Chance(0.2) },
            8 => next.BackTo(next.Revisions[_chance.Next(next.Revisions.Length)]),
            _ => next.Removed(),
        });
        world.After(world.Client, (4 + _chance.Next(14)) * Second, () => ChangeNowAndThen(service));
    }

    /// <param name="isLast">It is repeated until it is taken, and comes after the changes that are under way.</param>
    private void Change(ServiceId service, Func<ServiceDefinition, ServiceDefinition> change, bool isLast = false)
    {
        _underWay++;
        world.After(world.Client, isLast ? 10 * Second : 1, Try);

        void Try()
        {
            var region = fleet.Regions[_chance.Next(fleet.Regions.Length)];
            world.Client.Ask(region, new DescribeService(), service.In(region), reply =>
            {
                var known = (reply as ServiceDescription)?.Definition;
                var isUsable = known?.Allows(region) ?? reply is Refused { Code: RefusalCode.NotFound };
                known ??= new ServiceDefinition { Service = service, IsRemoved = true };
                var now = world.Client.Clock.At(world.Queue.Now);
                var next = isUsable && (isLast || !_isCalm) ? change(known.Next(region, "people", now)) : null;
                if (next?.Allows(region) == true) Define(next, known.Version, region);
                else End(isTaken: false);
            });
        }

        void Define(ServiceDefinition next, ServiceVersion basedOn, RegionId region) =>
            world.Client.Ask(region, new DefineService(next, basedOn), service.In(region), reply =>
            {
                if (reply is Ack) world.Emit(new ServiceDefined(next, region));
                End(reply is Ack);
            });

        void End(bool isTaken)
        {
            if (isLast && !isTaken) world.After(world.Client, Second / 2, Try);
            else _underWay--;
        }
    }

    private ServiceDefinition Updated(ServiceDefinition next, string command)
    {
        if (!next.IsRemoved && !_chance.Chance(0.2)) return next.WithRevision(Spec(next, command, next.Residency));
        var regions = fleet.Regions.OrderBy(_ => _chance.Next(100)).Take(1 + _chance.Next(3)).ToImmutableArray();
        var residency = _chance.Chance(0.3) ? new Residency(["drawn"], [.. regions.Order()]) : null;
        return next.WithRevision(Spec(next, command, residency)) with { Regions = regions, Rules = DrawRules() };
    }

    private static ServiceDefinition Ordinary(ServiceDefinition next) => next.Promoted() with { IsStopped = false };

    private ServiceDefinition MaybeCanary(ServiceDefinition next, ServiceDefinition before)
    {
        var stable = next.Find(before.HasCanary ? before.Stable : before.Current);
        if (stable is null || !_health.Chance(0.3)) return Ordinary(next);
        var canary = new CanaryRules(_health.Next(100), TimeSpan.FromSeconds(_health.Next(8)), MinRequests: 0);
        return next with { Stable = stable.Id, Rules = next.Rules with { Canary = canary } };
    }

    /// <summary>Now and then a proxy reports a replica that fails all its requests.</summary>
    private ImmutableArray<ReplicaOutcomes> DrawOutcomes(ServiceRow row) => _isCalm ? [] :
    [
        .. from replica in row.Replicas
           where replica.IsReady
           let isSick = _health.Chance(0.02)
           select new ReplicaOutcomes(replica.Job, replica.Revision, new(10, isSick ? 10 : 0), isSick ? 2 : 0),
    ];

    private ServiceRules DrawRules()
    {
        var min = _chance.Next(3);
        return new ServiceRules
        {
            Min = min,
            Max = Math.Max(1, min + _chance.Next(4)),
            FleetMax = world.Seed % 5 == 0 ? (3 * min) + 2 : null,
            Target = 4,
            Limit = 4,
            ScaleDownAfter = TimeSpan.FromSeconds(5),
            Drain = TimeSpan.FromSeconds(2),
            Unavailable = _chance.Next(3),
            Steady = TimeSpan.FromSeconds(_chance.Next(3)),
        };
    }

    private JobSpec Spec(ServiceDefinition next, string command, Residency? residency)
    {
        var (name, members) = (next.Service.Name, _chance.Chance(0.2) ? 2 : 1);
        var template = new TaskTemplate
        {
            Group = name,
            Command = [command],
            Demand = new Demand(ReplicaSize),
            GangSize = members > 1 ? members : 0,
            Grace = TimeSpan.FromSeconds(1),
            Preemptible = false,
            Residency = residency,
            Retry = RetryPolicy.Default with { Max = 0, On = [] },
            Disconnect = new DisconnectPolicy(DisconnectAction.Run, TimeSpan.FromSeconds(60)),
            Replica = new ReplicaSpec(name, null, TimeSpan.FromSeconds(3)),
        };
        return new JobSpec
        {
            Kind = "Service",
            Name = name,
            Priority = 80,
            Residency = residency,
            Groups = [new TaskGroup(name, 0, members, template, [], [], [])],
        };
    }

    private void ReportLoads()
    {
        world.Queue.After(Second, ReportLoads);
        foreach (var silo in world.Silos.Where(silo => silo.Up))
        {
            foreach (var service in Services)
            {
                if (silo.Disk.Read(ServiceRow.KeyOf(service))?.Value.Row is not ServiceRow row) continue;
                if (!_isCalm && _chance.Chance(0.1))
                {
                    _demand[(service, silo.Region)] = Math.Max(0, _chance.Next(24) - 8);
                }
                var load = new ReportLoad("door", ++_sequence, _demand.GetValueOrDefault((service, silo.Region)))
                {
                    Outcomes = DrawOutcomes(row),
                };
                world.After(silo, 1, () => silo.Send(Address.Of(silo.Region), service.In(silo.Region), load, _ => { }));
            }
        }
    }
}
