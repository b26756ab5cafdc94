using Lepton.Tests.Shared.Fuzzing;

namespace Lepton.Specs.Tests;

public sealed class SbatchTests
{
    [Fact]
    public void An_array_keeps_its_indexes_and_resources_and_names_the_rest()
    {
        var converted = new Converted(ForeignFiles.SlurmArray);
        var spec = converted.Spec;
        var signalAt = TimeSpan.FromHours(36) - TimeSpan.FromSeconds(90);
        Assert.Equal(("sweep-1", "night", signalAt), (spec.Name, spec.Queue, spec.TimeLimit));
        Assert.Equal((24, 1, 4), (spec.Array!.Count, spec.Array.First, spec.Array.Parallelism));
        Assert.Equal((8000, 32L << 30), (spec.Resources!.MilliCpu, spec.Resources.MemoryBytes));
        Assert.Equal(new AcceleratorChoice("A100", 1, 1), Assert.Single(spec.Resources.Accelerators!.Choices));
        Assert.Equal(("${index}", "fast"), (converted.Variable("SLURM_ARRAY_TASK_ID"), converted.Variable("MODE")));
        Assert.Equal(["13 module", "14 SLURM_JOB_ACCOUNT", "15 #SBATCH --qos=high"], converted.Dropped);
    }

    [Fact]
    public void Each_node_becomes_a_member_with_the_resources_of_its_tasks()
    {
        var converted = new Converted(ForeignFiles.SlurmNodes);
        var resources = converted.Spec.Resources!;
        Assert.Equal(
            (2, 24_000, 64_000L << 20), (converted.Spec.Gang!.Size, resources.MilliCpu, resources.MemoryBytes));
        Assert.Equal(4, resources.Accelerators!.Choices[0].Most);
        Assert.Empty(converted.Dropped);
    }

    [Theory]
    [InlineData("-n4 -c2", "# srun a\nmake -j4", null, 8000)]
    [InlineData("-n4 -c2", "srun a", 4, 2000)]
    [InlineData("-n4 -c2 --gres=gpu:4", "srun a", null, 8000)]
    [InlineData("-n4 -c2 --array=1-2", "srun a", null, 8000)]
    [InlineData("-N2 -n4 -c2", "bash steps.sh", 2, 4000)]
    [InlineData("-N2 -n4 -c2", "mpirun a", null, 4000)]
    public void The_members_follow_from_the_nodes_and_from_who_starts_the_tasks(
        string options, string script, int? members, int milliCpu)
    {
        var spec = Script(options, script).Spec;
        Assert.Equal((members, milliCpu), (spec.Gang?.Size, spec.Resources!.MilliCpu));
    }

    [Theory]
    [InlineData("90", 5400)]
    [InlineData("1:30", 90)]
    [InlineData("1:30:05", 5405)]
    [InlineData("1-2", 93_600)]
    [InlineData("1-2:30", 95_400)]
    [InlineData("1-0:0:1", 86_401)]
    public void Times_mean_what_they_mean_to_sbatch(string time, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Script($"-t {time} # --time=1", "a").Spec.TimeLimit);

    [Theory]
    [InlineData("0-15:4", "0 4 8 12")]
    [InlineData("1-3,2,3-4", "1 2 3 4")]
    [InlineData("3,7-8,20-30:10%2", "3 7 8 20 30")]
    public void Indexes_with_gaps_reach_the_script(string array, string expected)
    {
        var converted = Script($"--array={array}", "printenv SLURM_ARRAY_TASK_ID");
        var indexes = Enumerable.Range(0, converted.Spec.Array!.Count)
            .Select(i => converted.Run(("LEPTON_INDEX", $"{i}")));
        Assert.Equal(expected, string.Join(' ', indexes));
    }

    [Theory]
    [InlineData("A=(--container-image x)\nsrun \"${A[@]}\" a", "3 srun --container-image")]
    [InlineData("srun --mpi=pmix a", "3 srun --mpi")]
    [InlineData("/usr/bin/srun a", "3 /srun")]
    [InlineData("scontrol show hostnames\nscontrol hold 1", "4 scontrol")]
    public void What_srun_and_scontrol_cannot_do_is_reported(string script, string dropped) =>
        Assert.Equal([dropped], Script("-J a", script).Dropped);

