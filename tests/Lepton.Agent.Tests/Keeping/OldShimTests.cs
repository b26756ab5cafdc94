using System.Diagnostics;
using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>
/// Tasks that the agent of release 0.1 started, each under a shell of its own (its script lies beside this file), in the hands of this one.
/// </summary>
[IntegrationTier]
public sealed class OldShimTests : IAsyncDisposable
{
    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task Goes_on_and_its_end_is_reported()
    {
        var assignment = await Start("echo one; echo r >ready; while [ ! -e go ]; do sleep 0.05; done; echo two; exit 4");

        await _bench.Host.Recover((_, _, end) => Assert.Null(end));
        await File.WriteAllTextAsync(_bench.InTask(assignment.Attempt, "work/go"), "");
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal((AttemptEndCause.ExitNonZero, 4), (end.Cause, end.ExitCode));
        Assert.Equal("one\ntwo\n", _bench.Data.Log(assignment.Attempt));
    }

    [Fact]
    public async Task Is_stopped_with_its_grace()
    {
        var assignment = await Start("trap 'echo s >saved; exit 3' TERM; echo r >ready; while :; do sleep 0.05; done");
        await _bench.Host.Recover((_, _, _) => { });

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));
        var end = await _bench.Reports.HasEnded(assignment.Attempt);

        Assert.Equal((AttemptEndCause.Preempted, 3), (end.Cause, end.ExitCode));
        Assert.Equal("s", WholeFile.Line(_bench.InTask(assignment.Attempt, "work/saved")));
    }

    [Fact]
    public async Task That_ended_meanwhile_is_reported_from_its_files()
    {
        var assignment = await Start("echo r >ready; exit 0");
        await Within.Line(_bench.InTask(assignment.Attempt, "exit"));

        await _bench.Host.Recover((_, _, _) => { });

        Assert.Equal(AttemptEndCause.Completed, (await _bench.Reports.HasEnded(assignment.Attempt)).Cause);
    }

    [Fact]
    public async Task Is_stopped_without_any_grace()
    {
        var assignment = await Start("echo r >ready; exec sleep 600");
        await _bench.Host.Recover((_, _, _) => { });

        _bench.Host.Stop(assignment.Attempt, AttemptEndCause.Cancelled, null);

        Assert.Equal(AttemptEndCause.Cancelled, (await _bench.Reports.HasEnded(assignment.Attempt)).Cause);
    }

    [Fact]
    public async Task Still_reads_the_deadline_that_this_agent_writes()
    {
        var assignment = await Start("echo r >ready; exec sleep 600");
        await _bench.Host.Recover((_, _, _) => { });
        var shim = ProcessIdentity.Read(_bench.InTask(assignment.Attempt, "pid"))!.Value.Pid;
        await Within.So(() => SleepOfWatcher(shim) > 0, "the shim sleeps until the deadline it knows");

        // It reads the file again when its sleep ends.
        _bench.Deadline.Renew(_bench.Clock.GetUtcNow() + TimeSpan.FromSeconds(2));
        Native.Kill(SleepOfWatcher(shim)!.Value, Native.SigKill);

        Assert.Equal(AttemptEndCause.LeaseExpired, (await _bench.Reports.HasEnded(assignment.Attempt)).Cause);
    }

    /// <summary>The only grandchild of a shim whose command has no children.</summary>
    private static int? SleepOfWatcher(int shim) => ProcFile.Pids()
        .Select(pid => ProcStat.Read(pid))
        .FirstOrDefault(stat => stat is { } one && one.Session == shim && one.Pid != shim && one.Parent != shim)?.Pid;

    /// <summary>As the launcher of that release did.</summary>
    private async Task<Assignment> Start(string script)
    {
        var assignment = _bench.Assignment(["sh", "-c", script]);
        var folder = AttemptFolder.Of(_bench.Folder, assignment.Attempt);
        folder.Create(assignment);
        var shim = RepositoryRoot.PathOf("tests", "Lepton.Agent.Tests", "Keeping", "shim-of-0.1.sh");
        var start = new ProcessStartInfo("setsid", ["/bin/sh", shim, folder.Path, _bench.Deadline.Path, "100", "--", "sh", "-c", script]) { WorkingDirectory = folder.Work };
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        start.Environment[ProcessIdentity.Marker] = assignment.Attempt.ToString();
        using var process = Process.Start(start)!;
        await Within.Line(_bench.InTask(assignment.Attempt, "work/ready"));
        return assignment;
    }
}
