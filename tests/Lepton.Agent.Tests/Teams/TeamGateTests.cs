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
    public async Task The_default_follows_from_how_it_joined(bool withSignIn, bool namesTeams, TeamIsolation chosen)
    {
        var options = new TeamOptions { Only = namesTeams ? [new TenantId("vision")] : [] };

        Assert.Equal(chosen, (await Open(options, withSignIn)).Isolation);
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

    private Task<TeamGate> Open(TeamOptions options, bool withSignIn) =>
        TeamGate.Open(options, Path.Combine(_closed, "state"), withSignIn, NullLogger.Instance);
}
