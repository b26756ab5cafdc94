using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Schedules;

namespace Lepton.Scheduling.Tests.StateMachines.Schedules;

public sealed class ScheduleMachineTests
{
    private static readonly ScheduleRule s_hourly = new("@hourly", "UTC", OverlapPolicy.Allow, MissedPolicy.Latest);
    private static readonly JobAccepted s_accepted = new(Some.Job, 1, Replayed: false);

    private MachineHarness _schedule = New(null).Activate();

    private ScheduleRow Row => _schedule.RowAs<ScheduleRow>();

    private List<SubmitScheduled> Submits => [.. _schedule.AllSent.Select(send => send.Body).OfType<SubmitScheduled>()];

    [Theory]
    [InlineData("30 2 * * *", "2026-03-28T00:00Z", 72, "02:30+01 03:00+02 02:30+02")]
    [InlineData("30 2 * * *", "2026-10-24T00:00Z", 72, "02:30+02 02:30+02 02:30+01")]
    [InlineData("0,30 2,3 * * *", "2026-03-29T00:00Z", 5, "03:00+02 03:30+02")]
    [InlineData("30 * * * *", "2026-10-25T00:00Z", 3, "02:30+02 02:30+01 03:30+01")]
    public void Each_due_time_has_one_job_when_the_clocks_change(string cron, string from, int hours, string expected)
    {
        _schedule.Pass(DateTimeOffset.Parse(from, CultureInfo.InvariantCulture) - _schedule.Now);
        Change(s_hourly with { Cron = cron, TimeZone = "Europe/Berlin" });

        for (var quarter = 0; quarter < 4 * hours; quarter++) Pass(15).Restart();

        Assert.Equal(expected, string.Join(' ', Submits.Select(submit => $"{submit.DueAt:HH:mmzz}")));
        Assert.Distinct(Submits.Select(submit => submit.Job));
    }

    [Fact]
    public void A_submit_is_repeated_under_its_id_until_it_is_accepted_or_refused()
    {
        _schedule.Agrees = _ => null;
        Change(s_hourly);
        Pass(60).Restart().Answer<SubmitScheduled>(new Unanswered("The bucket is silent."));
        Assert.Equal("The bucket is silent.", Row.Submitting!.Message);

        Pass(1).Answer<SubmitScheduled>(new Refused(RefusalCode.Invalid, "The secret is gone."));
        Pass(59).Answer<SubmitScheduled>(s_accepted);

        Assert.Equal([3, 1], Submits.CountBy(submit => submit.Job).Select(job => job.Value));
        Assert.Equal([ScheduledRunPhase.Submitted, ScheduledRunPhase.Refused], Row.Runs.Select(run => run.Phase));
        Assert.EndsWith("The secret is gone.", Assert.Single(_schedule.Told).Text);
    }

    [Theory]
    [InlineData("Skip", 65, 1, 0)]
    [InlineData("Skip", 66, 0, 1)]
    [InlineData("Latest", 210, 1, 1)]
    [InlineData("All", 210, 3, 0)]
    [InlineData("All", 600_030, 100, 1)]
    public void After_an_outage_the_policy_says_which_times_run(string missed, int minutes, int jobs, int events)
    {
        Change(s_hourly with { Cron = $"{60 - (minutes % 60)} * * * *", Missed = Enum.Parse<MissedPolicy>(missed) });

        _schedule = New(new(Row with { DecidedUntil = _schedule.Now.AddMinutes(-minutes) }, [])).Activate();

        Assert.Equal((jobs, events), (Submits.Count, _schedule.Told.Count));
        Assert.Equal(MachineHarness.Start.AddMinutes(-(minutes % 60)), Row.DecidedUntil);
    }

    [Theory]
    [InlineData("Allow", 1, 1, false)]
    [InlineData("Skip", 0, 0, false)]
    [InlineData("Wait", 0, 1, false)]
    [InlineData("Replace", 0, 1, true)]
    public void An_earlier_job_holds_up_the_next_as_the_policy_says(string overlap, int during, int after, bool cancels)
    {
        var earlier = new JobDescription(Some.Job, Specs.Job(), JobPhase.Active, _schedule.Now, null, [], null);
        _schedule.Agrees = sent => sent is DescribeJob ? earlier : s_accepted;
        Change(s_hourly with { Overlap = Enum.Parse<OverlapPolicy>(overlap) });
        _schedule.Ask(new NoteManualRun(Some.Job, "ada"));

        Pass(70);
        Assert.Equal((during, cancels), (Submits.Count, _schedule.AllSent.Exists(send => send.Body is CancelJob)));
        earlier = earlier with { EndedAt = _schedule.Now };
        Pass(1);
        Assert.Equal(after, Submits.Count);
    }

