using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class EndsTests
{
    private static readonly string s_job = FakeFleet.Job.ToString();
    private static readonly EndsFilter s_results = new() { Inline = ["result"] };
    private static readonly Residency s_onlyWest = new(["eu-*"], [FakeFleet.West]);

    private readonly FakeFleet _fleet = new();

    private ClusterLepton Client => _fleet.Client((output, _) => output.Sha256 == "away"
        ? throw new StoreUnavailableException("no answer", false)
        : Task.FromResult<Stream>(new MemoryStream([0, 1, 255])));

    [Fact]
    public async Task Sends_the_named_outputs_that_are_small_and_reachable()
    {
        _fleet.Put(FakeFleet.AJob(4));
        EndedTask[] tasks =
        [
            Ended(0, "result", "small", 3), Ended(1, "result", "large", 20_000), Ended(2, "result", "away", 3),
            Ended(3, "model", "other", 3),
        ];
        _fleet.Ends = _ => new([.. tasks], default, false);

        var ends = await Client.WaitForEndsAsync(s_job, s_results);

        Assert.Equal([0, 1, 2, 3], ends.Items.Select(task => task.Index));
        Assert.Equal(new("small", "AAH/"), Assert.Single(ends.Contents));
    }

    [Fact]
    public async Task Asks_again_until_the_wait_is_over_and_takes_its_own_cursor()
    {
        _fleet.Put(FakeFleet.AJob());
        var (next, asked) = (new EndsCursor(Guid.NewGuid(), 7), new List<EndsCursor>());
        _fleet.Ends = after =>
        {
            asked.Add(after);
            _fleet.Time.Advance(TimeSpan.FromSeconds(4));
            return new([], next, false);
        };

        var first = await Client.WaitForEndsAsync(s_job, new() { WaitSeconds = 10 });
        await Client.WaitForEndsAsync(s_job, new() { Cursor = first.Cursor });

        Assert.Equal([default, next, next, next], asked);
    }

    [Fact]
    public async Task A_region_outside_the_residency_asks_the_owner_for_no_outputs()
    {
        var job = FakeFleet.AJob(id: new JobId(FakeFleet.West, FakeFleet.Job.Key));
        _fleet.Put(job with { Spec = job.Spec with { Residency = s_onlyWest } });
        var owner = new Peer();
        _fleet.Peers[FakeFleet.West] = owner;

        await Client.WaitForEndsAsync(job.Job.ToString(), s_results with { WaitSeconds = 5 });

        Assert.Equal((5, true), (owner.LastEnds!.WaitSeconds, owner.LastEnds.Inline.IsEmpty));
    }

    [Fact]
    public async Task Another_team_finds_no_job()
    {
        _fleet.Put(FakeFleet.AJob());
        _fleet.Ends = _ => new([Ended(0, "result", "small", 3)], default, false);
        var other = Client.For(new Caller(new TenantId("nlp"), "ann", []));

        var refused = await Assert.ThrowsAsync<LeptonException>(() => other.WaitForEndsAsync(s_job, s_results));

        Assert.Equal(ProblemCodes.NotFound, refused.Code);
    }

    [Theory]
    [InlineData("nonsense", 1, 0)]
    [InlineData(null, 501, 0)]
    [InlineData(null, -1, 0)]
    [InlineData(null, 1, 21)]
    public async Task Refuses_a_bad_parameter(string? cursor, int limit, int wait)
    {
        var filter = new EndsFilter { Cursor = cursor, Limit = limit, WaitSeconds = wait };
        var refused = await Assert.ThrowsAsync<LeptonException>(() => Client.WaitForEndsAsync(s_job, filter));
        Assert.Equal(ProblemCodes.BadParameter, refused.Code);
    }

    private static EndedTask Ended(int index, string output, string sha256, long size)
    {
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", FakeFleet.Noon) with
        {
            Artifacts = [new ArtifactRef(output, FakeFleet.East, sha256, size)],
        };
        var attempt = FakeFleet.AnAttempt(1, FakeFleet.East, end);
        return new(index, FakeFleet.ARow(new(FakeFleet.Job, index), TaskPhase.Succeeded, attempt));
    }
}
