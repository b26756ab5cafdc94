using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;
using Lepton.Scheduling.Tests.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Outages;

/// <summary>A task of us-east that runs in eu-west, while one of the two is silent.</summary>
public sealed class TaskOutageTests
{
    private static readonly RegionSettings s_settings = Some.Settings();
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    [Fact]
    public void A_guest_is_paused_by_default()
    {
        var guest = Guest(null);

        guest.Ask(new OwnerLost(Some.Task()));

        Assert.Equal(Some.Attempt(), guest.Waiting<PauseGuest>().Attempt);
        Assert.False(guest.HasWaiting<StopAttempt>());
    }

    [Fact]
    public void A_guest_runs_on_for_as_long_as_its_job_has_asked()
    {
        var guest = Guest(new(DisconnectAction.Run, s_hour));

        guest.Ask(new OwnerLost(Some.Task()) { Overdue = s_hour / 2 });
        Assert.False(guest.HasWaiting<StopAttempt>() || guest.HasWaiting<PauseGuest>());
        guest.Ask(new OwnerLost(Some.Task()) { Overdue = s_hour });
        Assert.Equal(AttemptEndCause.LeaseExpired, guest.Waiting<StopAttempt>().Cause);
        guest.Ask(new AttemptEnded(Some.Attempt(), Some.End(AttemptEndCause.LeaseExpired), Some.W1));

        Assert.True(guest.Waiting<AttemptEnded>().End.IsOutage);
    }

    [Fact]
    public void The_owner_leaves_a_resumed_attempt_its_lease_and_then_takes_it_back_without_a_retry()
    {
        var task = Owner();
        Assert.Equal(Ack.Done, task.Ask(new StillWanted(Some.Attempt(), Some.West) { Resumes = true }));
        task.Restart();

        Assert.IsType<Refused>(task.Ask(new DelegationLost(Some.Task(), Some.West)));
        task.Pass(s_settings.DelegationTakeBack).Ask(new DelegationLost(Some.Task(), Some.West));

        var row = task.RowAs<TaskRow>();
        Assert.Equal((TaskPhase.Pending, 0), (row.Phase, row.Retries));
    }

    [Fact]
    public void Pauses_are_stored_and_left_out_of_estimates()
    {
        var task = Owner();
        task.Ask(new AttemptStarted(Some.Attempt(), Some.W1, MachineHarness.Start) { Paused = s_hour });
        Assert.Equal(s_hour, task.RowAs<TaskRow>().Current!.Paused);

        var end = Some.End() with { EndedAt = MachineHarness.Start + (s_hour * 3), Paused = s_hour };
        task.Post(new AttemptEnded(Some.Attempt(), end, Some.W1));

        Assert.Equal(s_hour * 2, task.Waiting<TaskSettled>().Ran);
    }

    private static MachineHarness Owner()
    {
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, s_settings)).Activate();
        task.Ask(Some.DispatchTo(Some.West));
        task.Answer<GuestOffer>(Ack.Done);
        return task;
    }

    private static MachineHarness Guest(DisconnectPolicy? policy)
    {
        var (guest, run) = (GuestMachineTests.Guest(), Some.Run(0, Some.Template() with { Disconnect = policy }));
        guest.Ask(new GuestOffer(Some.Attempt(), run));
        guest.Ask(new Dispatch(run, Some.West, Some.W1, Some.Epoch1, 1));
        guest.Answer<Offer>(new Granted(Some.Epoch1));
        return guest;
    }
}
