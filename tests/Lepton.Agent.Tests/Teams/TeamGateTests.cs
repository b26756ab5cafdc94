using Lepton.Agent.Teams;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Teams;

/// <summary>An agent that cannot switch users: other users cannot enter the folder above its state.</summary>
public sealed class TeamGateTests : IDisposable
{
    private readonly string _closed = Directory.CreateTempSubdirectory("lepton-teams-").FullName;

    public void Dispose() => Directory.Delete(_closed, recursive: true);

    [Theory]
    [InlineData(false, false, TeamIsolation.None)]
    [InlineData(true, false, TeamIsolation.Exclusive)]
    [InlineData(true, true, TeamIsolation.None)]
    public async Task The_default_follows_what_the_region_requires_now(
        bool hasSignIn, bool namesTeams, TeamIsolation chosen)
    {
        var gate = await Open(new TeamOptions { Only = namesTeams ? [new TenantId("vision")] : [] }, !hasSignIn);

        await gate.Follow(hasSignIn, null);
        await gate.Follow(null, null);      // a silo that does not say

        Assert.Equal(new TeamMode(chosen, null), gate.Mode);
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData(null, true, true)]
    [InlineData(TeamIsolation.Exclusive, false, true)]
    [InlineData(TeamIsolation.None, false, false)]
    public async Task With_sign_in_root_runs_no_task_unless_it_is_told_to(
        TeamIsolation? asked, bool namesTeams, bool refuses)
    {
        await using var bench = new Bench();
        var task = bench.Assignment(["true"]);
        var options = new TeamOptions { Isolation = asked, Only = namesTeams ? [task.Run.Tenant] : [] };
        var gate = await Open(options, withSignIn: false, isRoot: true);
        Assert.Null(await gate.Enter(task));

        await gate.Follow(true, null);

        var refusal = await Record.ExceptionAsync(() => gate.Enter(task));
        Assert.Equal(refuses, refusal?.Message.Contains("--team-isolation none", StringComparison.Ordinal) == true);
        Assert.Equal(refuses, gate.Mode.ForbidsRoot);
        await gate.Follow(false, null);
        Assert.Null(await gate.Enter(task));
    }

    [Fact]
    public async Task It_does_not_start_without_the_users_that_were_asked_for()
    {
        var options = new TeamOptions { Isolation = TeamIsolation.Users };

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => Open(options, false));

        Assert.StartsWith("Tasks cannot run as users of their teams", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exclusive_agent_starts_no_second_team_whatever_its_region_says()
    {
        await using var bench = new Bench(teams: _ => new TeamGate([], TeamIsolation.Exclusive, null));
        Assignment Of(string team, string script) =>
            bench.Assignment(["/bin/sh", "-c", script], run: run => run with { Tenant = new TenantId(team) });
        var vision = Of("vision", "echo up >up; exec sleep 600");
        bench.Host.Start(vision);
        await Within.Line(bench.InTask(vision.Attempt, "work/up"));

        Assert.Contains("one team at a time", (await bench.Run(Of("nlp", "true"))).Message, StringComparison.Ordinal);

        bench.Host.Stop(vision.Attempt, AttemptEndCause.Cancelled, TimeSpan.FromSeconds(30));
        await bench.Reports.HasEnded(vision.Attempt);
        Assert.Equal(AttemptEndCause.Completed, (await bench.Run(Of("nlp", "true"))).Cause);
    }

    [Theory]
    [InlineData("{range: 80000-80009, groups: [video], teams: {vision: svc-vision}}", null)]
    [InlineData("range: 5-10", "from 1000 on")]
    [InlineData("users: {}", "line 1")]
    public void Reads_the_file_of_users_or_names_its_fault(string text, string? fault)
    {
        var (path, errors) = (Path.Combine(_closed, "teams.yaml"), new List<string>());
        File.WriteAllText(path, text);
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(path, UnixFileMode.UserRead);

        var file = TeamUsersFile.Read(path, errors);

        if (fault is null) Assert.Equal((80_009u, "svc-vision"), (file!.Range.Last, file.Teams[new("vision")]));
        else Assert.Contains(fault, Assert.Single(errors), StringComparison.Ordinal);
    }

    private Task<TeamGate> Open(TeamOptions options, bool withSignIn, bool isRoot = false) => TeamGate.Open(
        options.Only,
        new TeamPolicy(options, Path.Combine(_closed, "state"), NullLogger.Instance) { IsRoot = isRoot },
        withSignIn);
}
