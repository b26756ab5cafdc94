using CsCheck;
using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>Quotas count the devices that a task gets, however it asked. There are 8 H100 and 2 L4.</summary>
public sealed class DeviceQuotaTests
{
    private static readonly JobId A = new(Some.East, "a");
    private static readonly JobId B = new(Some.East, "b");
    private static readonly DeviceAsk Any = new();
    private static readonly DeviceAsk H100 = new() { Models = ["H100"] };
    private static readonly DeviceAsk L4 = new() { Models = ["L4"] };

    private static readonly (NodeId Id, NodeSpec Spec)[] Nodes =
        [(Some.N1, Node("H100", 8, 80)), (Some.N2, Node("L4", 2, 24))];

    private static readonly Dictionary<string, DeviceAsk[]> Asks = new()
    {
        ["any"] = [Any],
        ["list"] = [new DeviceAsk { Models = ["H100", "L4"] }],
        ["either"] = [H100, L4],
        ["half"] = [Gpus.Ask(share: 500)],
        ["range"] = [Any with { MaxCount = 8 }],
        ["large"] = [Gpus.Ask(gib: 40)],
    };

    [Theory]
    [InlineData("any", 2)]
    [InlineData("list", 2)]
    [InlineData("either", 2)]
    [InlineData("half", 2)]
    [InlineData("range", 2)]
    [InlineData("large", 0)]
    public void Gives_a_model_up_to_its_quota_and_other_models_beyond(string ask, int others)
    {
        var region = Region(Queue("a", ("H100", 3)));

        region.Ask(Ready(A, 30, Gpus.Template(Asks[ask])));

        Assert.Equal((3, others), Given(region.Dispatches()));
        var holdings = ((QueueStates)region.Ask(AskQueues.Now)!).Queues.Single(q => q.Name == "a").Holdings;
        Assert.Equal(3000, holdings.Single(held => held.Kind == "H100").Held);
        var waits = region.Explain(new TaskId(A, 29));
        Assert.Equal(PendingReason.QuotaExceeded, waits.Reason);
        Assert.Contains("holds 3 H100 of its 3 H100", waits.Evidence, StringComparison.Ordinal);
        Assert.False(waits.Start?.Expected <= region.Now);
    }

    [Fact]
    public void Gives_a_range_no_more_than_the_quota_of_its_kind()
    {
        var region = Region(Queue("a", ("gpu", 5)));

        region.Ask(Ready(A, 2, Gpus.Template(H100 with { Count = 2, MaxCount = 8 })));

        Assert.Equal(5, Assert.Single(region.Dispatches()).Devices.Length);
    }

    [Fact]
    public void Takes_the_alternative_that_the_quota_holds()
    {
        var region = Region(Queue("a", ("gpu", 2)));

        region.Ask(Ready(A, 1, Gpus.Template(H100 with { Count = 4 }, L4 with { Count = 2 })));

        Assert.Equal((0, 2), Given(region.Dispatches()));
    }

    [Fact]
    public void Goes_on_when_a_task_gives_the_model_back()
    {
        var region = Region(Queue("a", ("H100", 1)));
        region.Ask(Ready(A, 9, Gpus.Template(Any)));
        region.AnswerDispatches();

        region.Ask(new TaskSettled(region.Dispatches().Single(d => d.Node == Some.N1).Run.Task));

        Assert.Equal((2, 2), Given(region.Dispatches()));
    }

    [Fact]
    public void Counts_what_runs_on_a_model_that_gets_its_quota_later()
    {
        var region = Region(Queue("a"));
        region.Ask(Ready(A, 2, Gpus.Template(Asks["large"])));

        region.Ask(new TakeSettings(Settings(Queue("a", ("H100", 3)))));
        region.Ask(Ready(B, 5, Gpus.Template(H100)));

        Assert.Equal((3, 0), Given(region.Dispatches()));
    }

