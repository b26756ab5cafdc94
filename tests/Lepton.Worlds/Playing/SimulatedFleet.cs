using System.Security.Cryptography;
using Lepton.Client;
using Lepton.Model;
using Lepton.Server;
using Lepton.Simulation;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.World;

namespace Lepton.Worlds.Playing;

/// <summary>The regions and nodes of a world in the simulator, with a gateway in each silo.</summary>
internal sealed class SimulatedFleet
{
    private const int MostStepsPerSecond = 100_000;

    private readonly Dictionary<RegionId, SimulatedGateway> _gateways = [];
    private Finding? _finding;

    public SimulatedFleet(World world, Sabotage? sabotage, int traceLines)
    {
        var files = world.Regions.Select(one => RegionFiles.Parse(one.Value, one.Key, world.Regions.Keys)).ToList();
        var fleet = Fleet.Of([.. files.Select(file => file.ToSettings())], world.Nodes.Select(NodeSpecs.Of));
        var rates = world.Faults ? RatesOf(world) : FaultRates.None;
        var seconds = world.TaskSeconds;
        sabotage ??= Sabotage.None;
        Simulation = new((ulong)world.Seed, fleet.Buddies?.Thinned(rates) ?? rates, sabotage, Simulator.Checkers, fleet)
        {
            Durations = seconds is null ? null : (TimeSpan.FromSeconds(seconds.Value), TimeSpan.FromSeconds(1)),
            ReportsProgress = true,
            ReportsReads = true,
            HasTransfers = world.Seed % 2 == 0,
            TraceLines = traceLines,
        };
        foreach (var node in world.Nodes.Where(node => node.Foreign is not null))
        {
            var host = Simulation.Hosts.First(one => one.Node == new NodeId(new(node.Region), node.Name));
            host.Devices.Others = device => NodeSpecs.Others(node, device, Seconds);
        }

        Simulation.Cloud!.IsCalm = !world.Faults;
        Settings = new(Simulation, files, world);
        foreach (var (silo, file) in Simulation.Silos.Zip(Settings.Files))
        {
            var gateway = new SimulatedGateway(Simulation, silo, file, region => _gateways[region]);
            _gateways[silo.Region] = gateway;
            silo.ScheduledSubmitter = (order, reply) =>
                _ = Begin(async () => reply(await gateway.Server.SubmitScheduled(order)));
        }
    }

    public VirtualWorld Simulation { get; }

    public SimulatedSettings Settings { get; }

    public Finding? Finding => _finding ??= Simulation.Violations is [var first, ..] ? Of(first) : null;

    public double Seconds => (double)Simulation.Queue.Now / TimeSpan.TicksPerSecond;

    /// <summary>The jobs that have not ended, also those of services, schedules and copies.</summary>
    public IEnumerable<JobRow> LiveJobs => Simulation.Silos
        .SelectMany(silo => silo.Disk.Scan("job/")).Select(record => record.Value.Row).OfType<JobRow>()
        .Where(row => !row.Job.IsBuddy())
        .Concat(Simulation.Client.Jobs.Where(job => job.Id.IsBuddy()).Select(job => Simulation.Client.RowOf(job.Id)!))
        .Where(row => row is { EndedAt: null, Spec.TaskCount: > 0 });

    public void Start()
    {
        Simulation.Client.SubmitNoMore();
        Settings.Start();
        foreach (var silo in Simulation.Silos)
        {
            using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
            var reader = SecretSeal.ReaderOf(silo.Region, key, SkewedClock.Start) with { Id = silo.Name };
            Simulation.Client.Ask(silo.Region, new ShareSecrets([], [reader]), Address.Vault(silo.Region), _ => { });
        }
    }

    /// <summary>Every user may also do what an operator does.</summary>
    public ClusterLepton As(string region, string? team = null, string? user = null) =>
        _gateways[new(region)].Server.For(new Caller(new(team ?? "default"), user ?? "ann", [Caller.Operator]));

    public void Report(Finding finding) => _finding ??= Finding ?? finding;

    /// <summary>Starts calls of a gateway. Whatever they throw is a finding.</summary>
    public async Task Begin(Func<Task> calls)
    {
        try
        {
            await calls();
        }
        catch (Exception error)
        {
            Report(Finding.Of(error));
        }
    }

    /// <summary>Runs until a condition holds, which is asked once in each virtual second.</summary>
    /// <returns>False if the time is over first, or if something is found.</returns>
    public bool RunUntil(Func<bool> isReached, double seconds)
    {
        var queue = Simulation.Queue;
        for (var end = Seconds + seconds; Finding is null && !isReached();)
        {
            if (Seconds >= end) return false;
            var (next, most) = (queue.Now + TimeSpan.TicksPerSecond, queue.Steps + MostStepsPerSecond);
            while (queue.Now < next && Finding is null && queue.RunNext())
            {
                if (queue.Steps > most) Simulation.Violate("time passes", "A second takes too many steps.");
            }
        }

        return Finding is null;
    }

    /// <summary>The simulator's own changes of the fleet need the operator of the hand-drawn worlds.</summary>
    private static FaultRates RatesOf(World world) =>
        FaultRates.Draw((ulong)world.Seed) with { FleetChangeEvery = null, StoreGoesBack = world.Restores };

    private static Finding Of(Violation broken) => new(
        broken.Rule == Rules.NeverThrows ? FindingKind.Exception : FindingKind.RuleBroken,
        $"{broken.Rule}: {Finding.Gist(broken.Message)}",
        broken.Message) { Trace = broken.Trace };
}
