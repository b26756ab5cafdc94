namespace Lepton.Specs.Tests;

/// <summary>Runs converted batch scripts with the agent's srun. Each member has a working folder of its own.</summary>
[IntegrationTier]
public sealed class SrunTests
{
    private const string Key = "of-the-gang";

    private static int s_gangs;

    [Theory]
    [InlineData("srun echo $RANDOM$RANDOM $$ `date +%N` $(mktemp -u)")]
    [InlineData("echo 'export ID=$RANDOM$$' >ids; . ./ids; srun printenv ID")]
    [InlineData("read -r id </proc/sys/kernel/random/uuid; C=\"srun echo $id\"; eval \"$C\"")]
    [InlineData("d=$(mktemp -dp \"$PWD\"); date +%N >$d/a; ln -s $d/a $d/b; cd $d; srun cat b $d/a")]
    [InlineData("srun bash <<END\necho $RANDOM$$\nEND")]
    public void What_the_script_computes_is_the_same_in_all_members(string script)
    {
        var logs = Logs("-N2", script);
        Assert.Matches("[0-9]", Assert.Single(logs.Distinct()));
    }

    [Fact]
    public void The_script_runs_once_and_each_task_has_its_place()
    {
        const string Script = """
            echo once $SLURM_PROCID
            srun sh -c 'echo $SLURM_PROCID/$SLURM_NTASKS $SLURM_NODEID $SLURM_LOCALID $SECRET ${RANK-}.' | sort
            """;
        Assert.Equal(
            ["once 0\n0/4 0 0 of-0 .\n1/4 0 1 of-0 .\n2/4 1 0 of-1 .\n3/4 1 1 of-1 .", ""],
            Logs("-N2 --ntasks-per-node=2", Script));
    }

    [Theory]
    [InlineData("A=(--cpu-bind none -c 1); srun \"${A[@]}\" -ul echo a", "0: a")]
    [InlineData("X='--wait 60 -K1'; C='echo a -n'; srun $X $EMPTY --mpi none --export=ALL,B=1 $C", "a -n")]
    [InlineData("timeout 100 srun --kill-on-bad-exit --export ALL,B=1 -- printenv B", "1")]
    [InlineData("srun -o %t.log echo a; cat 0.log", "a")]
    [InlineData("srun -t 5 --mem=1G echo a", "srun: These options have no effect in Lepton: --time, --mem\na")]
    [InlineData("srun --odd echo a || :", "srun: Lepton does not know --odd. Remove it, or write it as --odd=VALUE.")]
    public void The_options_of_srun_never_become_its_command(string script, string log) =>
        Assert.Equal([log], Logs("-N1", script));

    [Fact]
    public void A_step_runs_on_the_node_that_it_names()
    {
        const string Script = """
            nodes=($(scontrol show hostnames "$SLURM_JOB_NODELIST"))
            srun -N1 -n1 -w "${nodes[1]}" printenv SECRET
            [ "$(srun -n1 -w "${nodes[1]}" hostname --ip-address)" = "${nodes[1]}" ] && srun -n1 echo first
            """;
        Assert.Equal(["first", "of-1"], Logs("-N2", Script));
    }

    [Fact]
    public void Steps_that_run_together_get_different_gpus()
    {
        const string Script = """
            mkfifo meet
            srun -n1 --gres=gpu:1 sh -c 'echo $CUDA_VISIBLE_DEVICES >meet' &
            srun -n1 --gres=gpu:1 sh -c '(cat meet; echo $CUDA_VISIBLE_DEVICES) | sort' &
            wait
            """;
        Assert.Equal(["a\nb"], Logs("-n2 --gres=gpu:2", Script));
    }

    [Fact]
    public void The_script_finds_the_files_of_all_tasks_and_they_find_its_changes()
    {
        const string Script = """
            touch old; srun sh -c 'mkdir -p parts; echo $SLURM_PROCID >parts/$SLURM_PROCID'
            cat parts/* >all; rm -r old parts; srun sh -c 'echo * $(cat all)'
            """;
        Assert.Equal(["all 0 1 2", "all 0 1 2", "all 0 1 2"], Logs("-N3", Script));
    }

    [Fact]
    public void A_file_that_several_members_write_is_named()
    {
        const string Script = """
            mkfifo ../go; export GO=$(dirname "$PWD")/go
            srun -n1 -r1 sh -c 'echo 1 >a; cat $GO' &
            (echo 0 >a) >$GO; wait; cat a
            """;
        Assert.Equal(["srun: several members have changed a. Only one version is kept.\n0", ""], Logs("-N2", Script));
    }