    [Fact]
    public void A_job_that_has_expired_holds_up_none()
    {
        _schedule.Agrees = sent => sent is DescribeJob ? new Refused(RefusalCode.NotFound, "") : s_accepted;
        Change(s_hourly with { Overlap = OverlapPolicy.Skip });

        Pass(120);

        Assert.Equal(2, Submits.Count);
    }

    [Fact]
    public void A_pause_has_no_due_times_and_a_late_change_undoes_no_removal()
    {
        Change(s_hourly, SchedulePhase.Paused);
        Pass(121);
        var resume = Change(s_hourly);
        Pass(60);
        Change(s_hourly, SchedulePhase.Removed);

        Assert.IsType<Stale>(_schedule.Ask(resume));
        Pass(120);
        Assert.Equal(3, Assert.Single(Submits).DueAt.Hour);
    }

    [Fact]
    public void A_silo_that_lacks_the_time_zone_says_so()
    {
        var change = Change(s_hourly);
        var spec = Row.Spec with { Schedule = s_hourly with { TimeZone = "Mars/Gale" } };
        Assert.IsType<Refused>(_schedule.Ask(change with { Version = 1, Spec = spec }));

        _schedule = New(new(Row with { Spec = spec }, [])).Activate();

        Assert.Contains("Install tzdata", Row.Problem);
    }

    [Fact]
    public void Webhooks_hear_once_of_a_series_of_refusals_also_through_a_restart()
    {
        Change(s_hourly);
        _schedule = New(new(Row with { Spec = Row.Spec with { Notify = ["chat"] } }, [])).Activate();
        _schedule.Agrees = sent => sent is SubmitScheduled ? new Refused(RefusalCode.Invalid, "No secret.") : null;

        Pass(60).Restart().Answer<CallWarningWebhook>(Ack.Done);
        Pass(120).Restart();

        var calls = _schedule.AllSent.Select(send => send.Body).OfType<CallWarningWebhook>().ToList();
        Assert.Equal(
            (2, "schedule.refused", "refused"), (calls.Count, calls.Distinct().Single().Type, Row.FailureReason));
        _schedule.Agrees = _ => s_accepted;
        Pass(60);
        Assert.Null(Row.FailureReason);
    }

    [Fact]
    public void A_schedule_whose_user_has_left_pauses_itself_and_is_failing_until_it_is_resumed()
    {
        _schedule.Agrees = _ => new Refused(RefusalCode.NotAllowed, "ada has no valid key left.");
        Change(s_hourly);

        Pass(60).Restart();
        Pass(180);

        Assert.Equal((1, SchedulePhase.Paused, "refused"), (Submits.Count, Row.Phase, Row.FailureReason));
        Assert.EndsWith("ada has no valid key left.", Assert.Single(_schedule.Told).Text);
        _schedule.Agrees = _ => s_accepted;
        Change(s_hourly);
        Assert.Null(Row.FailureReason);
        Pass(60);
        Assert.Equal(ScheduledRunPhase.Submitted, Row.Runs[0].Phase);
    }

    [Fact]
    public void An_unanswered_submit_blocks_the_schedule_and_does_not_outlast_a_long_pause()
    {
        _schedule.Agrees = _ => new Unanswered("The bucket is silent.");
        Change(s_hourly);
        Pass(66);
        Assert.Equal("blocked", Row.FailureReason);
        Change(s_hourly, SchedulePhase.Paused);
        Pass(600);
        var before = Submits.Count;
        _schedule.Agrees = sent => sent is DescribeJob ? new Refused(RefusalCode.NotFound, "") : s_accepted;

        Change(s_hourly);

        Assert.Equal((before, ScheduledRunPhase.Missed), (Submits.Count, Row.Runs[0].Phase));
    }

    private static MachineHarness New(StoredMachine? stored) =>
        new(() => new ScheduleMachine(Some.Job, Some.Settings()), stored: stored) { Agrees = _ => s_accepted };

    private MachineHarness Pass(int minutes) => _schedule.Pass(TimeSpan.FromMinutes(minutes));

    private ChangeSchedule Change(ScheduleRule rule, SchedulePhase phase = SchedulePhase.Active)
    {
        var spec = Specs.Job(Specs.Group("run", 0, 1)) with { Schedule = rule };
        var change = new ChangeSchedule(Some.Job, _schedule.Stored is null ? 0 : Row.Version, "ada", phase, spec);
        Assert.IsType<ScheduleDescription>(_schedule.Ask(change));
        return change;
    }
}
