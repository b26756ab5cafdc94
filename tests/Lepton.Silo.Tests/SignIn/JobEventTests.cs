using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>The events of jobs in two regions, by both clients. The fleet is not the shared one: it restarts.</summary>
[IntegrationTier]
public sealed class JobEventTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>, IDisposable
{
    private const string East = SignedInFleet.East, West = SignedInFleet.West;

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(4));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_team_gets_its_own_events_of_all_regions_and_continues_after_a_restart(bool byOrleans)
    {
        var key = (await fleet.Key(AccessRoles.Submitter, $"vision{byOrleans}".ToLowerInvariant())).Token;
        var stranger = fleet.As((await fleet.Key(AccessRoles.Submitter, "nlp")).Token);
        using var orleans = new OrleansLepton(East, $"{fleet.Gateway(East)}", key);
        ILepton team = byOrleans ? orleans : fleet.As(key);
        var first = await Submit(team, East);
        var start = await team.WatchJobsAsync(new() { Job = first }, _limit.Token).FirstAsync();
        Assert.Equal((JobEventKind.Submitted, first, "waits"), (start.Kind, start.Job, start.Name));

        await Submit(stranger, East);
        await Submit(stranger, West);
        var far = await Submit(team, West);
        var heard = await Events(team, start.Cursor).FirstAsync();
        Assert.Equal((JobEventKind.Submitted, far, West), (heard.Kind, heard.Job, heard.Region));
        var refused = await Assert.ThrowsAsync<LeptonException>(
            async () => await stranger.WatchJobsAsync(new() { Job = far }, _limit.Token).FirstAsync());
        Assert.Equal(ProblemCodes.NotFound, refused.Code);

        await fleet.Stop(West);
        var rest = team.WatchJobsAsync(new() { After = heard.Cursor }, _limit.Token)
            .Where(one => one.Region == West).Take(2).ToListAsync();
        await fleet.Start(West);
        await SignedInFleet.Eventually("the cancel", async () =>
            await Record.ExceptionAsync(() => team.CancelJobAsync(far, new CancelOptions())) is null);
        Assert.Equal(["Gap ", $"Cancelled {far}"], (await rest).Select(one => $"{one.Kind} {one.Job}"));
    }

    [Fact]
    public async Task An_Orleans_client_gets_new_events_by_the_stream()
    {
        var key = (await fleet.Key(AccessRoles.Admin)).Token;
        await using var lepton = new OrleansLepton(East, $"{fleet.Gateway(East)}", key);
        var server = fleet.Services(East).GetRequiredService<ClusterLepton>();
        var cursor = (await lepton.ReadJobEventsAsync(new JobEventQuery())).Cursor;

        // The subscription may stand only after the first event.
        await SignedInFleet.Eventually("a delivery", async () =>
        {
            var reading = lepton.ReadJobEventsAsync(new JobEventQuery { Cursor = cursor, WaitSeconds = 20 });
            var job = await Submit(lepton, East);
            var page = await reading;
            cursor = page.Cursor;
            return page.Items.Any(one => one.Job == job) && $"{server.LastStreamed}" == cursor;
        });
    }

    [Theory]
    [InlineData("nonsense")]
    [InlineData("1_us-east.x")]
    [InlineData("1_us-east.9999999999999999999")]
    public async Task A_cursor_of_another_form_is_refused(string cursor)
    {
        var lepton = fleet.As(fleet.OwnerKey(East));
        var refused = await Assert.ThrowsAsync<LeptonException>(async () => await Events(lepton, cursor).ToListAsync());
        Assert.Equal(ProblemCodes.BadParameter, refused.Code);
    }

    public void Dispose() => _limit.Dispose();

    private static async Task<string> Submit(ILepton lepton, string region)
    {
        const string Spec = """
            {"apiVersion":"lepton.dev/v1","kind":"Task","name":"waits","run":{"command":["true"]}}
            """;
        var (options, job) = (new SubmitOptions($"{region}/{Guid.NewGuid()}"), "");
        await SignedInFleet.Eventually("the submit", async () =>
            await Record.ExceptionAsync(async () => job = (await lepton.SubmitAsync(Spec, options)).Job) is null);
        return job;
    }

    private IAsyncEnumerable<JobEvent> Events(ILepton lepton, string after) =>
        lepton.WatchJobsAsync(new() { After = after }, _limit.Token).Where(one => one.Kind != JobEventKind.Gap);
}
