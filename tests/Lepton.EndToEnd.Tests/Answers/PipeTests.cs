namespace Lepton.EndToEnd.Tests.Answers;

/// <summary>Commands behave in pipes as other programs do, and tasks get the environment that they expect.</summary>
[IntegrationTier]
public sealed class PipeTests(SharedFleet shared)
{
    [Fact]
    public async Task Run_prints_only_the_bytes_of_the_program_and_says_what_it_leaves_out()
    {
        using var desk = new Desk(await shared.Ready());

        var (output, error) = await desk.Shell(
            """echo rows | lepton run 'echo {} >"$LEPTON_METRICS_FILE"; printf "[1]"; exit 3'; echo " $?" """);

        Assert.Equal("[1] 3\n", output);
        Assert.Contains("note: a line of LEPTON_METRICS_FILE is not a metric", error, StringComparison.Ordinal);
        Assert.Contains("warning: stdin is not passed on", error, StringComparison.Ordinal);
        Assert.Contains("add --files .", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_module_in_a_script_brings_its_folder_and_source_works()
    {
        using var desk = new Desk(await shared.Ready());

        var (output, error) = await desk.Shell("""
            mkdir tools; echo 'import os; print(os.environ["MINE"], os.environ["OMP_NUM_THREADS"])' >tools/train.py
            lepton run --cpus 2 'echo export MINE=yes >own; source ./own; python3 -um tools.train'
            """);

        Assert.Equal("yes 2\n", output);
        Assert.DoesNotContain("stdin", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Logs_follow_many_tasks_and_end_when_their_reader_has_left()
    {
        using var desk = new Desk(await shared.Ready());
        var job = await desk.Submit("TaskArray", "array: 34\nrun: echo begun; exec sleep 600");

        var (output, error) = await desk.Shell($"(lepton logs -f {job}; echo $? >rc) | grep -c -m 34 begun; cat rc");
        await desk.Says("cancel", job, "--force");

        Assert.Equal(("34\n0\n", ""), (output, error));
    }

    [Fact]
    public async Task Secrets_arrive_whole_and_stand_in_no_note()
    {
        using var desk = new Desk(await shared.Ready());
        await desk.Shell("""
            printf '{\n"key": "made-up"\n}\n' | lepton secret set answers-account
            printf 'made-up-token\r\n' >token; lepton secret set answers-token --from-file token
            """);

        var job = await desk.Run("Task", """
            outputs: [result]
            run:
              secrets: {ACCOUNT: answers-account, TOKEN: answers-token}
              script: |
                : >"$LEPTON_OUTPUT_DIR/result"
                echo ${#ACCOUNT} ${#TOKEN}; echo "token=$TOKEN" >>"$LEPTON_METRICS_FILE"; : >"$LEPTON_OUTPUT_DIR/$TOKEN"
            """);
        var said = await desk.Says("logs", job) + await desk.Says("status", job);

        Assert.StartsWith("21 13\n", said, StringComparison.Ordinal);
        Assert.Contains("may hold a secret: ***", said, StringComparison.Ordinal);
        Assert.DoesNotContain("made-up", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_member_of_a_gang_is_a_node_to_Lightning()
    {
        using var desk = new Desk(await shared.Ready());

        var job = await desk.Run("Gang", "gang: 2\nrun: echo $NODE_RANK $GROUP_RANK $LOCAL_RANK");

        Assert.Equal("0| 0 0 0\n1| 1 1 0\n", await desk.Says("logs", job));
    }

    /// <summary>The script writes the line that Open MPI 5.0.11 writes when it starts.</summary>
    [Fact]
    public async Task A_member_whose_MPI_runs_alone_is_told_so()
    {
        using var desk = new Desk(await shared.Ready());

        var job = await desk.Run("Gang", """
            gang: 2
            run:
              script: |
                head="# by MPI_COMM_WORLD rank 0 (out of a total of $((RANK + 1))) on node"
                echo "$head" >"$OMPI_MCA_mpi_show_mca_params_file"
            """);

        Assert.Matches(@"^0\| \[lepton: MPI has started alone.*\n$", await desk.Says("logs", job));
    }

    [Fact]
    public async Task Every_command_takes_the_id_that_submit_prints()
    {
        using var desk = new Desk(await shared.Ready());
        await desk.Run("Task", "run: echo one");

        var id = (await desk.Says("submit", desk.In("spec.yaml"), "--wait", "-o", "name")).Trim();

        foreach (var command in (string[])["compare", "get job", "get task", "tasks --job", "logs", "outputs", "retry"])
        {
            await desk.Says([.. command.Split(' '), id]);
        }
    }
}