    [Fact]
    public void Counts_the_model_of_what_runs_after_a_restart()
    {
        var spec = Ready(Some.Job, 9, Gpus.Template(Any)).Spec;
        var runs = Specs.TaskRow(0, TaskPhase.Running, node: Some.N1);
        runs = runs with { Attempts = [runs.Attempts[0] with { Devices = [Gpus.Grant("H100-0")] }] };
        var node = new NodeRow { Node = Some.N1, Epoch = Some.Epoch1, Phase = NodePhase.Ready, Spec = Nodes[0].Spec };

        var region = Joined(RegionHarness.Confirmed(Settings(Queue("a", ("H100", 2))), Specs.Row(spec), runs, node));

        Assert.Equal((1, 2), Given(region.Dispatches()));
    }

    [Theory]
    [InlineData("any", 0, 0, true)]
    [InlineData("large", 0, 0, false)]
    [InlineData("any", 2, 4, true)]
    [InlineData("any", 2, 5, false)]
    [InlineData("range", 4, 4, true)]
    public void Starts_what_the_quotas_can_hold_and_refuses_the_rest(string ask, int quota, int gang, bool can)
    {
        var region = Region(Queue("a", ("H100", quota)));
        var job = Ready(A, Math.Max(1, gang), Gpus.Template(Asks[ask]) with { GangSize = gang });

        var outlook = Assert.Single(((Outlooks)region.Ask(new AskOutlook(job.Spec, []))!).Tasks);
        region.Ask(job);

        Assert.Equal(can, outlook.CanEver);
        Assert.Equal(can ? PendingReason.BehindInQueue : PendingReason.QuotaExceeded, outlook.Reason);
        Assert.Equal(can ? job.Spec.TaskCount : 0, region.Dispatches().Count);
        Assert.InRange(Given(region.Dispatches()).H100, 0, quota);
    }

    [Fact]
    public void Lets_an_elastic_array_grow_up_to_the_quota()
    {
        var region = Region(Queue("a", ("H100", 3)));

        region.Ask(Ready(A, 30, Gpus.Template(Any) with { Elastic = new(1, 20) }));

        Assert.Equal((3, 2), Given(region.Dispatches()));
    }

    [Fact]
    public void Stops_a_lower_priority_for_its_quota_though_devices_are_free()
    {
        var region = Region(Queue("a", ("H100", 1)));
        Run(region, Ready(A, 1, Gpus.Template(Asks["large"]), priority: 10));

        region.Ask(Ready(B, 1, Gpus.Template(Asks["large"]), priority: 90));

        var stop = Assert.Single(Stops(region));
        region.Ask(new TaskWaits(stop, region.Now, AttemptEndCause.Preempted, "preempted", null, 0, null));
        Assert.Equal([A, B], region.Dispatches().Select(d => d.Run.Task.Job));
    }

    [Fact]
    public void Takes_a_model_back_from_a_queue_that_borrowed_it_without_naming_it()
    {
        var half = Queue("a", ("H100", 4)) with { Parent = "lab" };
        var region = Region(Queue("lab"), half, half with { Name = "b" });
        Run(region, Ready(A, 10, Gpus.Template(Any)));

        region.Ask(Ready(B, 1, Gpus.Template(Any), queue: "b"));

        var stop = Assert.Single(Stops(region));
        Assert.Equal(Some.N1, region.Dispatches().Single(d => d.Run.Task == stop.Task).Node);
    }

    [Fact]
    public void Knows_which_model_is_taken_on_a_node_that_has_two()
    {
        var both = Gpus.Node([.. Nodes.SelectMany(node => node.Spec.Devices)]);
        var region = Joined(RegionHarness.Confirmed(Settings(Queue("a", ("H100", 0)))), both);
        Run(region, Ready(A, 2, Gpus.Template(Any), priority: 10));

        region.Ask(Ready(B, 1, Gpus.Template(L4), priority: 90));

        Assert.Single(Stops(region));
    }

    [Fact]
    public void Leaves_a_rare_model_out_of_the_share_of_a_queue_that_did_not_ask_for_it()
    {
        var region = Region(Queue("a", ("H100", 0)));

        region.Ask(Ready(A, 2, Gpus.Template(Any)));

        Assert.Equal(0.2, ((QueueStates)region.Ask(AskQueues.Now)!).Queues.Single(q => q.Name == "a").Share, 3);
    }

