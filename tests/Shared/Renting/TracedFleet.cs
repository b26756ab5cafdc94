using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Simulation.Training;

namespace Lepton.Simulation.Renting;

/// <summary>Regions without nodes, each with a pool on the traced zones, and one that only owns the jobs.</summary>
/// <remarks>Heartbeats and leases are longer than the defaults, so that days take seconds.</remarks>
internal sealed class TracedFleet : QuietFleet
{
    public static readonly RegionId Owner = new("home");

    private readonly TracedJob _job;
    private readonly ImmutableArray<RegionId> _regions;
    private readonly Dictionary<RegionId, RegionSettings> _settings;

    /// <param name="change">Changes the settings of a region.</param>
    public TracedFleet(TracedJob job, Func<RegionSettings, RegionSettings>? change = null)
    {
        (_job, _regions, Cloud) = (job, [Owner, .. job.Regions], new(this, job));
        _settings = _regions.ToDictionary(region => region, region => change?.Invoke(FileOf(region)) ?? FileOf(region));
        foreach (var region in _regions) Open(region);
    }

    public TracedCloud Cloud { get; }

    /// <summary>Regions that nobody reaches, and that reach nobody.</summary>
    public HashSet<RegionId> Lost { get; } = [];

    /// <summary>Changes messages on their way, as if another release had sent them.</summary>
    public Func<Message, Message> Rewrite { get; set; } = message => message;

    /// <summary>Each message that has gone to another region.</summary>
    public event Action<Address, Message>? Sent;

    public PoolSettings PoolOf(RegionId region) => _settings[region].Pools[0];

    /// <summary>Restarts all machines of a region from its store.</summary>
    public void Open(RegionId region)
    {
        Address[] own = [Address.Of(region), Address.Pools(region)];
        foreach (var address in MachinesIn(region).Union(own)) Restart(address);
    }

    public void RunFor(TimeSpan time)
    {
        var isOver = false;
        Queue.After(time.Ticks, () => isOver = true);
        while (!isOver) Queue.RunNext();
    }

    /// <summary>A spec for the traced job, as if it were submitted now.</summary>
    public JobSpec Spec(int tasks = 1, int gang = 0)
    {
        var template = new TaskTemplate
        {
            Group = "train",
            Command = ["train"],
            Demand = new Demand(new(1_000, 1L << 30)) { Asks = [new DeviceAsk { Count = 1 }] },
            GangSize = gang,
            Spot = SpotChoice.Allow,
            Preemptible = true,
            Grace = TracedJob.Grace,
            CheckpointEvery = TracedJob.CheckpointEvery,
            ExpectedRun = _job.Work,
            SoftDeadline = Now.At + (_job.Tick * _job.DeadlineTicks),
        };
        return new JobSpec { Kind = "job", Name = "train", Groups = [new("train", 0, tasks, template, [], [], [])] };
    }

    /// <summary>Asks for a quote and submits with it, as a gateway does.</summary>
    public void Submit(JobId id, JobSpec spec) => Ask(
        Address.Of(id.Owner),
        new AskOutlook(spec, []) { WithoutPosition = true },
        said => Ask(Address.Of(id), new SubmitJob(id, spec with { Quote = ((Outlooks)said).Quote }, ""), _ => { }));

    /// <summary>Runs until the job has ended, or for twice its time, and then until its machines are gone.</summary>
    public JobRow Finish(JobId id)
    {
        var end = Start + (2 * _job.Tick * _job.DeadlineTicks);
        while (RowOf(Address.Of(id)) is not JobRow { EndedAt: not null } && Now.At < end) RunFor(_job.Tick);
        RunFor(TimeSpan.FromMinutes(30));
        return (JobRow)RowOf(Address.Of(id))!;
    }

    protected override RegionSettings SettingsOf(Address address) => _settings[address.Region];

    protected override void Send(Address from, Address to, Message message, Action<Reply> answered)
    {
        if (from.Region != to.Region) Sent?.Invoke(to, message);
        var reply = message switch
        {
            ProviderCall call => Cloud.Answer(from.Region, call),
            ProbeStore => Ack.Done,
            _ when from.Region != to.Region && (Lost.Contains(from.Region) || Lost.Contains(to.Region)) =>
                new Unanswered("The region is cut off."),
            _ => null,
        };
        if (reply is null) Ask(to, Rewrite(message), answered);
        else Queue.After(TimeSpan.TicksPerSecond, () => answered(reply));
    }

    private RegionSettings FileOf(RegionId region) => new()
    {
        Region = region,
        Fleet = _regions,
        InboxLimit = int.MaxValue,
        HeartbeatEvery = TimeSpan.FromSeconds(20),
        NodeLease = TimeSpan.FromSeconds(90),
        RegionBeatEvery = TimeSpan.FromSeconds(30),
        DelegationLease = TimeSpan.FromMinutes(6),
        Links = new(
        [
            .. from to in _regions
               where to != region
               select new Link(region, to, 50, 1e7, (long)(TracedJob.UsdPerGb(region, to) * 1e6)),
        ]),
        Pools = region == Owner ? [] : [new("gpu", [TypeIn(region)], Max: 8)],
    };

    private MachineType TypeIn(RegionId region)
    {
        var zones = _job.Zones.Where(zone => zone.Region == region).ToList();
        Device gpu = new("gpu", DeviceKind.Gpu, "H100", 80L << 30, true);
        var node = new NodeSpec(new(8_000, 64L << 30), [gpu], ImmutableSortedDictionary<string, string>.Empty, "sim")
        {
            Abilities = TaskNeeds.AllOfAgents,
        };
        return new("one", node, [.. zones.Select(zone => zone.Name)])
        {
            UsdMicrosPerHour = (long)(zones[0].OnDemandUsd * 1e6),
            SpotUsdMicrosPerHour = (long)(zones[0].SpotUsd(0) * 1e6),
        };
    }
}
