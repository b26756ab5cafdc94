using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

/// <summary>A region whose programs report steps and keep checkpoints, in ticks of ten seconds.</summary>
internal sealed class TrainingRegion
{
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(10);

    private readonly Dictionary<NodeId, (string Model, long Version)> _nodes = [];
    private readonly Dictionary<JobId, Training> _jobs = [];
    private readonly RegionMachine _machine;

    public TrainingRegion(QueueSettings[] queues, params (string Model, int Gpus)[] nodes)
        : this(Some.Settings() with { Fleet = [Some.East], Queues = [.. queues] }, nodes)
    {
    }

    public TrainingRegion(RegionSettings settings, params (string Model, int Gpus)[] nodes)
    {
        Settings = settings;
        _machine = new RegionMachine(Some.East, Settings);
        Region = new MachineHarness(() => _machine, Settings).Activate();
        Region.Answer<ClaimOwnership>(RegionHarness.Seat);
        foreach (var (model, gpus) in nodes) Join(model, gpus);
    }

    public RegionSettings Settings { get; }

    public MachineHarness Region { get; }

    /// <summary>What a node says of its devices from now on; default: nothing.</summary>
    public ImmutableArray<DeviceState> DeviceNews { get; set; }

    public int LinesSeen => _machine.LinesSeen;

    public void Join(string model, int gpus, Func<NodeSpec, NodeSpec>? change = null)
    {
        var (id, now) = (new NodeId(Some.East, $"n{_nodes.Count}"), Region.Now);
        var spec = Gpus.Node([.. Enumerable.Range(0, gpus).Select(i => Gpus.Of($"{id.Name}-{i}", model, 40))]) with
        {
        };
        spec = change?.Invoke(spec) ?? spec;
        _nodes[id] = (model, 1);
        Region.Ask(new NodeChanged(id, Some.Epoch1, 1, NodePhase.Ready, spec, true, [], [], now)
        {
            Devices = [.. spec.Devices.Select(d => new DeviceState(d.Uuid, DevicePhase.Healthy, new(1), now, null))],
        });
    }

    public static JobSpec SpecOf(Training job)
    {
        var template = job.Change(Gpus.Template(Gpus.Ask()) with
        {
            GangSize = job.Members > 1 ? job.Members : 0,
            CheckpointEvery = s_tick,
        });
        return Specs.Job(Specs.Group("train", 0, job.Members, template)) with
        {
            Name = job.Name, Queue = job.Queue, Priority = job.Priority,
        };
    }

    public Training Submit(Training job)
    {
        _jobs[job.Id = new JobId(Some.East, $"j{_jobs.Count:D5}")] = job;
        Region.Ask(Specs.Ready(SpecOf(job), job.Id) with { SubmittedAt = Region.Now });
        Obey();
        return job;
    }

    public void Run(int seconds)
    {
        for (var end = Region.Now.AddSeconds(seconds); Region.Now < end; Obey())
        {
            Region.Pass(s_tick);
            foreach (var job in _jobs.Values.Where(job => job.Runs)) Advance(job);
        }
    }

    private static AttemptId AttemptOf(Dispatch order) => new(order.Run.Task, order.After + 1);

    private void Advance(Training job)
    {
        var (first, rate) = (AttemptOf(job.Orders[0]), job.Rate(job.Starts[^1].Model, job.Orders.Count));
        var step = (job.Done.Progress?.Step ?? 0) + (long)(rate * s_tick.TotalSeconds);
        var report = new StepProgress(step, Region.Now)
        {
            Total = job.Total ?? job.Steps, StepsPerSecond = rate, Startup = s_tick,
        };
        job.Done = new WorkDone { Ran = job.Done.Ran + s_tick, Kept = job.Done.Kept + s_tick, Progress = report };
        if (step >= job.Steps)
        {
            foreach (var order in job.Orders.ToList()) End(job, order, new TaskSettled(order.Run.Task));
            Region.Ask(new JobClosed(job.Id));
            job.HasEnded = true;
            return;
        }

        Region.Ask(new TaskProgressed(first, report));
        if (job.Saves) Region.Ask(new TaskSaved(first, Region.Now));
    }

    private void Obey()
    {
        while (Region.Outbox.FindIndex(sent => sent.Body is Dispatch or StopMember) is >= 0 and var at)
        {
            if (Region.Outbox[at].Body is Dispatch order) Start(order);
            else Stop((StopMember)Region.Outbox[at].Body);
        }
    }

    private void Start(Dispatch order)
    {
        if (order.Node is null)
        {
            _jobs[order.Run.Task.Job].SentTo = order.Region;
            Region.Answer<Dispatch>(new Dispatched(AttemptOf(order)));
            return;
        }

        var (job, node) = (_jobs[order.Run.Task.Job], order.Node!.Value);
        if (!job.Runs) job.Starts.Add((_nodes[node].Model, order.Run.Gang?.Members.Length ?? 1));
        job.Orders.Add(order);
        Region.Answer<Dispatch>(new Dispatched(AttemptOf(order)));
        Tell(node, [new Held(AttemptOf(order), order.Run.Template.Demand.Capacity) { Devices = order.Devices }], []);
        Region.Ask(new TaskRuns(AttemptOf(order), node, Region.Now));
    }

    private void Stop(StopMember stop)
    {
        Region.Answer<StopMember>(Ack.Done);
        var job = _jobs[stop.Attempt.Task.Job];
        if (job.Orders.Find(order => AttemptOf(order) == stop.Attempt) is not { } order) return;
        End(job, order, new TaskWaits(stop.Attempt, Region.Now, stop.Cause, "", null, 0, null) { Done = job.Done });
    }

    /// <summary>As in a real region, the node frees the devices only after the task has told its end.</summary>
    private void End(Training job, Dispatch order, Message news)
    {
        job.Orders.Remove(order);
        Region.Ask(news);
        Tell(order.Node!.Value, [], [AttemptOf(order)]);
    }

    private void Tell(NodeId node, Held[] added, AttemptId[] freed)
    {
        var (_, version) = _nodes[node] = (_nodes[node].Model, _nodes[node].Version + 1);
        Region.Ask(new NodeChanged(
            node, Some.Epoch1, version, NodePhase.Ready, null, false, [.. added], [.. freed], Region.Now)
        {
            Devices = DeviceNews,
        });
    }
}
