using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Sharing;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>Regions of one node each, in virtual time. Times are seconds, and jobs have numbers.</summary>
internal sealed class Regions(params (int Gpus, string Model)[] nodes)
{
    private readonly List<RecordedJob> _jobs = [];

    public Func<RegionSettings, RegionSettings> Settings { get; init; } = settings => settings;

    public ImmutableArray<QueueSettings> Queues { get; init; } = [];

    public bool HasCoordinator { get; init; }

    public ReplayedData? Data { get; init; }

    public Replay Replay => field ??= Start();

    public static RegionId Region(int number) => new($"r{number}");

    public static double Second(DateTimeOffset? at) => (at - SharingWorld.Start)?.TotalSeconds ?? double.NaN;

    public static TaskTemplate Asks(string? model = "H100", int gang = 0) =>
        SharingWorld.Template(1, TimeSpan.FromSeconds(5)) with
        {
            Demand = new(new(1000, 1L << 29)) { Asks = [new() { Count = 1, Models = model is null ? [] : [model] }] },
            GangSize = gang,
        };

    public static TaskTemplate In(int region) => Asks(null) with { Regions = [Region(region)] };

    public static TaskTemplate Saving(TaskTemplate template, double? expected = null) => template with
    {
        CheckpointEvery = TimeSpan.FromSeconds(10),
        ExpectedRun = expected is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
    };

    public Regions Submit(
        int at, int owner, TaskTemplate template, double seconds, int count = 1, int priority = 50,
        string queue = "default", Func<ProgramModel, ProgramModel>? program = null)
    {
        var spec = SharingWorld.Spec(queue, priority, Math.Max(count, template.GangSize), template);
        spec = spec with { Name = $"job-{(char)('a' + (_jobs.Count % 26))}" };
        var job = SharingWorld.Job(spec, SharingWorld.Start.AddSeconds(at), _ => TimeSpan.FromSeconds(seconds));
        var runs = job.Runs.Select(run => run with { Program = program?.Invoke(run.Program!) ?? run.Program });
        _jobs.Add(job with { Owner = Region(owner), Runs = [.. runs] });
        return this;
    }

    public Regions Until(int second)
    {
        Replay.AdvanceTo(SharingWorld.Start.AddSeconds(second), TestContext.Current.CancellationToken);
        return this;
    }

    public List<ReplayedAttempt> Starts(int job) => Replay.Jobs[job].Tasks[0].Started;

    public double FirstStart(int job) => Second(Replay.Jobs[job].Tasks[0].FirstStartedAt);

    public int Running(int job) => Replay.Jobs[job].Tasks.Count(task => task.Attempt is { On: not [] });

    public int Stops(int job) => Replay.Jobs[job].Tasks.Sum(task => task.Started.Count(one => one.Stop is not null));

    public Explanation Explain(int job)
    {
        var task = Replay.Jobs[job].Tasks[0].Id;
        return ((Explained)Replay.Fleet.Ask(task.Owner, new ExplainTask(task))).Explanation;
    }

    public long[] Shares(string queue) =>
    [
        .. nodes.Select((_, number) => ((QueueStates)Replay.Fleet.Ask(Region(number), AskQueues.Now)).Queues
            .Single(one => one.Name == queue).Holdings.Sum(one => one.Quota ?? 0) / 1000),
    ];

    public void CutOff(int region) => Replay.Fleet.Network = (from, to, message) =>
        (from.Region == Region(region)) == (to.Region == Region(region)) ? message : null;

    private Replay Start()
    {
        ImmutableArray<RegionId> fleet = [.. nodes.Select((_, number) => Region(number))];
        var all = fleet.Select(region => Settings(new()
        {
            Region = region,
            Fleet = fleet,
            Queues = Queues,
            Links = new([.. fleet.Remove(region).Select(to => new Link(region, to, 80, 1000, 20_000))]),
        })).ToList();
        var machines = nodes.Zip(
            fleet, (node, at) => (new NodeId(at, "n"), SharingWorld.Node("n", node.Gpus, node.Model)));
        var work = new RecordedWork(all[0], [.. machines], [.. _jobs])
        {
            Peers = [.. all.Skip(1)],
            HasCoordinator = HasCoordinator,
            Data = Data,
        };
        return new Replay(work, new TimerDelay(default, 0, default), 1);
    }
}
