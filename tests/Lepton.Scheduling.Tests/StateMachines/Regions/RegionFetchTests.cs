using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>Large inputs are fetched by attempts without devices, and draw tasks to the nodes that have them.</summary>
public sealed class RegionFetchTests
{
    private static readonly PinnedInput Model = PinnedInput.Of("model", new("s3://corpus/m", 4L << 30, "1"), null);
    private static readonly TaskTemplate OnGpu = Gpus.Template(new DeviceAsk()) with { Inputs = [Model] };

    private readonly MachineHarness _region = RegionHarness.Confirmed(Some.Settings() with { Fleet = [Some.East] });
    private long _version;

    [Fact]
    public void Tasks_wait_for_one_fetch_that_holds_no_devices_and_shows_its_progress()
    {
        Says(Some.N1, 4);
        Says(Some.N2, 4);
        Submit(4, OnGpu);
        var fetch = Assert.Single(_region.Dispatches());
        Assert.True(fetch is { Run.IsSetupOnly: true, Devices: [] });
        _region.AnswerDispatches();

        _region.Ask(new TaskFetches(Some.Attempt(), new FetchProgress(1L << 30, 4L << 30)));

        Assert.Contains("(1.0 of 4.0 GiB) and holds no devices", Why(0), StringComparison.Ordinal);
        Assert.Equal($"its inputs are being fetched to {fetch.Node}: 1.0 of 4.0 GiB", Why(3));
        Says(fetch.Node!.Value, 4, "default");
        _region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.SetUp) with { Node = fetch.Node });
        var starts = _region.Dispatches().Where(order => order is { Run.IsSetupOnly: false, Devices: [_] });
        Assert.Equal(4, starts.Count(order => order.Node == fetch.Node));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_has_the_inputs_for_the_team_is_preferred(bool needsDevices)
    {
        Says(Some.N1, 1, "another");
        Says(Some.N2, 8, "default");
        Submit(1, needsDevices ? OnGpu : Some.Template() with { Inputs = [Model] });

        Assert.True(Assert.Single(_region.Dispatches()) is { Run.IsSetupOnly: false, Node.Name: "n2" });
        Assert.Contains("it had the inputs in its cache", Why(0), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 1000)]
    [InlineData(false, 4L << 30)]
    public void A_task_with_a_small_input_or_without_devices_starts_at_once(bool needsDevices, long bytes)
    {
        Says(Some.N1, 4);
        Submit(1, (needsDevices ? OnGpu : Some.Template()) with { Inputs = [Model with { SizeBytes = bytes }] });

        Assert.False(Assert.Single(_region.Dispatches()).Run.IsSetupOnly);
    }

    [Fact]
    public void A_gang_fetches_once_on_each_node_that_lacks_the_inputs()
    {
        Says(Some.N1, 2, "default");
        Says(Some.N2, 2);
        Submit(4, OnGpu with { GangSize = 4 });

        Assert.True(Assert.Single(_region.Dispatches()) is { Run.IsSetupOnly: true, Node.Name: "n2" });
    }

    private string Why(int index) => _region.Explain(Some.Task(index)).Evidence;

    private void Submit(int tasks, TaskTemplate task)
    {
        var spec = new JobSpec { Kind = "TaskArray", Name = "job", Groups = [new("main", 0, tasks, task, [], [], [])] };
        _region.Ask(new JobReady(Some.Job, spec, _region.Now, [new ReadyRange("main", 0, tasks)], []));
    }

    private void Says(NodeId node, int gpus, string? cachedFor = null)
    {
        var spec = Gpus.Node([.. Enumerable.Range(0, gpus).Select(number => Gpus.H100(number))]) with
        {
            Abilities = TaskNeeds.AllOfAgents,
            CachedInputs = cachedFor is null ? [] : [CachedInput.KeyOf(cachedFor, Model.ContentKey)],
        };
        var states = spec.Devices.Select(
            device => new DeviceState(device.Uuid, DevicePhase.Healthy, Some.Epoch1, MachineHarness.Start, null));
        var news = new NodeChanged(node, Some.Epoch1, ++_version, NodePhase.Ready, spec, true, [], [], _region.Now);
        _region.Ask(news with { Devices = [.. states] });
    }
}
