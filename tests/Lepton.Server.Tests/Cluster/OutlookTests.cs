using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class OutlookTests
{
    private const string Spec = """
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"train","run":{"command":["true"]},"resources":{"cpus":2,"memory":"2GiB"}}
        """;

    private readonly FakeFleet _fleet = new();

    private static RegionOutlook Of(RegionId region, PendingReason reason, bool canEver = true) => new(
        new RegionVerdict(region, reason, $"{region} says {reason}", 3, 1, [new Refusals("EnoughCpu", 2, "asked 2")], TimeSpan.Zero), ["wait"], canEver, 1_500_000,
        new StartEstimate(FakeFleet.Noon, FakeFleet.Noon.AddMinutes(1), FakeFleet.Noon.AddMinutes(2)), TimeSpan.FromHours(2), 4);

    private static Outlooks Says(RegionId region, PendingReason reason, bool canEver = true) =>
        new(region, [new TaskOutlook("train", null, 1, canEver, reason, $"{region} says {reason}", ["wait"], [Of(region, reason, canEver)])]);

    [Fact]
    public async Task Asks_the_owner_last_with_what_the_others_said_and_submits_nothing()
    {
        _fleet.Silent.Add(FakeFleet.South);
        _fleet.Outlook = (region, _) => Says(region, PendingReason.BehindInQueue);
        var outlook = await _fleet.Client().DryRunAsync(Spec);

        var asked = _fleet.Asked.Where(a => a.Message is AskOutlook).ToList();
        Assert.Equal(FakeFleet.East, asked[^1].To.Region);
        Assert.Equal([FakeFleet.West], ((AskOutlook)asked[^1].Message).Told.Select(t => t.Region));
        Assert.DoesNotContain(_fleet.Asked, a => a.Message is SubmitJob);
        Assert.Equal((SubmitOutlook.Starts, "us-east", (string?)null), (outlook.Outcome, outlook.Owner, outlook.RefusedFor));
        var region = outlook.Groups.Single().Regions.Single();
        Assert.Equal((1.5m, 3m, 4, "EnoughCpu"), (region.UsdPerHour, region.EstimatedUsd, region.TasksAhead, region.Opinion.TurnedDown.Single().Filter));
        Assert.Equal(FakeFleet.Noon.AddMinutes(1), region.Start!.Expected);
    }

    [Fact]
    public async Task A_job_with_a_deadline_is_stored_with_its_quote_and_accepted_with_warnings()
    {
        var spec = Spec[..^1] + ""","deadline":"2099-01-01T00:00:00Z","budget":{"maxUsd":5}}""";
        var quote = new JobQuote(8e6, 10e6, 20e6, [30e6], FakeFleet.Noon);
        _fleet.Outlook = (region, _) =>
            Says(region, PendingReason.BehindInQueue) with { Quote = quote, DeadlineRisk = "it ends late" };
        var job = JobIds.FromKey(FakeFleet.East, TenantId.Default, "tasks", "k");
        _fleet.Answer(Address.Of(job), message => message is SubmitJob ? new JobAccepted(job, 1, false) : null!);

        var outlook = await _fleet.Client().DryRunAsync(spec);
        var accepted = await _fleet.Client().SubmitAsync(spec, new SubmitOptions("k"));

        Assert.Equal((10m, 20m, 30m), (outlook.Quote!.ExpectedUsd, outlook.Quote.LikelyUsd, outlook.Quote.CeilingUsd));
        Assert.Equal(outlook.Quote, accepted.Quote);
        Assert.Equal(quote, _fleet.Asked.Select(a => a.Message).OfType<SubmitJob>().Single().Spec.Quote);
        Assert.Contains("budget: $5.00 is below the expected cost of $10.00.", accepted.Notes!.Value);
        Assert.Contains(accepted.Notes.Value, note => note.StartsWith("deadline: it ends", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_gang_gets_its_total_cost_by_model_and_the_note_on_a_mix()
    {
        var gang = """
            {"apiVersion":"lepton.dev/v1","kind":"Gang","name":"train","gang":{"size":4},"run":{"command":["true"]}}
            """;
        var said = Says(FakeFleet.East, PendingReason.BehindInQueue);
        var region = said.Tasks[0].Regions[0] with
        {
            Models = [new("H100", TimeSpan.FromHours(2), 3_000_000, "Stated", 0)], MixNote = "gang: it mixes",
        };
        _fleet.Outlook = (_, _) => said with { Tasks = [said.Tasks[0] with { Tasks = 4, Regions = [region] }] };
        var job = JobIds.FromKey(FakeFleet.East, TenantId.Default, "tasks", "k");
        _fleet.Answer(Address.Of(job), _ => new JobAccepted(job, 4, false));

        var outlook = await _fleet.Client().DryRunAsync(gang);
        var accepted = await _fleet.Client().SubmitAsync(gang, new SubmitOptions("k"));

        var model = Assert.Single(outlook.Groups[0].Regions[0].Models!.Value);
        Assert.Equal((7200, 3m, 24m), (model.ExpectedRunSeconds, model.UsdPerHour, model.TotalUsd));
        Assert.Equal(["gang: it mixes", "gang: it mixes"], outlook.Notes!.Value.Concat(accepted.Notes!.Value));
    }

    [Theory]
    [InlineData(PendingReason.InsufficientCapacity, true, SubmitOutlook.Waits)]
    [InlineData(PendingReason.Unsatisfiable, false, SubmitOutlook.Never)]
    [InlineData(PendingReason.BehindInQueue, true, SubmitOutlook.Starts)]
    public async Task Tells_apart_what_starts_waits_and_never_can(PendingReason reason, bool canEver, string outcome)
    {
        _fleet.Outlook = (region, _) => Says(region, reason, canEver);
        Assert.Equal(outcome, (await _fleet.Client().DryRunAsync(Spec)).Outcome);
    }

    [Fact]
    public async Task Says_what_a_submit_would_be_refused_for()
    {
        _fleet.Outlook = (region, _) => Says(region, PendingReason.Unsatisfiable, false);
        var outlook = await _fleet.Client().DryRunAsync(Spec);
        Assert.Equal(SubmitOutlook.Never, outlook.Outcome);
        Assert.Equal("Task train could never start. Unsatisfiable: us-east says Unsatisfiable.", outlook.RefusedFor);
    }

    [Fact]
    public async Task Whoever_is_kept_to_a_queue_is_refused_others_as_at_submit()
    {
        _fleet.Outlook = (region, _) => Says(region, PendingReason.BehindInQueue);
        var nlp = new Caller(new TenantId("nlp"), "ci", []) { Queues = ["nightly"] };
        var lepton = _fleet.Client().For(nlp);
        var foretold = await Assert.ThrowsAsync<LeptonException>(() => lepton.DryRunAsync(Spec));
        var refused = await Assert.ThrowsAsync<LeptonException>(() => lepton.SubmitAsync(Spec, new SubmitOptions("k")));
        Assert.Equal((ProblemCodes.NotAllowed, refused.Message), (foretold.Code, foretold.Message));

        var its = Spec.Replace("\"name\"", "\"queue\":\"nightly\",\"name\"", StringComparison.Ordinal);
        Assert.Equal(SubmitOutlook.Starts, (await lepton.DryRunAsync(its)).Outcome);
    }

    [Fact]
    public async Task A_bad_spec_is_refused_as_at_submit()
    {
        var failed = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().DryRunAsync("{}"));
        Assert.Equal(ProblemCodes.InvalidSpec, failed.Code);
    }
}
