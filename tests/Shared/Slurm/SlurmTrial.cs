using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Tests.Shared;

/// <summary>The steps that the test of the page on Slurm and the benchmark share.</summary>
internal sealed class SlurmTrial(SlurmRegion region)
{
    /// <summary>The command exits with 3 while the task waits.</summary>
    public const string Explain = "explain train || [ $? = 3 ]";

    /// <summary>Its members die of SIGTERM at once, and succeed when the file "cancelled" exists.</summary>
    private const string Gang = """
        apiVersion: lepton.dev/v1
        kind: Gang
        name: pair
        gang: {size: 2}
        resources: {gpus: 1}
        timeLimit: 30m
        run: {script: '[ -e ~/cancelled ] || { touch ~/rank-$RANK; exec sleep 1800; }'}
        """;

    private const string Preempted = """
        apiVersion: lepton.dev/v1
        kind: Task
        name: preempted
        resources: {gpus: 1}
        timeLimit: 30m
        checkpoint: 10m
        run:
          script: |
            cd "$LEPTON_CHECKPOINT_DIR"
            [ ! -e ~/training ] || exec test -e step
            trap 'echo 1 >step; exit 1' TERM
            touch ~/training
            while :; do sleep 0.2 || :; done
        """;

    private readonly TestSlurm _slurm = region.Slurm;
    private readonly ILepton _lepton = region.Client;
    private string _training = "";

    /// <summary>Runs the page's lines while the partition is down, and kills the silo before sbatch answers.</summary>
    public async Task SubmitTraining(string times, int seconds)
    {
        await _slurm.RunAsRoot("scontrol", "update", "partition=gpu", "state=down");
        await _slurm.Install("sbatch", """
            /usr/bin/sbatch "$@" || exit
            while [ -e ~/bin/sbatch ]; do sleep 0.2; done
            """);
        await region.Configure(times, idleFor: "1h");
        await region.StartSilo();
        await _slurm.Run("cat >train.yaml", SlurmRegion.Replace(SlurmRegion.Page[1], ("36000", $"{seconds}")));
        await _slurm.Run(SlurmRegion.Replace(SlurmRegion.Page[2], ("explain train", Explain)));
        _training = (await _lepton.ListJobsAsync(new JobFilter())).Items.Single().Id;
        await region.Until("a Slurm job", async () => await _slurm.Jobs() is not []);
        await region.KillSilo();
        await _slurm.Run("rm bin/sbatch");
        await region.StartSilo();
        await region.Until("Slurm's reason", async () => (await _lepton.ListPoolsAsync()).Items[0].Machines
            is [{ PendingReason: "Slurm job 1 is pending: PartitionDown" }]);
    }

    public async Task<TaskDetail> FinishTraining()
    {
        await _slurm.RunAsRoot("scontrol", "update", "partition=gpu", "state=up");
        return (await Finish(_training, 1))[0];
    }

    /// <summary>Runs a gang, and cancels its first Slurm job.</summary>
    public async Task<TaskDetail[]> RunGang()
    {
        await region.Configure("wallTime: 4h", idleFor: "1h");
        await _slurm.Run("LEPTON_DATA=data lepton region apply campus.yaml");
        var job = (await _lepton.SubmitAsync(Gang, new SubmitOptions())).Job;
        await region.Until("the gang", () => Task.FromResult(Directory.GetFiles(_slurm.Home, "rank-*").Length == 2));
        var pair = (await _slurm.Jobs("%i %D")).Select(line => line.Split(' ')).Single(words => words[1] == "2");
        await _slurm.Run($"touch cancelled; scancel {pair[0]}");
        return await Finish(job, 2);
    }

    /// <summary>Signals only the top shell of a training's Slurm job, as Slurm's default tracker does.</summary>
    /// <remarks>The training succeeds only if it has saved at the signal, and finds that checkpoint again.</remarks>
    public async Task<TaskDetail> RunPreempted()
    {
        await region.Configure("wallTime: 4h", idleFor: "1h");
        await _slurm.Run("LEPTON_DATA=data lepton region apply campus.yaml");
        await region.Until("no allocation", async () => await _slurm.Jobs() is []);
        var job = (await _lepton.SubmitAsync(Preempted, new SubmitOptions())).Job;
        await region.Until("the training", () => Task.FromResult(File.Exists($"{_slurm.Home}/training")));
        foreach (var id in await _slurm.Jobs()) await _slurm.Run($"scancel --batch --signal=TERM {id}");
        return (await Finish(job, 1))[0];
    }

    /// <summary>Runs the page's training in an image, and lets Slurm preempt it once it has trained.</summary>
    /// <remarks>It succeeds only if it resumes from what it has saved at the signal.</remarks>
    public async Task<TaskDetail> RunInImage(string image)
    {
        var spec = SlurmRegion.Replace(SlurmRegion.Page[1], ("run:\n", $"run:\n  image: {image}\n"));
        spec = SlurmRegion.Replace(spec, ("while [", """
            ls -d /only-in-the-image || exit
                [ $step = 0 ] || exit 0
                step=1; echo trains
                while [
            """));
        var job = (await _lepton.SubmitAsync(spec, new SubmitOptions())).Job;
        await region.Until("the training", async () => (await _lepton.GetJobAsync(job)).EndedAt is not null
            || (await _slurm.Run($"LEPTON_DATA=data lepton logs {job} || :")).Contains("trains"));
        foreach (var id in await _slurm.Jobs()) await _slurm.Run($"scancel --batch --signal=TERM {id}");
        return (await Finish(job, 1))[0];
    }

    /// <summary>Kills the silo while allocations run. Returns the jobs that outlast the restarted pool.</summary>
    public async Task<int> KillAndCountLeft()
    {
        await region.KillSilo();
        await region.Configure("wallTime: 4h", idleFor: "1s");
        await region.StartSilo();
        await region.Until("an empty pool", async () =>
            (await _lepton.ListPoolsAsync()).Items is [{ Size: 0 }] && !(await _slurm.Jobs("%t")).Contains("CG"));
        return (await _slurm.Jobs()).Length;
    }

    public async Task<int> RetriesOf(IEnumerable<TaskDetail> tasks) =>
        (await Task.WhenAll(tasks.Select(task => _lepton.GetGrainAsync("Task", task.Id))))
        .Sum(grain => grain.Stored!.Value.GetProperty("retries").GetInt32());

    private async Task<TaskDetail[]> Finish(string job, int tasks)
    {
        await region.Until($"the end of {job}", async () => (await _lepton.GetJobAsync(job)).EndedAt is not null);
        return await Task.WhenAll(Enumerable.Range(0, tasks).Select(index => _lepton.GetTaskAsync($"{job}/{index}")));
    }
}
