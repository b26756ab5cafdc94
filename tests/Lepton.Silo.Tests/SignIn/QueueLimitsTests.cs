using Lepton.Client;
using Lepton.Client.Wire;
using static Lepton.Silo.Tests.SignIn.SignedInFleet;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Limits that <c>region apply</c> gives the queues of one of two real regions.</summary>
[IntegrationTier]
public sealed class QueueLimitsTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>
{
    private const string Spec = "apiVersion: lepton.dev/v1\nkind: Task\nname: fit\nrun: {command: [a]}\n";

    [Fact]
    public async Task A_limit_holds_from_its_apply_on_for_every_way_to_submit()
    {
        var token = (await fleet.Key("admin")).Token;
        var (east, west) = (fleet.As(token), fleet.As(token, West));
        await Eventually("both regions", async () => (await west.ListSchedulesAsync()).Missing is null);
        var before = await Ended(east, Spec + "priority: 90");
        await east.ApplyScheduleAsync(Spec + "priority: 90\nschedule: 0 0 29 2 *");

        await Limit(east, "maxPriority: 40, maxTimeLimit: 1h");

        var accepted = await east.SubmitAsync(Spec, new SubmitOptions());
        Assert.Equal(40, (await east.GetJobAsync(accepted.Job)).Priority);
        Assert.Contains("timeLimit: set to 1h, the maxTimeLimit of queue default.", accepted.Notes!.Value);
        await Refused(east.SubmitAsync(Spec + "priority: 90", new SubmitOptions()));
        await Refused(west.SubmitAsync(Spec + "priority: 90\nplacement: {residency: [us-east]}", new SubmitOptions()));
        await Refused(west.RetryJobAsync(before, new RetryOptions()));
        await Refused(east.RunScheduleAsync("fit"));
        await east.ApplyScheduleAsync(Spec + "schedule: 0 0 29 2 *");
        Assert.Equal(40, (await east.GetJobAsync((await east.RunScheduleAsync("fit")).Job)).Priority);
        var queue = (await east.ListQueuesAsync(East)).Items.Single(one => one.Name == "default");
        Assert.Equal((40, 3600.0, "userTurns"), (queue.MaxPriority, queue.MaxTimeLimitSeconds, queue.Order));

        var lowered = await Ended(east, Spec);
        await Limit(east, "maxPriority: 45");
        Assert.Equal(45, (await east.GetJobAsync((await east.RetryJobAsync(lowered, new())).Job)).Priority);
    }

    private static Task<SettingsChange> Limit(HttpLepton api, string limits) => api.ApplySettingsAsync(
        $"region: {East}\nqueues: [{{name: all, {limits}}}, {{name: default, parent: all, order: userTurns}}]");

    /// <summary>A region that has not yet seen a new limit passes on the owner's words, with a preface.</summary>
    private static async Task Refused(Task call) => Assert.Contains(
        "Queue default of us-east has maxPriority 40, and the priority is 90",
        (await Assert.ThrowsAsync<LeptonException>(() => call)).Message,
        StringComparison.Ordinal);

    private static async Task<string> Ended(HttpLepton api, string spec)
    {
        var job = (await api.SubmitAsync(spec, new SubmitOptions())).Job;
        await api.CancelJobAsync(job, new CancelOptions());
        await Eventually("its end", async () => (await api.GetJobAsync(job)).EndedAt is not null);
        return job;
    }
}
