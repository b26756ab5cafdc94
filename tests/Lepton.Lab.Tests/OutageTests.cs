using Lepton.Lab.Tests.Kit;

namespace Lepton.Lab.Tests;

/// <summary>Trouble of the agent, the engine or the machine is never a task's result.</summary>
public abstract class OutageTests(MachineLab lab, int version) : MachineTest(lab, version)
{
    private const string Restores = """cat "$RESTORE_FROM/step" 2>/dev/null""";
    private const string Waits = "echo began $LEPTON_ATTEMPT; sleep 3600 & wait";

    [Fact]
    public async Task Tasks_and_their_limits_outlive_a_stop_and_a_kill_of_the_agent()
    {
        var jobs = await BeginBoth($"echo kept >/dev/shm/note; {Sleeps}");

        await Node.Run("systemctl stop lepton-agent; systemctl daemon-reload; systemctl start lepton-agent");
        await Node.HasJoined();
        var killed = await Node.AgentPid();
        await Node.Run($"kill -9 {killed}");
        await Shell.Until(Node.AgentPid, pid => pid != killed && pid != "0");
        await Node.HasJoined();

        foreach (var job in jobs) Assert.Equal("1 kept", await job.Exec("echo $LEPTON_ATTEMPT $(cat /dev/shm/note)"));
        Assert.Equal("opens ctl.", await jobs[0].Exec(OpensDevices));
    }

    [Fact]
    public async Task A_scope_that_somebody_has_stopped_comes_back()
    {
        await Node.Run("systemctl stop 'lepton-tasks-*.scope'");
        await Node.Until("ls /sys/fs/cgroup/system.slice/lepton-tasks-*.scope/lepton-attempts");

        var job = await Begin();
        Assert.Contains(".scope/lepton-attempts/", await job.Exec("cat /proc/self/cgroup"));
        Assert.Equal($"{128 << 20}", await job.Exec("cat /sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)/memory.max"));
    }

    [Fact]
    public async Task Tasks_pause_at_the_end_of_the_lease_and_thaw_when_the_region_answers()
    {
        const string Counts = """
            echo $(pgrep -cxf -r T 'sleep 3600') $(cat /sys/fs/cgroup/system.slice/docker-*.scope/cgroup.freeze)
            """;
        var jobs = await BeginBoth();

        await Node.Run($"ip route add unreachable {MachineLab.RegionAddress}");
        try
        {
            await Shell.Until(() => Node.Run(Counts), frozen => frozen == "2 1");
        }
        finally
        {
            await Node.Run($"ip route del {MachineLab.RegionAddress}");
        }

        await Shell.Until(() => Node.Run(Counts), frozen => frozen == "0 0");
        foreach (var job in jobs) await job.RunsItsFirstAttempt();
    }

    [Fact]
    public async Task A_container_stops_computing_without_a_lease_although_Docker_hangs()
    {
        const string IsFrozen = """
            grep 1 /sys/fs/cgroup/system.slice/docker-*.scope/cgroup.freeze || pgrep -xf -r T 'sleep 3600'
            """;
        const string Docker = "$(cat /run/docker.pid)";
        var job = await Begin(Sleeps, $"--image {Machine.Image}");

        await Node.Run($"ip route add unreachable {MachineLab.RegionAddress}; kill -STOP {Docker}");
        try
        {
            await Node.Until(IsFrozen);
        }
        finally
        {
            await Node.Run($"kill -CONT {Docker}; ip route del {MachineLab.RegionAddress}");
        }

        await job.RunsItsFirstAttempt();
        await Node.Until($"! ({IsFrozen})");
    }

    [Fact]
    public async Task A_restart_of_Docker_is_no_result()
    {
        var options = $"--image {Machine.Image}";
        LabJob[] jobs = [await Begin($"trap 'exit 0' TERM; {Waits}", options), await Begin(Waits, options)];

        await Node.Run("systemctl restart docker");

        foreach (var job in jobs)
        {
            await job.FirstAttemptEnds("Preempted", "NodeLost");
            Assert.NotEqual("1", await job.Exec("echo $LEPTON_ATTEMPT"));
        }
    }

    [Fact]
    public async Task A_reboot_preempts_tasks_and_keeps_what_they_save()
    {
        const string Saves = "trap 'sleep 3; echo saved >$CHECKPOINT_DIR/step; exit 0' TERM";
        var jobs = await BeginBoth($"{Restores}; {Saves}; {Waits}", "--set checkpoint.every=1h");

        await Node.Power("stop");

        foreach (var job in jobs) Assert.Contains("was shut down", await job.FirstAttemptEnds("Preempted"));
        await Node.Power("boot");
        foreach (var job in jobs) await job.Prints("saved");
    }

    [Fact]
    public async Task After_a_power_cut_tasks_continue_from_their_checkpoints()
    {
        await Node.Run("sync");
        var script = $"{Restores} || echo saved >$CHECKPOINT_DIR/step; {Waits}";
        var jobs = await BeginBoth(script, "--set checkpoint.every=5s");
        foreach (var job in jobs)
        {
            await Shell.Until(
                () => Lab.TryLepton("checkpoints", $"{job.Id}/0", "--download", job.Id), got => got.Exit == 0);
        }

        await Node.Power("cut");
        await Node.Power("boot");

        foreach (var job in jobs) await job.Prints("saved");
    }
}

[Collection("Debian 12")]
public sealed class OutageTestsOnDebian12(MachineLab lab) : OutageTests(lab, 12);

[Collection("Debian 13")]
public sealed class OutageTestsOnDebian13(MachineLab lab) : OutageTests(lab, 13);
