using Lepton.Agent.Tests.Containers;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>A program that handles SIGTERM keeps its workers, whatever has started it.</summary>
[IntegrationTier]
public sealed class WorkerGraceTests
{
    /// <summary>It saves only if its worker still answers, and it leaves another worker behind.</summary>
    private const string Trainer = """
        import os, signal, subprocess, sys, time
        worker = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        subprocess.Popen(["sleep", "600"], stdout=subprocess.DEVNULL)
        def stop(*_):
            print("a", file=open("asked", "w"), flush=True)
            while not os.path.exists("go"): time.sleep(0.05)
            if worker.communicate(b"state")[0] == b"state":
                print("state", file=open(os.environ["CHECKPOINT_DIR"] + "/state", "w"), flush=True)
            sys.exit("asked to stop")
        signal.signal(signal.Signals["SIG" + os.environ.get("SAVE_AT", "TERM")], stop)
        print("r", file=open("ready", "w"), flush=True)
        while True: time.sleep(0.05)
        """;

    /// <summary>Like torchrun, it signals the groups of all ranks at SIGTERM and when one rank exits.</summary>
    private const string Launcher = """
        import contextlib, os, signal, subprocess, sys, time
        asked, env = [], {**os.environ, os.environ.get("MARK", "TORCHELASTIC_RUN_ID"): "none"}
        signal.signal(signal.SIGTERM, lambda *_: asked.append(1))
        ranks = [subprocess.Popen(rank.split(), env=env, start_new_session=True) for rank in sys.argv[1:]]
        while not asked and all(rank.poll() is None for rank in ranks): time.sleep(0.005)
        for rank in ranks:
            with contextlib.suppress(OSError): os.killpg(rank.pid, signal.SIGTERM)
        for rank in ranks: rank.wait()
        sys.exit(1)
        """;

    [Theory]
    [InlineData("exec python3 train.py")]
    [InlineData("python3 train.py; true")]
    [InlineData("timeout 600 python3 train.py | cat")]
    [InlineData("exec python3 launch.py 'python3 train.py'")]
    [InlineData("python3 launch.py 'sleep 600' 'python3 train.py'; true")]
    [InlineData("exec python3 launch.py 'sleep 600' 'python3 train.py'", "img")]
    [InlineData("MARK=PMIX_RANK python3 launch.py 'python3 train.py'; sleep 600")]
    [InlineData("SAVE_AT=USR1 python3 train.py | cat; sleep 600", null, "USR1")]
    [InlineData("SAVE_AT=INT exec python3 launch.py 'python3 train.py'", null, "INT")]
    [InlineData("python3 train.py; true", null, "USR2")]
    public async Task Its_last_checkpoint_is_kept_and_abandoned_workers_end(
        string script, string? image = null, string? signal = null)
    {
        using var engine = new FakeEngine("img");
        await using var bench = new Bench(containers: engine.Of);
        var files = $"cat >train.py <<'E'\n{Trainer}\nE\ncat >launch.py <<'E'\n{Launcher}\nE\n";
        var assignment = bench.Assignment(
            ["sh", "-c", files + script], task => task with { Image = image, StopSignal = signal });
        bench.Host.Start(assignment);
        await Within.Line(bench.InTask(assignment.Attempt, "work/ready"));

        bench.Host.Stop(assignment.Attempt, AttemptEndCause.Preempted, TimeSpan.FromHours(1));
        await Within.Line(bench.InTask(assignment.Attempt, "work/asked"));
        await File.WriteAllTextAsync(bench.InTask(assignment.Attempt, "work/go"), "");

        var end = await bench.Reports.HasEnded(assignment.Attempt);
        Assert.True(end.CheckpointRef is not null, $"{end.Message} {bench.Data.Log(assignment.Attempt)}");
    }
}