    [Fact]
    public void A_program_finds_the_variables_that_its_script_does_not_name()
    {
        var converted = Script("-J Sweep --array=1-2 -c3", "env");
        Assert.Null(converted.Spec.Run!.Interpreter);
        var lines = converted.Run(("LEPTON_TASK_ID", "job/1")).Split('\n');
        HashSet<string> expected =
            ["SLURM_JOB_NAME=Sweep", "SLURM_CPUS_PER_TASK=3", "SLURM_ARRAY_TASK_COUNT=2", "SLURM_NNODES=1"];
        Assert.Superset(expected, lines.ToHashSet());
        Assert.Contains(lines, line => line.Split('=') is ["SLURM_JOB_ID", var id] && long.TryParse(id, out _));
    }

    [Fact]
    public void A_login_shell_finds_srun() => Assert.EndsWith(
        "found", new Converted("#!/bin/bash -l\n#SBATCH -N1\nsrun echo found").Run(), StringComparison.Ordinal);

    [Fact]
    public void A_script_in_another_language_gets_the_variables_too() => Assert.Equal(
        "7",
        new Converted("#!/usr/bin/env python3\n#SBATCH -a 3,7\nimport os\nprint(os.environ['SLURM_ARRAY_TASK_ID'])")
            .Run(("LEPTON_INDEX", "1")));

    [Fact]
    public void What_the_reader_refuses_is_reported_at_its_line() =>
        Assert.Equal(["2 --signal"], Script("--signal=KILL@99", "a").Dropped);

    [Theory]
    [InlineData("-t 10 --signal=B:USR1@90", "a", "510 90 USR1 100 .")]
    [InlineData("-t 10 --signal=12 --no-requeue", "a", "540 60 USR2 0 ")]
    [InlineData("-t 180 --signal=SIGTERM@9999", "a", "7200 3600  100 .")]
    [InlineData("-t 10", "a || scontrol requeue $SLURM_JOB_ID", "600 10  100 .")]
    [InlineData("-t 10 --requeue", "a", "600 10  0 .")]
    [InlineData("-t 10", "a", "600 10  0 ")]
    public void The_signal_comes_before_the_limit_and_a_requeue_keeps_the_files(string options, string run, string all)
    {
        var task = Texts.Accepted(Script(options, run).Yaml, Texts.InFolder).Groups[0].Template;

        var times = $"{task.TimeLimit?.TotalSeconds} {task.Grace.TotalSeconds}";
        Assert.Equal(all, $"{times} {task.StopSignal} {task.MaxRequeues} {task.CheckpointFolder}");
        Assert.Equal(task.MaxRequeues > 0, task.Command[0] == "lepton-sbatch");
    }

    [Theory]
    [InlineData("model=$1\nawk '{print $2}'", "3 $1")]
    [InlineData("python a.py \\\n  --model ${1:-small}", "4 ${1:-small}")]
    [InlineData("awk \"{print \\$1}\" | sed 's/a/b/' - $*", "3 $*")]
    [InlineData("f() {\n  echo ${A}\n  echo $1\n}\nfunction g { echo $2; }\nf $3", "8 $3")]
    public void Arguments_of_the_script_are_reported(string script, string dropped) =>
        Assert.Equal([dropped], Script("-J a", script).Dropped);

    [Theory]
    [InlineData("-n4 --gpus=1", "the gang needs 4")]
    [InlineData("-w a,b", "may leave some unused")]
    public void What_is_allocated_differently_has_a_note(string options, string note) =>
        Assert.Contains(note, Script(options, "srun a").Yaml, StringComparison.Ordinal);

    [Fact]
    public void A_script_with_the_gpus_of_several_tasks_still_learns_those_of_one() =>
        Assert.Equal("8 2", Script("-n4 --gpus-per-task=2", "echo $SLURM_GPUS_ON_NODE $SLURM_GPUS_PER_TASK").Run());

    private static Converted Script(string options, string script) =>
        new($"#!/bin/bash\n#SBATCH {options}\n{script}\n");
}
