using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.World;

namespace Lepton.Benchmarks.Serving;

/// <summary>
/// A service and a backlog of batch work in three simulated regions, whose daily peaks lie 8 hours apart. Scaling,
/// placement and preemption are the product's machines. Requests are a fluid: what finds no room is refused at once.
/// </summary>
internal sealed class ServiceDay
{
    private const int Gpus = 16, PeakReplicas = 12, Target = 16, Limit = 2 * Target;
    private const double NightShare = 0.1, RequestSeconds = 10;
    private const string Batch = "batch";

    /// <summary>About once an hour a region's load grows by up to 150 % for two minutes.</summary>
    private const double BurstSeconds = 120, LargestBurst = 1.5;

    private static readonly ImmutableArray<RegionId> s_regions = [new("ap-south"), new("eu-west"), new("us-east")];
    private static readonly ServiceId s_service = new(TenantId.Default, "chat");
    private static readonly TimeSpan s_task = TimeSpan.FromMinutes(30), s_warmUp = TimeSpan.FromMinutes(20);

    private static readonly Demand s_oneGpu =
        new(new Capacity(4000, 16L << 30)) { Asks = [new DeviceAsk { Count = 1 }] };

    private readonly VirtualWorld _world;
    private readonly bool _scales;
    private readonly double[] _bursts = new double[s_regions.Length];
    private SeedStream _chance = SeedStream.For(1, "bursts");
    private long _second;

    /// <param name="scales">False: each region holds the replicas of its own peak, and serves only its callers.</param>
    public ServiceDay(bool scales, TimeSpan loading)
    {
        _scales = scales;
        GpuUse use = null!;
        _world = new VirtualWorld(
            1,
            FaultRates.None,
            Sabotage.None,
            world => [use = new GpuUse(world, Batch), new NoOverCommit(world)],
            Fleet.Plain(s_regions, Gpus))
        {
            Durations = (s_task, loading),
        };
        Use = use;
    }

    public GpuUse Use { get; }

    public double Requests { get; private set; }

    public double Refused { get; private set; }

    public double Forwarded { get; private set; }

    /// <summary>Requests count, and batch work comes, once the first replicas have had time to start.</summary>
    public void Run(TimeSpan length)
    {
        _world.Client.SubmitNoMore();
        _world.Start();
        Pass(TimeSpan.FromSeconds(30), counts: false);
        Tell(s_service.In(s_regions[0]), new DefineService(Definition(), default));
        Pass(s_warmUp, counts: false);
        foreach (var region in s_regions)
        {
            TaskTemplate template = new() { Group = Batch, Command = [Batch], Demand = s_oneGpu, Regions = [region] };
            var job = new JobId(region, Batch);
            Tell(Address.Of(job), new SubmitJob(job, Spec("job", template, Gpus * (int)(length / s_task + 1)), Batch));
        }

        Pass(length, counts: true);
        _world.End();
        if (_world.Violations is [var first, ..]) throw new InvalidOperationException(first.Message);
    }

    private void Pass(TimeSpan length, bool counts)
    {
        for (var left = length.TotalSeconds; left > 0; left--)
        {
            _second++;
            while (_world.Queue.Now < _second * TimeSpan.TicksPerSecond) _world.Queue.RunNext();
            Serve(counts);
        }
    }

    private void Serve(bool counts)
    {
        var open = s_regions.Select((_, region) => OpenRequests(region)).ToArray();
        var room = s_regions.Select((region, i) => (Use.ReadyIn(region) * Limit) - open[i]).ToArray();
        var (lacking, free) = (-room.Where(places => places < 0).Sum(), room.Where(places => places > 0).Sum());
        var forwarded = _scales ? Math.Min(lacking, free) : 0;
        foreach (var (region, demand) in s_regions.Zip(open))
        {
            var load = new ReportLoad("door", _second, demand);
            _world.SiloOf(region).Send(Address.Of(region), s_service.In(region), load, _ => { });
        }

        if (!counts) return;
        Requests += open.Sum() / RequestSeconds;
        Forwarded += forwarded / RequestSeconds;
        Refused += (lacking - forwarded) / RequestSeconds;
    }

    private double OpenRequests(int region)
    {
        if (_second % BurstSeconds == 0)
        {
            _bursts[region] = _chance.Chance(BurstSeconds / 3600) ? LargestBurst * _chance.NextDouble() : 0;
        }

        var daylight = (1 + Math.Cos(Math.Tau * ((_second / 86_400.0) - (region / 3.0)))) / 2;
        return PeakReplicas * Target * (NightShare + ((1 - NightShare) * daylight)) * (1 + _bursts[region]);
    }

    private ServiceDefinition Definition()
    {
        var template = new TaskTemplate
        {
            Group = s_service.Name,
            Command = [ServiceUsers.Good],
            Demand = s_oneGpu,
            Preemptible = false,
            Retry = RetryPolicy.Default with { Max = 0, On = [] },
            Replica = new ReplicaSpec(s_service.Name, null, s_warmUp),
        };
        var first = new ServiceDefinition { Service = s_service, IsRemoved = true }
            .Next(s_regions[0], "people", _world.Client.Clock.At(_world.Queue.Now));
        return first.WithRevision(Spec("Service", template, 1) with { Priority = 80 }) with
        {
            Regions = s_regions,
            Rules = new() { Min = _scales ? 1 : PeakReplicas, Max = PeakReplicas, Target = Target, Limit = Limit },
        };
    }

    private static JobSpec Spec(string kind, TaskTemplate template, int count) => new()
    {
        Kind = kind,
        Name = template.Group,
        Groups = [new TaskGroup(template.Group, 0, count, template, [], [], [])],
    };

    private void Tell(Address to, Message message) => _world.Client.Ask(to.Region, message, to, reply =>
    {
        if (reply is not (Ack or JobAccepted)) throw new InvalidOperationException($"{to} has answered {reply}.");
    });
}
