using Lepton.Tests.Shared.Fuzzing;

namespace Lepton.Specs.Tests;

public sealed class SbatchTests
{
    [Fact]
    public void An_array_keeps_its_indexes_and_resources_and_names_the_rest()
    {
        var converted = new Converted(ForeignFiles.SlurmArray);
        var spec = converted.Spec;
        Assert.Equal(("sweep-1", "night", TimeSpan.FromHours(36)), (spec.Name, spec.Queue, spec.TimeLimit));
        Assert.Equal((24, 1, 4), (spec.Array!.Count, spec.Array.First, spec.Array.Parallelism));
        Assert.Equal((8000, 32L << 30), (spec.Resources!.MilliCpu, spec.Resources.MemoryBytes));
        Assert.Equal(new AcceleratorChoice("A100", 1, 1), Assert.Single(spec.Resources.Accelerators!.Choices));
        Assert.Equal(("${index}", "fast"), (converted.Variable("SLURM_ARRAY_TASK_ID"), converted.Variable("MODE")));
        Assert.Equal(["9 --output", "13 module", "14 SLURM_JOB_PARTITION", "15 #SBATCH --qos=high"], converted.Dropped);
    }

    [Fact]
    public void The_tasks_of_srun_become_a_gang_that_finds_its_first_member()
    {
        var script = ForeignFiles.SlurmNodes.Replace("python train.py", "echo", StringComparison.Ordinal);
        var converted = new Converted(script);
        var resources = converted.Spec.Resources!;
        Assert.Equal((8, 6000, 16_000L << 20), (converted.Spec.Gang!.Size, resources.MilliCpu, resources.MemoryBytes));
        Assert.Equal(1, resources.Accelerators!.Choices[0].Most);
        Assert.Equal(
            "--head 10.0.0.1 --rank 5",
            converted.Run(("LEPTON_GANG_ADDRESSES", "10.0.0.1,10.0.0.2"), ("LEPTON_GANG_RANK", "5")));
        Assert.Equal(["10 srun"], converted.Dropped);
    }

    [Theory]
    [InlineData("make -j4")]
    [InlineData("# srun a\nsrun -n1 a &\nsrun --ntasks=1 b &\nwait")]
    public void Without_srun_for_all_tasks_the_script_runs_once_with_all_cpus(string script)
    {
        var spec = Script("-n 4 -c2", script).Spec;
        Assert.Equal((null, 8000), (spec.Gang, spec.Resources!.MilliCpu));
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
    [InlineData("srun echo a", "a")]
    [InlineData("srun -u --mpi pmix -c $((1 + 1)) --export=A,B echo a -n", "a -n")]
    [InlineData("true && X=1 srun $SRUN_ARGS --label echo srun a", "srun a")]
    [InlineData("C='echo a'; srun $C", "a")]
    public void Srun_goes_with_its_options_and_the_command_stays(string line, string printed) =>
        Assert.Equal(printed, Script("-J a", line).Run());

    [Fact]
    public void What_the_reader_refuses_is_reported_at_its_line() =>
        Assert.Equal(["2 --signal"], Script("--signal=TERM@9999", "a").Dropped);

    [Theory]
    [InlineData("model=$1\nawk '{print $2}'", "3 $1")]
    [InlineData("python a.py \\\n  --model ${1:-small}", "4 ${1:-small}")]
    [InlineData("awk \"{print \\$1}\" | sed 's/a/b/' - $*", "3 $*")]
    [InlineData("f() {\n  echo ${A}\n  echo $1\n}\nfunction g { echo $2; }\nf $3", "8 $3")]
    public void Arguments_of_the_script_are_reported(string script, string dropped) =>
        Assert.Equal([dropped], Script("-J a", script).Dropped);

    [Theory]
    [InlineData("-n4 --gres=gpu:1", "the gang needs 4")]
    [InlineData("-w a,b", "may leave some unused")]
    public void What_is_allocated_differently_has_a_note(string options, string note) =>
        Assert.Contains(note, Script(options, "srun a").Yaml, StringComparison.Ordinal);

    [Fact]
    public void A_script_with_the_gpus_of_several_tasks_still_learns_those_of_one() =>
        Assert.Equal("8 2", Script("-n4 --gpus-per-task=2", "echo $SLURM_GPUS_ON_NODE $SLURM_GPUS_PER_TASK").Run());

    private static Converted Script(string options, string script) =>
        new($"#!/bin/bash\n#SBATCH {options}\n{script}\n");
}
