namespace Lepton.EndToEnd.Tests.Answers;

/// <summary>Work that was interrupted ends whole, and what is not whole is named.</summary>
[IntegrationTier]
public sealed class InterruptedWorkTests(SharedFleet shared)
{
    private const string Saving = """
            save() (
              cd "$CHECKPOINT_DIR"; echo $1 >shard-$1
              echo "{\"step\": $1, \"files\": [\"shard-$1\"]}" >next; mv next manifest.json
            )
        """;

    [Fact]
    public async Task A_task_that_moves_to_another_region_ends_with_all_outputs_and_metrics()
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Submit("Task", $"""
            checkpoint: 1s
            outputs: frame-*
            placement: {"{regions: [eu-west, ap-south], ordered: true}"}
            run:
              script: |
            {Saving}
                echo $LEPTON_REGION >"$LEPTON_OUTPUT_DIR/frame-$LEPTON_ATTEMPT"
                echo "loss$LEPTON_ATTEMPT 0.5" >>"$LEPTON_METRICS_FILE"
                [ -n "$RESTORE_FROM" ] || {"{ save 1; exec sleep 600; }"}
            """);
        await desk.Fleet.Eventually("a checkpoint", async client =>
            (await client.GetTaskAsync(job)).Attempts is [.., { Checkpoint: not null }]);

        var from = (await desk.Fleet.Client().GetTaskAsync(job)).Region!;
        var to = from == "eu-west" ? "ap-south" : "eu-west";
        await desk.Says("move", job, to);
        await desk.Says("wait", job);
        await desk.Says("download", job, "-o", desk.In("got"));

        var frames = Directory.GetFiles(desk.In("got")).Order().Select(file => File.ReadAllText(file).Trim());
        Assert.Equal([from, to], frames);
        Assert.Equal(2, (await desk.Fleet.Client().GetTaskAsync(job)).Metrics.Length);
    }

    [Fact]
    public async Task A_gang_moves_whole_and_with_all_files_although_a_member_has_exited_with_0()
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Submit("Gang", $$"""
            gang: 2
            checkpoint: {folder: out, every: 1s}
            placement: {regions: [eu-west, ap-south], ordered: true}
            run:
              script: |
                [ -z "$RESTORE_FROM" ] || { echo "found:" $(ls out) "of $WORLD_SIZE"; echo 2 >out/final; exit; }
                [ $RANK = 1 ] || until [ -e '{{desk.In("exited")}}' ]; do sleep 0.1; done
                echo 1 >out/shard-$RANK
                [ $RANK = 1 ] || exec sleep 600
            """);
        await desk.Fleet.Eventually("an exit", async client =>
            await client.GetTaskAsync($"{job}/1") is { State: "Stopping", Attempts: [.., { End: "Completed" }] });
        await File.WriteAllTextAsync(desk.In("exited"), "");
        await desk.Fleet.Eventually("a later checkpoint", async client =>
            (await client.GetTaskAsync($"{job}/0")).Attempts is [.., { Checkpoint: not null }]);

        var from = (await desk.Fleet.Client().GetTaskAsync($"{job}/0")).Region!;
        await desk.Says("move", job, from == "eu-west" ? "ap-south" : "eu-west");
        await desk.Says("wait", job);
        await desk.Says("checkpoints", $"{job}/0", "--download", desk.In("got"));

        Assert.Contains("found: shard-0 shard-1 of 2", await desk.Says("logs", $"{job}/1"), StringComparison.Ordinal);
        Assert.Equal("2\n", await File.ReadAllTextAsync(desk.In("got/final")));
    }

    [Theory]
    [InlineData("2")]
    [InlineData("{size: 3, minAvailable: 2}")]
    public async Task A_gang_that_has_saved_survives_a_crash_and_shows_the_incident(string gang)
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Submit("Gang", $"""
            gang: {gang}
            checkpoint: 1s
            run:
              script: |
            {Saving}
                [ ! -e '{desk.In("crashed")}' ] || exit 0
                [ $RANK != 0 ] || save 100
                mkdir -p '{desk.In("up")}'$WORLD_SIZE/$RANK
                [ $RANK = 1 ] || exec sleep 600
                until [ $(ls '{desk.In("up")}'$WORLD_SIZE | wc -l) = $WORLD_SIZE ]; do sleep 0.1; done
                touch '{desk.In("crashed")}'; echo 'bad sample'; exit 7
            """);

        await desk.Says("wait", job);

        Assert.Matches(
            @"rank 1 failed first on .* ranks? 0(, 2)? followed; restarted\n.*Retry 1 of 3.\n  \| bad sample",
            await desk.Says("status", job));
    }

    [Fact]
    public async Task Members_of_a_gang_resume_from_one_step()
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Submit("Gang", $"""
            gang: 2
            checkpoint: 1s
            run:
              script: |
            {Saving}
                [ -z "$RESTORE_FROM" ] || exec cat "$RESTORE_FROM/manifest.json"
                save 100; [ $RANK = 0 ] || exec sleep 600
                until [ -e '{desk.In("next")}' ]; do sleep 0.1; done
                save 200; exec sleep 600
            """);
        Task Saved(int member, int step) => desk.Fleet.Eventually($"step {step} of member {member}", async client =>
            (await client.GetTaskAsync($"{job}/{member}")).Attempts is [.., var last] && last.Checkpoint?.Step == step);
        await Task.WhenAll(Saved(0, 100), Saved(1, 100));
        await File.WriteAllTextAsync(desk.In("next"), "");
        await Saved(0, 200);

        var from = (await desk.Fleet.Client().GetTaskAsync($"{job}/0")).Region;
        await desk.Says("move", job, from == "eu-west" ? "us-east" : "eu-west");
        await desk.Says("wait", job);

        Assert.Matches(@"^0\| ..step.: 100,.*\n1\| ..step.: 100,.*\n$", await desk.Says("logs", job));
    }

    [Fact]
    public async Task A_task_goes_on_after_its_time_limit_if_its_spec_says_so()
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Run("Task", """
            timeLimit: 1s
            retry: {max: 1, on: timedOut}
            run: exec sleep 600
            """, exit: 8);

        var task = await desk.Fleet.Client().GetTaskAsync(job);

        Assert.Equal(("TimedOut", 2), (task.State, task.Attempts.Count(attempt => attempt.End == "TimedOut")));
    }

    [Fact]
    public async Task What_failed_is_named_in_a_download_and_runs_again_with_changes()
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Run("TaskArray", """
            array: 2
            outputs: rows
            run:
              script: |
                echo "half$FIX" >rows; echo '{}' >>"$LEPTON_METRICS_FILE"
                [ "$LEPTON_INDEX$FIX" != 1 ] || { echo 'ValueError: no rows'; exit 1; }
            """, exit: 8);

        var half = await desk.Lepton("download", job, "-q", "-o", desk.In("half"));
        var other = await desk.Lepton("retry", job, "--failed", "--set", "array.count=3");
        var again = await desk.Says("retry", job, "--failed", "--set", "run.env.FIX=way", "--wait", "-o", "name");
        await desk.Says("download", again.Trim(), "-o", desk.In("whole"));

        Assert.Contains("its last line: ValueError", await desk.Says("status", job), StringComparison.Ordinal);
        Assert.Contains("did not succeed: task 1 (Failed)", half.Error, StringComparison.Ordinal);
        Assert.Equal(2, other.Exit);
        Assert.Equal("half\nhalfway\n", (await desk.Shell("cat whole/*/rows")).Output);
    }
}