    [Fact]
    public void A_task_that_fails_fails_the_script_and_no_member_succeeds()
    {
        var ends = Run("-N2", "srun -K sh -c '[ $SLURM_PROCID = 1 ] && exit 3; sleep 1000'");
        Assert.Equal([3, 1], ends.Select(end => end.Code));
        Assert.Contains("task 1 has exited with code 3", ends[0].Log, StringComparison.Ordinal);
    }

    [Fact]
    public void The_script_can_stop_a_step()
    {
        const string Script = """
            mkfifo up; srun sh -c 'echo up; exec sleep 1000' >up 2>/dev/null &
            { read a; read b; } <up; kill $!; wait $!; echo $?
            """;
        Assert.Equal(["143", ""], Logs("-N2", Script));
    }

    [Fact]
    public void A_peer_with_another_key_is_not_admitted()
    {
        var (spec, network) = (Spec("-N2", "srun -n1 -r1 touch ran"), NewNetwork());
        using var first = Member(spec, network, 0, Key);
        using var stranger = Member(spec, network, 1, "wrong");
        using var second = Member(spec, network, 1, Key);
        first.Start();

        Assert.Contains("has not admitted this one", stranger.End().Log, StringComparison.Ordinal);

        Assert.Equal(["", ""], [second.Output(), first.Output()]);
        Assert.True(File.Exists(second.PathOf("work/ran")));
    }

    [Fact]
    public void A_member_runs_nothing_for_a_first_member_with_another_key()
    {
        var (spec, network) = (Spec("-N2", "srun touch ran"), NewNetwork());
        using var stranger = Member(spec, network, 0, "wrong");
        using var second = Member(spec, network, 1, Key);
        stranger.Start();

        Assert.Equal(1, second.End().Code);
        Assert.False(File.Exists(second.PathOf("work/ran")));
    }

    [Fact]
    public void The_key_reaches_neither_the_script_nor_its_steps() =>
        Assert.Equal(["", ""], Logs("-N2", "echo $LEPTON_GANG_KEY; srun sh -c 'echo $LEPTON_GANG_KEY'"));

    [Fact]
    public void A_gang_without_a_key_does_not_run()
    {
        var ends = Run("-N2", "srun true", key: "");

        Assert.Equal([1, 1], ends.Select(end => end.Code));
        Assert.Contains("needs the key of the gang", ends[0].Log, StringComparison.Ordinal);
    }

    private static string[] Logs(string options, string script)
    {
        var ends = Run(options, script);
        Assert.True(ends.All(end => end.Code == 0), string.Join('\n', ends));
        return [.. ends.Select(end => end.Log)];
    }

    private static JobDocument Spec(string options, string script) =>
        new Converted($"#!/bin/bash\n#SBATCH {options}\n{script}\n").Spec;

    /// <summary>Each gang has loopback addresses of its own, so that all can use one port.</summary>
    private static string NewNetwork() =>
        $"127.{100 + (Environment.ProcessId % 150)}.{Interlocked.Increment(ref s_gangs)}";

    private static ConvertedTask Member(JobDocument spec, string network, int rank, string key) => new(
        spec, ("LEPTON_TASK_ID", $"job/{rank}"), ("LEPTON_GANG_RANK", $"{rank}"), ("RANK", $"{rank}"),
        ("LEPTON_GANG_ADDRESSES", string.Join(',', Ranks(spec).Select(each => $"{network}.{each + 1}"))),
        ("LEPTON_GANG_PORT", "30499"), ("LEPTON_GANG_KEY", key), ("SECRET", $"of-{rank}"),
        ("CUDA_VISIBLE_DEVICES", "a,b"));

    private static List<int> Ranks(JobDocument spec) => [.. Enumerable.Range(0, spec.Gang?.Size ?? 1)];

    private static (int Code, string Log)[] Run(string options, string script, string key = Key)
    {
        var (spec, network) = (Spec(options, script), NewNetwork());
        var members = Ranks(spec).ConvertAll(rank => Member(spec, network, rank, key));
        try
        {
            members.ForEach(member => member.Start());
            return [.. members.Select(member => member.End())];
        }
        finally
        {
            members.ForEach(member => member.Dispose());
        }
    }
}
