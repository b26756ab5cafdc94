using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

/// <summary>Where callers sign in, a submit may name the artifacts that its team has, wherever they lie.</summary>
public sealed class ArtifactRightsTests
{
    private static readonly string s_ours = new('a', 64);
    private static readonly string s_theirs = new('b', 64);
    private static readonly string s_nobodys = new('c', 64);
    private static readonly Caller s_nlp = new(new TenantId("nlp"), "ada", ["submitter"]);

    private readonly FakeFleet _fleet = new()
    {
        TeamArtifacts = [(FakeFleet.East, "nlp", s_ours), (FakeFleet.East, "vision", s_theirs), (FakeFleet.South, "vision", s_theirs)],
    };

    [Fact]
    public async Task Takes_what_the_team_has_here_or_elsewhere()
    {
        var far = new string('d', 64);
        _fleet.TeamArtifacts!.Add((FakeFleet.South, "nlp", far));
        await Submit(s_nlp, Files(s_ours.ToUpperInvariant()));
        await Submit(s_nlp, Files(far));
        await Submit(s_nlp, Inputs(far, s_ours, far));
    }

    [Fact]
    public async Task What_another_team_has_is_refused_in_the_words_for_what_nobody_has()
    {
        var theirs = await Refusal(Files(s_theirs));
        var nobodys = await Refusal(Files(s_nobodys));
        Assert.Equal(ProblemCodes.InvalidSpec, theirs.Code);
        Assert.Equal("files", Assert.Single(theirs.Problem.Errors!.Value).Path);
        Assert.Contains("is not an artifact that your team has", theirs.Message, StringComparison.Ordinal);
        Assert.Equal((nobodys.Message.Replace('c', 'b'), nobodys.Problem.Status), (theirs.Message.Replace('c', 'b'), theirs.Problem.Status));
        Assert.DoesNotContain(_fleet.Asked, asked => asked.Message is SubmitJob);
    }

    [Fact]
    public async Task Says_each_place()
    {
        var refused = await Refusal(Inputs(s_ours, s_theirs, s_nobodys));
        Assert.Equal(["inputs.parts[1]", "inputs.parts[2]"], refused.Problem.Errors!.Value.Select(error => error.Path));
    }

    [Fact]
    public async Task Operators_may_use_all_and_so_may_everybody_where_nobody_signs_in()
    {
        await Submit(s_nlp with { Roles = ["operator"] }, Files(s_theirs));
        _fleet.TeamArtifacts = null;
        await Submit(s_nlp, Files(s_theirs));
    }

    [Fact]
    public async Task A_silent_region_counts_only_for_what_no_other_has()
    {
        _fleet.Silent.Add(FakeFleet.West);
        await Submit(s_nlp, Files(s_ours));
        var theirs = await Refusal(Files(s_theirs));
        var nobodys = await Refusal(Files(s_nobodys));
        Assert.Equal(ProblemCodes.RegionUnreachable, theirs.Code);
        Assert.NotNull(theirs.RetryAfter);
        Assert.Equal(nobodys.Message.Replace(s_nobodys, s_theirs, StringComparison.Ordinal), theirs.Message);
    }

    [Fact]
    public async Task A_dry_run_says_what_a_submit_would_say()
    {
        _fleet.Outlook = (region, _) => new Outlooks(region, []);
        Assert.Null((await Foretold(Files(s_ours))).RefusedFor);
        var spec = Inputs(s_ours, s_theirs, s_nobodys);
        Assert.Equal((await Refusal(spec)).Message, (await Foretold(spec)).RefusedFor);
    }

    /// <summary>Programs of earlier versions name folders so that they have not sent yet.</summary>
    [Fact]
    public async Task A_dry_run_takes_files_that_may_still_be_sent()
    {
        _fleet.Outlook = (region, _) => new Outlooks(region, []);
        var outlook = await Foretold(Files(s_theirs));
        Assert.Null(outlook.RefusedFor);
        Assert.Equal(["files: your team does not have this artifact yet. Unless it is sent before, the job is refused."], outlook.Notes!.Value);
        Assert.Null((await Foretold(Files(s_ours))).Notes);
    }

    [Fact]
    public async Task A_dry_run_says_what_it_could_not_check()
    {
        _fleet.Outlook = (region, _) => new Outlooks(region, []);
        _fleet.Silent.Add(FakeFleet.West);
        Assert.Null((await Foretold(Files(s_ours))).Notes);
        var outlook = await Foretold(Files(s_theirs));
        Assert.Null(outlook.RefusedFor);
        Assert.Equal(
            ["files: it was not checked whether your team has this artifact, as region eu-west does not answer."],
            outlook.Notes!.Value);
    }

    [Fact]
    public async Task What_was_accepted_is_not_judged_again()
    {
        await Submit(s_nlp, Files(s_ours));
        _fleet.TeamArtifacts!.Clear();                  // its retention is over
        var job = JobIds.FromKey(FakeFleet.East, s_nlp.Team, "tasks", "k");
        _fleet.Answer(Address.Of(job), message => message is SubmitJob ? new JobAccepted(job, 1, Replayed: true) : FakeFleet.AJob(id: job));
        Assert.True((await _fleet.Client().For(s_nlp).SubmitAsync(Files(s_ours), new SubmitOptions("k"))).Replayed);
    }

    [Fact]
    public async Task A_retry_runs_with_what_was_accepted()
    {
        var job = FakeFleet.AJob(phase: JobPhase.Failed);
        var group = job.Spec.Groups[0];
        var template = group.Template with { Files = new InputRef($"artifact:{s_nobodys}", null, 0) };
        _fleet.Put(job with { Spec = job.Spec with { Tenant = s_nlp.Team, Groups = [group with { Template = template }] } });
        var next = JobIds.FromKey(FakeFleet.East, s_nlp.Team, "retries", "k");
        _fleet.Answer(Address.Of(next), message => message is SubmitJob ? new JobAccepted(next, 1, false) : null);
        var again = await _fleet.Client().For(s_nlp).RetryJobAsync(job.Job.ToString(), new RetryOptions(false, "k"));
        Assert.Equal(next.ToString(), again.Job);
    }

    private static string Files(string sha256) => $$"""
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"t","files":"artifact:{{sha256}}","run":{"command":["true"]} }
        """;

    private static string Inputs(params string[] hashes) => $$"""
        {"apiVersion":"lepton.dev/v1","kind":"Job","name":"j","inputs":{"parts":[{{string.Join(',', hashes.Select(hash => $"\"artifact:{hash}\""))}}]},
         "tasks":[{"name":"t","split":{"by":"inputs","of":"parts"},"run":{"command":["cat","${input}"]} }] }
        """;

    private Task<SubmitOutlook> Foretold(string spec) => _fleet.Client().For(s_nlp).DryRunAsync(spec);

    private async Task<LeptonException> Refusal(string spec) =>
        await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().For(s_nlp).SubmitAsync(spec, new SubmitOptions("k")));

    private async Task Submit(Caller caller, string spec)
    {
        var job = JobIds.FromKey(FakeFleet.East, caller.Team, "tasks", "k");
        _fleet.Answer(Address.Of(job), message => message is SubmitJob submit ? new JobAccepted(job, submit.Spec.TaskCount, false) : null);
        Assert.Equal(job.ToString(), (await _fleet.Client().For(caller).SubmitAsync(spec, new SubmitOptions("k"))).Job);
    }
}
