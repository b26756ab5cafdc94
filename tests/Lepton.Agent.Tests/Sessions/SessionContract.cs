using System.Text;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Links;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Sessions;

/// <summary>What sessions do in every kind of task.</summary>
public abstract class SessionContract : IAsyncLifetime
{
    private const string Waits = "echo up >up; until [ -e go ]; do sleep 0.2; done";

    private protected Bench Bench { get; private set; } = null!;

    private protected SessionDesk Desk { get; private set; } = null!;

    /// <summary>Prefixes the programs that an image has only as parts of busybox.</summary>
    private protected virtual string Tool => "";

    public async ValueTask InitializeAsync()
    {
        Bench = await NewBench();
        Desk = await SessionDesk.Of(Bench.Host);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (Desk is null) return;
        foreach (var (attempt, _) in Bench.Host.Living) Bench.Host.Stop(attempt, AttemptEndCause.Cancelled, null);
        await Within.Limit(Bench.Host.Drained(), "the tasks to end");
        await Desk.DisposeAsync();
        await Cleaned();
        await Bench.DisposeAsync();
    }

    [Fact]
    public async Task A_command_has_the_variables_secrets_and_folder_of_its_task_also_under_the_next_agent()
    {
        const string script = "echo $COLOUR $TOKEN $LEPTON_TASK_ID; ls up";
        Bench.Data.SecretValues["TOKEN"] = "hush";
        var attempt = await Start(Waits, task => task with
        {
            Env = task.Env.Add("COLOUR", "green"),
            Secrets = System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", "t"),
        });
        var expected = $"green hush {attempt.Task}\nup\n";
        Assert.Equal(expected, await Desk.Output(attempt, script));

        var next = Bench.Parts.NewHost(new Reports());
        await next.Recover((_, _, _) => { });
        await using var later = await SessionDesk.Of(next);

        Assert.Equal(expected, await later.Output(attempt, script));
        var record = await File.ReadAllTextAsync(Bench.InTask(attempt, "setting.json"));
        Assert.DoesNotContain("hush", record, StringComparison.Ordinal);
        next.Stop(attempt, AttemptEndCause.Cancelled, null);
        await Within.Limit(next.Drained(), "the task to end");
    }

    [Fact]
    public async Task Pipes_carry_any_bytes_and_keep_stderr_and_the_exit_code_apart()
    {
        var bytes = new byte[1 << 20];
        new Random(1).NextBytes(bytes);
        using var session = await Desk.Exec(await Start(Waits), $"{Tool}cat; echo done >&2; exit 7");

        var end = session.End();
        await session.Socket.Send(bytes);
        await session.Socket.SendEof();

        Assert.Equal(new SessionMessage.Exit(7), await end);
        Assert.Equal("done\n", session.Errors);
        Assert.True(bytes.AsSpan().SequenceEqual(session.Bytes));
    }

    [Fact]
    public async Task A_terminal_has_the_size_of_the_window_and_takes_Ctrl_C()
    {
        var script = $"trap 'exit 5' INT; while :; do {Tool}stty size; sleep 0.2; done";
        using var session = await Desk.Exec(await Start(Waits), script, new WindowSize(31, 97));
        await session.Until("31 97");

        await session.Socket.SendSize(new WindowSize(40, 120));
        await session.Until("40 120");
        await session.Type("\u0003");

        Assert.Equal(new SessionMessage.Exit(5), await session.End());
    }

    [Fact]
    public async Task All_that_a_command_has_started_ends_when_its_caller_leaves()
    {
        var attempt = await Start(Waits);
        var session = await Desk.Exec(attempt, $"{Tool}setsid sleep 601 & sleep 601 & wait");
        await Within.So(() => Sleepers(attempt).Count == 2, "both programs to run");

        session.Dispose();

        await Within.So(() => Sleepers(attempt).Count == 0, "both programs to end");
        Assert.Equal("alive\n", await Desk.Output(attempt, "echo alive"));
    }

