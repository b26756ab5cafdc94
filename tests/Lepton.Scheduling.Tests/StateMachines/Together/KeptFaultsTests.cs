using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;
using Lepton.Scheduling.StateMachines.Nodes;
using Lepton.Scheduling.StateMachines.Tasks;
using Lepton.Scheduling.Tests.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Together;

/// <summary>Fixed scenarios of faults that seeds of the simulator once found. <c>tests/seeds</c> names them.</summary>
public sealed class KeptFaultsTests
{
    private static readonly RegionSettings s_settings = Some.Settings();
    private static readonly TaskId s_buddyTask = new(new(Some.East, new string('8', BuddyJobs.KeyLength)), 0);

    [Fact]
    public void A_restarted_node_gives_a_new_agent_nothing_that_the_old_one_had()
    {
        var node = new MachineHarness(() => new NodeMachine(Some.N1, s_settings))
        {
            Agrees = static message => message is ConfirmGrant ? Ack.Done : null,
        }.Activate();
        var offer = new Offer(Some.Attempt(), Some.Run(), Some.Epoch1);
        LeaseReply Beat(int agent, int sequence) =>
            Assert.IsType<LeaseReply>(node.Ask(new AgentBeat(Some.N1, agent, sequence, Some.Node(), [], false)));
        Beat(1, 1);
        node.Ask(offer);
        Assert.Single(Beat(1, 2).Assign);
        Beat(2, 1);

        node.Restart().Ask(offer);

        Assert.Empty(Beat(2, 2).Assign);
    }

    [Fact]
    public void A_guest_acknowledges_an_end_of_what_it_has_not_placed_only_with_a_write()
    {
        var guest = Guest();
        var writes = guest.Writes;

        guest.Ask(new AttemptEnded(Some.Attempt(), Some.End(AttemptEndCause.NotStarted), Some.W1));

        Assert.Equal(writes + 1, guest.Writes);
    }

    [Fact]
    public void A_task_that_has_not_read_the_newest_attempt_does_not_answer_for_it()
    {
        Message[] aboutTheSecond =
        [
            new ConfirmGrant(Some.Attempt(2), Some.N1),
            new AttemptStarted(Some.Attempt(2), Some.N1, MachineHarness.Start),
            new AttemptEnded(Some.Attempt(2), Some.End(), Some.N1),
            Some.Dispatch(order: 2) with { After = 2 },
        ];

        Assert.All(aboutTheSecond, message =>
        {
            var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, s_settings)).Activate();
            task.Ask(Some.Dispatch());
            AssertStartsOver(task, message);
        });
    }

    [Fact]
    public void A_guest_that_has_not_read_the_newest_attempt_takes_no_order_for_it() =>
        AssertStartsOver(Guest(), new Dispatch(Some.Run(), Some.West, Some.W1, Some.Epoch1, 1, After: 1));

    [Fact]
    public void An_activation_knows_when_the_store_has_a_newer_row()
    {
        var guest = Guest();

        Assert.Equal((false, true), (guest.Shell.IsBehind(guest.ETag), guest.Shell.IsBehind(guest.ETag + 1)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_guest_that_starts_late_or_after_a_takeover_is_not_taken_back_by_an_earlier_order(bool isRestored)
    {
        var task = new MachineHarness(() => new TaskMachine(s_buddyTask, Some.East, s_settings)).Activate();
        task.Ask(Some.DispatchTo(Some.West) with { Run = Some.Run() with { Task = s_buddyTask } });
        if (isRestored) task.Restart();
        else task.Pass(s_settings.DelegationTakeBack);
        var takeBack = new DelegationLost(s_buddyTask, Some.West) { DecidedAt = task.Now };

        Assert.Equal(Ack.Done, task.Ask(new ConfirmGrant(new(s_buddyTask, 1), Some.W1)));

        Assert.Equal(RefusalCode.StillRunning, Assert.IsType<Refused>(task.Ask(takeBack)).Code);
    }

    [Fact]
    public void An_attempt_that_a_fast_clock_has_stamped_is_compared_with_a_region_that_began_anew()
    {
        var row = Specs.TaskRow(0, TaskPhase.Leased, region: Some.West);
        row = row with { Attempts = [row.Current! with { LeasedAt = MachineHarness.Start.AddHours(1) }] };
        var region = RegionHarness.Confirmed(s_settings, Specs.Row(Specs.Job(Specs.Group("main", 0, 1))), row);

        for (var beat = 1; beat <= 30; beat++)
        {
            region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, beat, epoch: beat == 1 ? 1 : 2)));
            region.Pass(TimeSpan.FromSeconds(1));
        }

        Assert.Contains(region.AllSent, sent => sent.Body is CheckDelegation);
    }

    [Fact]
    public void An_empty_map_is_not_stored_as_over_when_a_worker_does_not_start()
    {
        var worker = Some.Template() with { Map = new(MapItems.Count) { Count = 0 } };
        var job = new MachineHarness(() => new JobMachine(Some.Job, Some.East, s_settings)).Activate();
        job.Ask(Specs.Submit(Specs.Group("map", 0, 1, worker)));

        job.Ask(new ReleaseItems(Some.Attempt()));

        Assert.DoesNotContain(job.RowAs<JobRow>().Maps.OrEmpty(), map => map.IsOver);
    }

    private static MachineHarness Guest()
    {
        var guest = new MachineHarness(() => new GuestMachine(Some.Task(), Some.West, Some.Settings(Some.West)));
        guest.Activate().Ask(new GuestOffer(Some.Attempt(), Some.Run()));
        return guest;
    }

    private static void AssertStartsOver(MachineHarness machine, Message message)
    {
        var now = new Moment(machine.Now, 1);
        machine.Shell.Receive(message, out _);
        Assert.Null(machine.Shell.Begin(now));
        var release = machine.Shell.Commit(null, now);

        Assert.IsType<Busy>(Assert.Single(release.Replies).Reply);
        Assert.True(release.StartOver);
    }
}
