using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A node with Apptainer pulls an image by an attempt that holds no devices.</summary>
public sealed class RegionImageTests
{
    private const string Image = "localhost/trainer:1";

    private static readonly TaskTemplate OnGpu = Gpus.Template(new DeviceAsk()) with { Image = Image };

    private readonly MachineHarness _region = RegionHarness.Confirmed(Some.Settings() with { Fleet = [Some.East] });
    private long _version;

    [Theory]
    [InlineData(4, 1)]
    [InlineData(500, 2)]
    public void Each_node_that_is_needed_pulls_once(int tasks, int pulls)
    {
        Says(Some.N1, TaskNeeds.AllOfAgents);
        Says(Some.N2, TaskNeeds.AllOfAgents);
        Submit(tasks);

        var orders = _region.Dispatches().ToList();
        Assert.All(orders, order => Assert.True(order is { Run.IsSetupOnly: true, Devices: [] }));
        Assert.Equal((pulls, pulls), (orders.Count, orders.DistinctBy(order => order.Node).Count()));
        _region.AnswerDispatches();
        Assert.Contains("pulls its image and holds no devices", Why(0), StringComparison.Ordinal);
        Assert.Equal($"its image is being pulled to {orders[0].Node}", Why(3));

        Says(orders[0].Node!.Value, TaskNeeds.AllOfAgents, TaskImages.KeyOf(Image));
        _region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.SetUp) with { Node = orders[0].Node });
        Assert.Equal(4, _region.Dispatches().Count(order => order is { Run.IsSetupOnly: false, Devices: [_] }));
    }

    [Fact]
    public void Other_engines_start_their_tasks_at_once()
    {
        Says(Some.N1, TaskNeeds.AllOfAgents.Remove(Ability.Apptainer));
        Submit(8);

        Assert.Equal([false, false, false, false], _region.Dispatches().Select(order => order.Run.IsSetupOnly));
    }

    private string Why(int task) => _region.Explain(Some.Task(task)).Evidence;

    private void Submit(int tasks)
    {
        var spec = new JobSpec { Kind = "TaskArray", Name = "a", Groups = [new("main", 0, tasks, OnGpu, [], [], [])] };
        _region.Ask(new JobReady(Some.Job, spec, _region.Now, [new ReadyRange("main", 0, tasks)], []));
    }

    private void Says(NodeId node, ImmutableArray<string> abilities, params ImmutableArray<string> keys)
    {
        var spec = Gpus.Node([.. Enumerable.Range(0, 4).Select(number => Gpus.H100(number))]) with
        {
            Abilities = abilities,
            Environments = keys,
            Isolation = IsolationAbilities.Container,
        };
        var states = spec.Devices.Select(
            device => new DeviceState(device.Uuid, DevicePhase.Healthy, Some.Epoch1, MachineHarness.Start, null));
        var news = new NodeChanged(node, Some.Epoch1, ++_version, NodePhase.Ready, spec, true, [], [], _region.Now);
        _region.Ask(news with { Devices = [.. states] });
    }
}
