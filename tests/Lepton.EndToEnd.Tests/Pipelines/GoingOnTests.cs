using System.Text.Json;
using Lepton.Client;
using Lepton.EndToEnd.Tests.Answers;

namespace Lepton.EndToEnd.Tests.Pipelines;

/// <summary>Sweeps, retries with new code, checkpoints and waiting, as people use them.</summary>
[IntegrationTier]
public sealed class GoingOnTests(SharedFleet shared)
{
    [Fact]
    public async Task A_worse_run_is_stopped_in_another_region_and_the_next_step_reads_all_results()
    {
        using var desk = new Desk(await shared.Ready());

        // One at a time: the good runs end by themselves, and the bad one would never.
        var job = await desk.Run("Job", """
            parallelism: 1
            tasks:
              - name: train
                placement: {regions: [eu-west]}
                parameters: [{loss: 0.1}, {loss: 0.2}, {loss: 0.3}, {loss: 0.9}, {loss: crash}]
                earlyStopping: {metric: loss, goal: minimize}
                minSucceeded: 1
                outputs: [model]
                run: |
                  [ "$LEPTON_GRID_LOSS" != crash ] || exit 3
                  echo weights >"$LEPTON_OUTPUT_DIR/model"
                  echo "{\"loss\": $LEPTON_GRID_LOSS, \"acc\": 1, \"step\": 1}" >>"$LEPTON_METRICS_FILE"
                  [ "$LEPTON_GRID_LOSS" != 0.9 ] || exec sleep 3600
              - name: pick
                dependsOn: train
                run: [sh, -c, 'test -s $1/3/model && cat $0', "${results.train}", "${outputs.train}"]
            """);

        using var results = JsonDocument.Parse(await desk.Says("logs", $"{job}/pick/0"));
        Assert.Equal(
            [
                "Succeeded False 0.1", "Succeeded False 0.2", "Succeeded False 0.3", "Succeeded True 0.9",
                "Failed False crash",
            ],
            results.RootElement.EnumerateArray().Select(task =>
                $"{task.GetProperty("state")} {task.GetProperty("stoppedEarly")} "
                + task.GetProperty("parameters").GetProperty("loss")));
        Assert.Equal(0.9, results.RootElement[3].GetProperty("metrics").GetProperty("loss").GetDouble());
        Assert.Contains("5 of 6 succeeded (1 stopped early), 1 failed", await desk.Says("status", job));
        Assert.Contains("StoppedEarly", await desk.Says("compare", job));
        // By its name alone, acc would be taken before loss.
        Assert.Contains("lowest loss first", (await desk.Lepton("compare", job)).Error);
        var ranked = await desk.Fleet.Client().CompareAsync(new TaskFilter { Job = job, Sort = "best" });
        Assert.Equal(("loss", "loss", false), (ranked.Objective, ranked.Ranking!.Metric, ranked.Ranking.HighestFirst));
    }

    [Fact]
    public async Task A_retry_says_that_it_runs_old_code_and_takes_new_files()
    {
        using var desk = new Desk(await shared.Ready());
        await File.WriteAllTextAsync(desk.In("main.sh"), "exit $LEPTON_INDEX");
        var job = await desk.Run("TaskArray", "array: 2\nfiles: .\nrun: [sh, main.sh]", exit: 8);
        await File.WriteAllTextAsync(desk.In("main.sh"), "exit 0");

        var old = await desk.Lepton("retry", job, "--failed", "--wait");
        var mended = await desk.Lepton("retry", job, "--failed", "--wait", "--files", desk.Folder);

        Assert.Equal((8, true), (old.Exit, old.Error.Contains("runs the code that was uploaded")));
        Assert.Equal((0, false), (mended.Exit, mended.Error.Contains("runs the code that was uploaded")));
        Assert.Contains("1 of 2 tasks run again", mended.Error);
    }

    [Fact]
    public async Task A_running_task_gives_its_checkpoint_and_its_end_starts_the_next_job()
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Submit("Task", $$"""
            placement: {regions: [ap-south]}
            checkpoint: 1s
            run: |
              mkdir "$CHECKPOINT_DIR/step"; echo weights >"$CHECKPOINT_DIR/step/model.pt"
              until [ -e {{desk.In("go")}} ]; do sleep 0.1; done
            """, "{cpus: 0.05, memory: 2GiB}");
        var next = await desk.Submit("Task", $"after: {job}\nrun: ['true']");
        await desk.Fleet.Eventually("a checkpoint and a sample of its memory", async lepton =>
            !(await lepton.ListCheckpointsAsync(job)).Items.IsEmpty
            && (await lepton.GetMetricsAsync(job, new() { Names = ["host.memory"] })).Series.Length > 0);

        await desk.Says("checkpoints", job, "--download", desk.In("saved"));
        Assert.Equal("weights\n", await File.ReadAllTextAsync(desk.In("saved/step/model.pt")));
        Assert.Contains($"starts after job {job}", (await desk.Lepton("explain", next)).Output);

        await File.WriteAllTextAsync(desk.In("go"), "");
        await desk.Says("wait", next);
        var status = await desk.Lepton("status", job);
        Assert.Contains("memory: 512MiB}", status.Output);
        Assert.DoesNotContain("expires", status.Error);
        Assert.Contains("kept", await desk.Says("keep", job));
        Assert.Contains("not kept", await desk.Says("keep", job, "--undo"));

        Assert.Contains("would delete 1 job", await desk.Says("delete", job, "--dry-run"));
        Assert.Contains("deleted the working files of 1 job", await desk.Says("delete", job, "--working-files"));
        Assert.Contains("working files deleted by ", await desk.Says("status", job));
        Assert.Contains("--yes", (await desk.Lepton("delete", "--older-than", "1d")).Error);
        Assert.Contains("deleted 1 job", await desk.Says("delete", job));
        Assert.Contains($"{job} was deleted by ", (await desk.Lepton("download", job)).Error);
    }
}
