using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Tasks;

public sealed class RequeueTests
{
    [Theory]
    [InlineData(AttemptEndCause.Preempted, TaskPhase.Failed)]
    [InlineData(AttemptEndCause.TimedOut, TaskPhase.TimedOut)]
    public void A_requeue_uses_no_retry_and_has_a_limit_of_its_own(AttemptEndCause cause, TaskPhase last)
    {
        var end = Some.End(cause, 75, "asked") with { IsRequeue = true };
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();
        task.Ask(Some.Dispatch(template: Some.Template() with { MaxRequeues = 1 }));

        task.Ask(new AttemptEnded(Some.Attempt(), end, Some.N1));

        var waits = task.Waiting<TaskWaits>();
        Assert.Equal(("asked. Requeue 1 of 1.", 0, true), (waits.Message, waits.Retries, waits.IsRequeue));
        var next = AttemptOutcome.Of(task.RowAs<TaskRow>(), end, Some.Settings(), end.EndedAt);
        Assert.Equal((last, "asked. All 1 requeues are used."), (next.Phase, next.Message));
    }
}
