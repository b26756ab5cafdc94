using Lepton.Agent.Attempts;
using Lepton.Agent.Containers;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Agent.Tests.Runners;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Containers;

/// <summary>A real Podman behind a script that holds every call while a file exists.</summary>
[IntegrationTier]
public sealed class SlowEngineTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_container_computes_beyond_its_lease_while_the_engine_hangs(bool pauses)
    {
        var (podman, hasInit) = await PodmanRunnerTests.Podman;
        await using var bench = new Bench(containers: state => new(EngineKind.Podman, $"{state}/slow", state, hasInit));
        var slow = $"{bench.Folder}/slow";
        WholeFile.Write(slow, $"""
            #!/bin/sh
            echo "$1" >>"$0.calls"
            while [ -e "$0.hangs" ]; do sleep 0.2; done
            exec '{podman}' "$@"
            """);
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(slow, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var task = bench.Assignment(
            ["/bin/sh", "-c", "trap '' TERM; echo up >up; exec sleep 600"],
            plain => (pauses ? plain : Bench.Stopping(plain)) with
            {
                Image = PodmanImage.Name,
                Demand = new(new(500, 64 << 20)),
            });
        bench.Host.Start(task);
        await Within.Line(bench.InTask(task.Attempt, "work/up"));

        // Only the container has the task's variables, and the command is its youngest process.
        var pid = ProcFile.Pids().Where(one => ProcFile.Variable(one, "LEPTON_TASK_ID") == task.Run.Task.ToString())
            .MaxBy(one => (ProcStat.Read(one)?.StartTicks, one));
        WholeFile.Write($"{slow}.hangs", "");
        try
        {
            await bench.ShortenLease(TimeSpan.FromSeconds(1));
            await Within.So(
                () => pauses ? ProcStat.Read(pid)?.State == 'T' : ProcStat.Read(pid) is not { IsLiving: true },
                "the command computes no more");
            if (!pauses) return;
            await Within.So(() => File.ReadLines($"{slow}.calls").Contains("pause"), "the engine is asked");
            var folder = AttemptFolder.Of(bench.Folder, task.Attempt);
            await AttemptContainer.Pause(folder, pid);
            Assert.Single(File.ReadLines($"{slow}.calls"), "pause");
        }
        finally
        {
            File.Delete($"{slow}.hangs");
            bench.Host.Stop(task.Attempt, AttemptEndCause.Cancelled, null);
            await bench.Reports.HasEnded(task.Attempt);

            // The request to pause outlives the attempt, and each of its calls writes into the bench's folder.
            var scripts = AttemptFolder.Of(bench.Folder, task.Attempt).Path;
            await Within.So(
                () => !ProcFile.Pids().Any(one => ProcFile.Arguments(one) is [_, var script, ..]
                    && (script == slow || script.StartsWith(scripts, StringComparison.Ordinal))),
                "the request to pause has ended");
        }
    }
}
