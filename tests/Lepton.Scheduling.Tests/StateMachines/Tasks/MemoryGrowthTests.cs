using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;
using Lepton.Scheduling.Tests.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Tasks;

public sealed class MemoryGrowthTests
{
    private static readonly TaskTemplate Growing =
        Some.Template() with { MemoryGrowth = new MemoryGrowth(2, 150 * Some.MiB) };

    [Fact]
    public void The_next_attempt_asks_more_memory_up_to_the_limit()
    {
        var task = Ended(Growing, Some.End(AttemptEndCause.OutOfMemory, 137, "killed"));
        var waits = task.Waiting<TaskWaits>();
        Assert.Equal("killed. Retry 1 of 3, with 150 MiB.", waits.Message);

        var region = RegionHarness.Confirmed();
        var node = Some.Node() with { Abilities = TaskNeeds.AllOfAgents };
        region.Ask(new NodeChanged(Some.N1, Some.Epoch1, 1, NodePhase.Ready, node, true, [], [], region.Now));
        var spec = new JobSpec { Kind = "Task", Name = "job", Groups = [new("main", 0, 1, Growing, [], [], [])] };
        region.Ask(new JobReady(Some.Job, spec, region.Now, [new ReadyRange("main", 0, 1)], []));
        region.AnswerDispatches();
        region.Ask(waits);

        var raised = region.Dispatches()[^1].Run.Template;
        Assert.Equal(150 * Some.MiB, raised.Demand.Capacity.MemoryBytes);
        Assert.Equal(TaskPhase.Failed, Ended(raised, Some.End(AttemptEndCause.OutOfMemory)).RowAs<TaskRow>().Phase);
    }

    [Fact]
    public void More_memory_is_no_remedy_for_that_of_a_device() => Assert.Equal(
        TaskPhase.Failed,
        Ended(Growing, Some.End(AttemptEndCause.OutOfMemory) with { IsDeviceMemory = true }).RowAs<TaskRow>().Phase);

    private static MachineHarness Ended(TaskTemplate template, AttemptEnd end)
    {
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();
        task.Ask(Some.Dispatch(template: template));
        task.Ask(new AttemptEnded(Some.Attempt(), end, Some.N1));
        return task;
    }
}
