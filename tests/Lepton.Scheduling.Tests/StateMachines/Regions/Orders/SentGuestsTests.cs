using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Orders;

/// <summary>How a task in another region follows an update of its job.</summary>
public sealed class SentGuestsTests
{
    private static readonly JobSpec s_spec = Specs.Job(Specs.Group("main", 0, 1));
    private static readonly JobReady s_update =
        Specs.Ready(s_spec with { Revision = 1, Priority = 90 }) with { Ranges = [] };
    private static readonly Refused s_hasNode = new(RefusalCode.StillRunning, "");
    private static readonly NodeId s_there = new(Some.West, "n1");

    [Fact]
    public void A_task_that_waits_there_is_called_back_and_sent_again_as_updated()
    {
        var region = Delegated();
        region.Ask(s_update);
        Assert.False(region.HasWaiting<RecallAttempt>());

        region.AnswerDispatches();
        region.Answer<RecallAttempt>(Ack.Done);
        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Superseded));

        Assert.Equal([50, 90], region.Dispatches().Select(order => order.Run.Priority));
    }

    [Fact]
    public void A_host_hears_the_priority_of_a_task_that_has_a_node()
    {
        var region = Delegated();
        region.AnswerDispatches();
        region.Ask(s_update);

        region.Answer<RecallAttempt>(s_hasNode);

        var told = region.Pass(TimeSpan.FromSeconds(1)).AllSent.Select(send => send.Body).OfType<UpdateGuest>();
        Assert.Equal([90], told.Select(news => news.Update.Priority).Distinct());
    }

    [Fact]
    public void A_task_that_waits_there_is_called_back_when_its_queue_is_held_here()
    {
        var region = Delegated();
        region.AnswerDispatches();

        region.Ask(new TakeSettings(Some.Settings() with { Queues = [new() { Name = "default", IsHeld = true }] }));
        region.Answer<RecallAttempt>(Ack.Done);
        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Superseded));

        Assert.Equal((1, PendingReason.OnHold), (region.Dispatches().Count, region.Explain(Some.Task()).Reason));
    }

    [Fact]
    public void An_older_revision_that_comes_late_changes_nothing()
    {
        var region = RegionHarness.Confirmed();

        region.Ask(s_update);
        region.Ask(Specs.Ready(s_spec));

        Assert.Equal(90, Assert.Single(region.WithNodes(Some.N1).Dispatches()).Run.Priority);
    }

    [Fact]
    public void No_grant_is_confirmed_after_a_recall()
    {
        var task = Guest();

        Assert.Equal(Ack.Done, task.Ask(new RecallAttempt(Some.Attempt())));

        Assert.Equal(AttemptEndCause.Superseded, task.Waiting<GuestStop>().Cause);
        Assert.IsType<Stale>(task.Ask(new ConfirmGrant(Some.Attempt(), s_there)));
    }

    [Fact]
    public void A_task_whose_grant_was_confirmed_is_not_called_back()
    {
        var task = Guest();
        task.Ask(new ConfirmGrant(Some.Attempt(), s_there));

        var reply = task.Ask(new RecallAttempt(Some.Attempt()));

        Assert.Equal(RefusalCode.StillRunning, Assert.IsType<Refused>(reply).Code);
        Assert.False(task.HasWaiting<GuestStop>());
    }

    private static MachineHarness Delegated()
    {
        var region = RegionHarness.Confirmed();
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West)));
        region.Ask(Specs.Ready(s_spec));
        Assert.Equal(Some.West, Assert.Single(region.Dispatches()).Region);
        return region;
    }

    private static MachineHarness Guest()
    {
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();
        task.Ask(Some.Dispatch() with { Region = Some.West, Node = null });
        task.Answer<GuestOffer>(Ack.Done);
        return task;
    }
}
