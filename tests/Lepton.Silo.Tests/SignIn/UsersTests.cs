using Lepton.Client;
using Lepton.Client.Wire;
using static Lepton.Silo.Tests.SignIn.SignedInFleet;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Who made what, in two regions where callers sign in. Each test has its own team.</summary>
[IntegrationTier]
public sealed class UsersTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>
{
    private const string Spec = "apiVersion: lepton.dev/v1\nkind: Task\nname: fit\nrun: {command: [a]}\n";

    [Fact]
    public async Task Lists_show_and_filter_by_the_key_that_submitted_in_any_region()
    {
        var (ada, bob) = (await Person("nlp"), await Person("nlp", West));
        var own = (await ada.Api.SubmitAsync(Spec, new SubmitOptions())).Job;
        var far = (await ada.Api.SubmitAsync(Spec + "placement: {residency: [eu-west]}", new SubmitOptions())).Job;
        var other = (await bob.Api.SubmitAsync(Spec + $"labels: {{user: {ada.Name}}}", new SubmitOptions())).Job;

        await Eventually("both regions", async () => (await bob.Api.ListJobsAsync(new JobFilter())).Total == 3);
        var jobs = await bob.Api.ListJobsAsync(new JobFilter { User = ada.Name });
        var tasks = await ada.Api.ListTasksAsync(new TaskFilter { User = bob.Name });
        var rest = await ada.Api.ListJobsAsync(new JobFilter { Filter = $"-user:{ada.Name}" });

        Assert.Equal([far, own], jobs.Items.Select(job => job.Id).Order(StringComparer.Ordinal));
        Assert.All(jobs.Items, job => Assert.Equal(ada.Name, job.User));
        Assert.Equal(($"{other}/0", bob.Name), tasks.Items.Select(task => (task.Id, task.User)).Single());
        Assert.Equal(other, Assert.Single(rest.Items).Id);
        Assert.Equal(ada.Name, (await bob.Api.GetJobAsync(own)).User);
        Assert.Equal(ada.Name, (await bob.Api.GetTaskAsync($"{own}/0")).User);
    }

    [Fact]
    public async Task A_spec_cannot_name_its_user()
    {
        var ada = await Person("forge");

        var refused = await Assert.ThrowsAsync<LeptonException>(() => ada.Api.SubmitAsync(Spec + "user: bob", new()));

        Assert.Equal(ProblemCodes.InvalidSpec, refused.Code);
    }

    [Fact]
    public async Task A_retry_belongs_to_who_asks_for_it_also_through_another_region()
    {
        var (ada, bob) = (await Person("speech"), await Person("speech", West));
        var job = (await ada.Api.SubmitAsync(Spec, new SubmitOptions())).Job;
        await ada.Api.CancelJobAsync(job, new CancelOptions());
        await Eventually("its end", async () => (await ada.Api.GetJobAsync(job)).EndedAt is not null);

        var again = await bob.Api.RetryJobAsync(job, new RetryOptions());

        Assert.Equal(bob.Name, (await ada.Api.GetJobAsync(again.Job)).User);
    }

    [Fact]
    public async Task Runs_and_replicas_carry_their_creator_whoever_changes_them()
    {
        var (ada, bob) = (await Person("audio"), await Person("audio"));
        await ada.Api.ApplyScheduleAsync(Spec + "schedule: 0 0 29 2 *");
        var schedule = await bob.Api.ApplyScheduleAsync(Spec + "schedule: 5 0 29 2 *");
        var run = await bob.Api.RunScheduleAsync("fit");
        await ada.Api.ApplyServiceAsync(Spec.Replace("Task", "Service") + "placement: {regions: [us-east]}");
        await bob.Api.ScaleServiceAsync("fit", new ServiceScale { Min = 2 });

        Assert.Equal((ada.Name, bob.Name), (schedule.User, schedule.ChangedBy));
        Assert.Equal(ada.Name, (await bob.Api.GetJobAsync(run.Job)).User);
        await Eventually(
            "two replicas", async () => (await bob.Api.ListJobsAsync(new JobFilter { User = ada.Name })).Total == 3);
    }

    private async Task<(HttpLepton Api, string Name)> Person(string team, string region = East)
    {
        var key = await fleet.Key("submitter", team);
        var api = fleet.As(key.Token, region);
        await Eventually("both regions", async () => (await api.ListSchedulesAsync()).Missing is null);
        return (api, key.Key.Name);
    }
}
