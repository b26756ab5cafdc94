using Lepton.Agent.Processes;
using Lepton.Agent.Teams;
using Lepton.Agent.Tests.Kit;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Agent.Tests.Sessions;

/// <summary>Sessions in tasks that are processes of the machine.</summary>
[IntegrationTier]
public sealed class ProcessSessionTests : SessionContract
{
    [Fact]
    public async Task A_pause_stops_even_a_command_without_variables_and_lets_no_new_one_in()
    {
        var attempt = await Start();
        using var session = await Desk.Exec(attempt, "exec env -i /bin/sh -c 'echo $$; read word; echo $word'");
        await session.Until("\n");
        var pid = int.Parse(session.Text, null);

        Bench.Host.Pause(attempt);
        await Within.So(() => ProcStat.Read(pid)?.State == 'T', "the command to stop");
        Assert.Contains("is paused", await Desk.Refusal(attempt, "exec"), StringComparison.Ordinal);

        Bench.Host.Resume(attempt, TimeSpan.Zero);
        await session.Type("on\n");
        Assert.Equal(new SessionMessage.Exit(0), await session.End());
        Assert.EndsWith("on\n", session.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_program_has_the_exit_code_of_a_shell()
    {
        using var session = await Desk.Open(await Start(), "exec?command=no-such-program");

        Assert.Equal(new SessionMessage.Exit(127), await session.End());
        Assert.Contains("no-such-program: not found", session.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_runs_as_the_user_of_its_team_and_owns_its_streams()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can switch users.");
        await using var bench = new Bench(teams: state =>
        {
            TeamFolders.Open(state);
            return new TeamGate([], TeamIsolation.Users, TeamUsers.Open(state, new()).GetAwaiter().GetResult());
        });
        await using var desk = await SessionDesk.Of(bench.Host);
        var task = bench.Assignment(["/bin/sh", "-c", "id -u >user; exec sleep 600"]);
        bench.Host.Start(task);
        await bench.Reports.HasStarted(task.Attempt);
        var user = await Within.Line(bench.InTask(task.Attempt, "work/user"));

        Assert.NotEqual("0", user);
        Assert.Equal($"{user}\n", await desk.Output(task.Attempt, "id -u >/dev/stdout"));
        using var terminal = await desk.Exec(task.Attempt, "id -u >$(tty)", new WindowSize(24, 80));
        await terminal.Until(user);
    }

    private protected override Task<Bench> NewBench() => Task.FromResult(new Bench());

    private protected override string Counter(int port) => $$"""
        perl -MIO::Socket::INET -e '
          $server = IO::Socket::INET->new(Listen => 1, LocalAddr => "127.0.0.1:{{port}}", ReuseAddr => 1);
          $caller = $server->accept; close $server; undef $/; print $caller length <$caller>; close $caller; sleep 600'
        """;
}