    [Fact]
    public void Reserves_no_model_that_the_queue_may_not_have()
    {
        var region = Region(Queue("a", ("H100", 0)), Queue("b"));
        Run(region, Ready(A, 3, Gpus.Template(Any)));
        region.Pass(TimeSpan.FromSeconds(2));

        region.Ask(Ready(B, 8, Gpus.Template(H100), queue: "b"));

        Assert.Equal(8, region.Dispatches().Count(d => d.Run.Task.Job == B));
    }

    [Fact]
    [IntegrationTier]
    public void Holds_every_quota_whatever_is_asked_when()
    {
        var asks = Gen.Int[0, Asks.Count - 1].Select(at => Asks.Keys.ElementAt(at));
        var step = Gen.Select(asks, Gen.Int[1, 4], Gen.Bool, Gen.Bool);
        Gen.Select(Gen.Int[0, 8], Gen.Int[1, 10], step.Array[1, 12]).Sample((ofModel, ofKind, steps) =>
        {
            var region = Region(Queue("a", ("H100", ofModel), ("gpu", ofKind)));
            var (jobs, ended) = (0, 0);
            foreach (var (ask, tasks, isGang, oneEnds) in steps)
            {
                var template = Gpus.Template(Asks[ask]) with { GangSize = isGang ? tasks : 0 };
                region.Ask(Ready(new JobId(Some.East, $"j{jobs++:D2}"), tasks, template));
                region.AnswerDispatches();
                if (oneEnds && ended < region.Dispatches().Count)
                {
                    region.Ask(new TaskSettled(region.Dispatches()[ended++].Run.Task));
                }

                var (fast, slow) = Given(region.Dispatches().Skip(ended));
                Assert.InRange(fast, 0, ofModel);
                Assert.InRange(fast + slow, 0, ofKind);
            }
        }, iter: 500);
    }

    private static NodeSpec Node(string model, int count, int gib) =>
        Gpus.Node([.. Enumerable.Range(0, count).Select(i => Gpus.Of($"{model}-{i}", model, gib))]);

    private static QueueSettings Queue(string name, params (string Kind, int Devices)[] quotas) =>
        new() { Name = name, Quotas = [.. quotas.Select(q => new QuotaSettings(q.Kind, q.Devices * 1000))] };

    private static RegionSettings Settings(params QueueSettings[] queues) => Some.Settings() with
    {
        Fleet = [Some.East],
        MinimumRun = TimeSpan.Zero,
        ReserveAfter = TimeSpan.Zero,
        Queues = [.. queues],
    };

    private static MachineHarness Region(params QueueSettings[] queues) =>
        Joined(RegionHarness.Confirmed(Settings(queues)));

    private static MachineHarness Joined(MachineHarness region, NodeSpec? only = null)
    {
        foreach (var (id, spec) in only is null ? Nodes : [(Some.N1, only)])
        {
            var states = spec.Devices.Select(
                device => new DeviceState(device.Uuid, DevicePhase.Healthy, Some.Epoch1, MachineHarness.Start, null));
            region.Ask(Specs.Says(id, spec: spec) with { Devices = [.. states] });
        }

        return region;
    }

    private static JobReady Ready(JobId job, int tasks, TaskTemplate template, int priority = 50, string queue = "a") =>
        Specs.Ready(
            Specs.Job(Specs.Group("only", 0, tasks, template)) with { Priority = priority, Queue = queue }, job);

    private static void Run(MachineHarness region, JobReady job)
    {
        region.Ask(job);
        region.AnswerDispatches();
        foreach (var order in region.Dispatches())
        {
            region.Ask(new TaskRuns(new AttemptId(order.Run.Task, 1), order.Node!.Value, MachineHarness.Start));
        }
    }

    private static IEnumerable<AttemptId> Stops(MachineHarness region) =>
        region.AllSent.Select(sent => sent.Body).OfType<StopMember>().Select(stop => stop.Attempt);

    private static (double H100, double L4) Given(IEnumerable<Dispatch> orders)
    {
        var onNode = orders.ToLookup(order => order.Node, order => order.Devices.Sum(d => d.ShareMilli) / 1000.0);
        return (onNode[Some.N1].Sum(), onNode[Some.N2].Sum());
    }
}