    [Fact]
    public async Task A_command_is_gone_when_the_end_of_its_task_is_reported_and_has_not_succeeded()
    {
        var attempt = await Start(Waits);
        using var session = await Desk.Exec(attempt, "exec sleep 601");
        await Within.So(() => Sleepers(attempt).Count == 1, "the command to run");
        var pid = Sleepers(attempt)[0];

        await File.WriteAllTextAsync(Bench.InTask(attempt, "work/go"), "");

        Assert.Equal(AttemptEndCause.Completed, (await Bench.Reports.HasEnded(attempt)).Cause);
        Assert.False(ProcStat.Read(pid) is { IsLiving: true });
        Assert.True(await session.End() is SessionMessage.Error or SessionMessage.Exit { Code: not 0 });
        Assert.Contains("has ended", await Desk.Refusal(attempt, "exec"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_own_port_of_a_task_is_forwarded_and_each_direction_closes_by_itself()
    {
        var port = ReservedPorts.Next();
        var (owner, other) = (await Start(Counter(port)), await Start(Waits));
        await Within.So(() => Listens(owner, port), "the task to listen");

        var refusal = await Desk.Refusal(other, $"ports/{port}");
        Assert.Contains($"listens on port {port}", refusal, StringComparison.Ordinal);
        (await Desk.Open(owner, $"ports/{port}?probe=true")).Dispose();
        using var session = await Desk.Open(owner, $"ports/{port}");
        await session.Socket.Send(new byte[100_000]);
        await session.Socket.SendEof();

        var answer = Assert.IsType<SessionMessage.Bytes>(await session.Receive());
        Assert.Equal("100000", Encoding.ASCII.GetString(answer.Content.Span).Trim());
        Assert.IsType<SessionMessage.Eof>(await session.End());
    }

    [Fact]
    public async Task A_stalled_attempt_runs_its_dump_command_into_the_log_and_gets_no_grace()
    {
        Bench.Data.SecretValues["TOKEN"] = "hush-hush";
        var attempt = await Start(Waits, task => task with
        {
            Secrets = System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", "t"),
            Progress = new(null, TimeSpan.FromHours(1))
            {
                OnStall = ["/bin/sh", "-c", "echo $TOKEN $LEPTON_TASK_ID; ls up >&2; exit 3"],
            },
        });

        Bench.Host.Stop(attempt, AttemptEndCause.Stalled, TimeSpan.FromHours(1));

        var (end, log) = (await Bench.Reports.HasEnded(attempt), Bench.Data.Log(attempt));
        Assert.Equal((AttemptEndCause.Stalled, "It was killed."), (end.Cause, end.Message));
        Assert.Contains($" {attempt.Task}\nup\n[lepton: progress.onStall ended with exit code 3]", log);
        Assert.DoesNotContain("hush", log, StringComparison.Ordinal);
    }

    private protected abstract Task<Bench> NewBench();

    /// <summary>Completes when the runner has left nothing outside of the bench.</summary>
    private protected virtual Task Cleaned() => Task.CompletedTask;

    private protected virtual TaskTemplate OfRunner(TaskTemplate template) => template;

    private protected virtual bool Listens(AttemptId attempt, int port) => Linux.Ports.HolderOf(port) is not null;

    /// <summary>Returns a script that takes one connection, and answers with the count of its bytes.</summary>
    private protected abstract string Counter(int port);

    private protected async Task<AttemptId> Start(string script = Waits, Func<TaskTemplate, TaskTemplate>? and = null)
    {
        var assignment = Bench.Assignment(["/bin/sh", "-c", script], task => OfRunner(and?.Invoke(task) ?? task));
        Bench.Host.Start(assignment);
        await Bench.Reports.HasStarted(assignment.Attempt);
        if (script == Waits) await Within.Line(Bench.InTask(assignment.Attempt, "work/up"));
        return assignment.Attempt;
    }

    private static List<int> Sleepers(AttemptId attempt) =>
    [
        .. ProcFile.Pids().Where(pid => ProcFile.Arguments(pid) is ["sleep", "601"]
            && ProcFile.Variable(pid, ProcessIdentity.Marker) == attempt.ToString()),
    ];
}
