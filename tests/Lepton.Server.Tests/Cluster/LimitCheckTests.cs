using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server.Tests.Cluster;

public sealed class LimitCheckTests
{
    private const string Head = "apiVersion: lepton.dev/v1\nname: t\n";
    private const string Plain = Head + "kind: Task\nrun: {command: [a]}\n";
    private const string Service = Head + "kind: Service\nrun: {command: [a]}\n";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly QueueLimits Strict = new(40, TimeSpan.FromSeconds(5), Hour, false);

    private readonly FakeFleet _fleet = new();

    public LimitCheckTests() => Limit(FakeFleet.East, Strict);

    [Theory]
    [InlineData("submit")]
    [InlineData("dry run")]
    [InlineData("service")]
    [InlineData("retry")]
    [InlineData("changed retry")]
    public async Task Every_way_to_submit_refuses_what_a_spec_states_beyond_a_limit(string way)
    {
        var (client, job, spec) = (_fleet.Client(), FakeFleet.Job.ToString(), Plain + "priority: 50");
        _fleet.Put(FakeFleet.AJob(phase: JobPhase.Failed) with { Spec = Read(way == "retry" ? spec : Plain) });

        var refused = await Assert.ThrowsAsync<LeptonException>(() => way switch
        {
            "submit" => client.SubmitAsync(spec, new SubmitOptions()),
            "dry run" => client.DryRunAsync(spec),
            "service" => client.ApplyServiceAsync(Service + "priority: 50"),
            "retry" => client.RetryJobAsync(job, new RetryOptions()),
            _ => (Task)client.RetryJobAsync(job, new RetryOptions { Changes = ["priority=50"] }),
        });

        Assert.Equal("Queue default of us-east has maxPriority 40, and the priority is 50.", refused.Message);
        Assert.Equal("Set priority to 40 or less, or name another queue.", refused.Problem.Hint);
        Assert.DoesNotContain(_fleet.Asked, asked => asked.Message is SubmitJob or DefineService);
    }

    [Fact]
    public async Task Only_what_a_step_and_its_job_leave_out_is_lowered()
    {
        var job = await Checked(Head + """
            kind: Job
            preemption: {graceSeconds: 3}
            tasks:
              - {name: a, run: {command: [a]}, timeLimit: 10m}
              - {name: b, run: {command: [b]}}
            """);

        Assert.Equal(40, job.Spec.Priority);
        Assert.Equal([(3, 10), (3, 60)], job.Spec.Groups.Select(TimesOf));
        Assert.Equal(["priority", "timeLimit"], job.Notes!.Value.Select(note => note.Split(':')[0]));
    }

    [Fact]
    public async Task A_limit_above_a_default_does_not_raise_it()
    {
        Limit(FakeFleet.East, new(90, Hour, null, true));

        var job = await Checked(Plain);

        Assert.Equal((50, (10, 0)), (job.Spec.Priority, TimesOf(job.Spec.Groups[0])));
        Assert.Null(job.Notes);
    }

    [Fact]
    public async Task A_workspace_gets_a_shorter_grace_period_unless_its_user_chose_one()
    {
        const string Workspace = Plain + "labels: {lepton.dev/interactive: 'yes'}\n";

        Assert.Equal((5, 60), TimesOf((await Checked(Workspace + "preemption: {graceSeconds: 60}")).Spec.Groups[0]));
        await Assert.ThrowsAsync<LeptonException>(() => Checked(Workspace + "preemption: {graceSeconds: 90}"));
        await Assert.ThrowsAsync<LeptonException>(() => Checked(Plain + "preemption: {graceSeconds: 60}"));
    }

    [Fact]
    public async Task A_service_has_no_time_limit_and_counts_as_not_preemptible()
    {
        var service = (await Checked(Service)).Spec;
        Assert.Equal((40, (5, 0)), (service.Priority, TimesOf(service.Groups[0])));

        Limit(FakeFleet.East, Strict with { RefusesNonPreemptible = true });
        var refused = await Assert.ThrowsAsync<LeptonException>(() => Checked(Service));
        Assert.Contains("allowNonPreemptible: false", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Plain, 40)]
    [InlineData(Plain + "placement: {regions: [eu-west]}", 20)]
    [InlineData(Service, 20)]
    public async Task Defaults_follow_another_region_only_for_work_that_must_run_there(string spec, int priority)
    {
        Limit(FakeFleet.West, new(20, null, null, false));

        Assert.Equal(priority, (await Checked(spec)).Spec.Priority);
    }

    [Fact]
    public async Task A_limit_that_was_just_raised_refuses_nothing()
    {
        var client = _fleet.Client();
        await Assert.ThrowsAsync<LeptonException>(() => client.SubmitAsync(Plain + "priority: 50", new()));
        Assert.DoesNotContain(_fleet.Asked, asked => asked.Message is SubmitJob);
        Limit(FakeFleet.East, QueueLimits.None);

        // No job answers in this fleet.
        await Assert.ThrowsAsync<LeptonException>(() => client.SubmitAsync(Plain + "priority: 50", new()));
        Assert.Contains(_fleet.Asked, asked => asked.Message is SubmitJob);
    }

    private static (int GraceSeconds, int Minutes) TimesOf(TaskGroup group) =>
        ((int)group.Template.Grace.TotalSeconds, (int)group.Template.TimeLimit.GetValueOrDefault().TotalMinutes);

    private static JobSpec Read(string text) => SpecReader.Read(text, SpecFormat.Detect, SpecContext.None).Spec!;

    private void Limit(RegionId region, QueueLimits limits) =>
        _fleet.OwnQueues[region] = [new QueueView("default", []) { Limits = limits }];

    private async Task<Submission> Checked(string text)
    {
        var job = new Submission(Read(text), null, FakeFleet.East);
        var asker = new MachineAsker(HolderGateway.Over(_fleet, FakeFleet.East, _fleet.Time));
        var picture = new FleetPicture(asker, _fleet.Directory, _fleet.Time);
        await new LimitCheck(picture).Require(job, FakeFleet.East, default);
        return job;
    }
}
