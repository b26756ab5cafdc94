namespace Lepton.Specs.Tests;

/// <summary>What people bring from Slurm, Kubernetes, Nomad, bash and web pages is understood, or named.</summary>
public sealed class HabitsTests
{
    [Theory]
    [InlineData("12 G", 12L << 30)]
    [InlineData("12g", 12L << 30)]
    [InlineData("12GB", 12L << 30)]
    [InlineData("1.5T", 1536L << 30)]
    [InlineData("4000M", 4000L << 20)]
    public void Memory_is_read_as_Slurm_reads_it(string size, long bytes)
    {
        var text = Texts.Task($"resources: {{memory: {size}}}");

        Assert.Equal(bytes, Texts.Accepted(text).Groups[0].Template.Demand.Capacity.MemoryBytes);
        Assert.Contains("as Slurm and Docker read it", Assert.Single(Notes(text)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_name_that_Kubernetes_has_for_GPUs_is_taken() => Assert.Equal(
        Texts.Document(Texts.Task("resources: {gpus: 2}")),
        Texts.Document(Texts.Task("resources: {nvidia.com/gpu: 2}")));

    [Theory]
    [InlineData("resources: {cpus: 1,5}", "A comma ends a value here")]
    [InlineData("retry: {max: 1,000}", "A comma ends a value here")]
    [InlineData("resources: {gpus: 1, nvidia.com/gpu: 2}", "say the same thing")]
    public void A_slip_gets_one_error_that_names_it(string field, string words) =>
        Assert.Contains(words, Assert.Single(Texts.Refused(Texts.Task(field))), StringComparison.Ordinal);

    [Fact]
    public void A_job_file_of_Nomad_is_named() => Assert.Contains(
        "Nomad", Assert.Single(Texts.Refused("# train\njob \"train\" {\n}\n")), StringComparison.Ordinal);

    [Theory]
    [InlineData("run: {command: [python, \"a.py\u00a0\"]}", "U+00A0")]
    [InlineData("run: {command: [sh, -c, 'source env; a']}", "sh may not know 'source'")]
    [InlineData("run: {script: \"#!/bin/sh\\n[[ -e a ]] && a\"}", "sh may not know '[['")]
    [InlineData("gang: 2\nrun: python mpi_hello.py", "as rank 0 of 1")]
    [InlineData("gang: 2\nrun: mpirun ./solver", "an MPI job of its own")]
    [InlineData("gang: 2\nrun: [torchrun, --standalone, a.py]", "with --standalone, each member")]
    [InlineData("gang: 2\nrun: python -m torch.distributed.run --nnodes 1 a.py", "with --nnodes 1,")]
    [InlineData("gang: 2\nrun: torchrun --rdzv-endpoint=localhost:0 a.py", "trains alone")]
    [InlineData("gang: 2\nrun: cd a && A=1 deepspeed --num_gpus 2 a.py", "deepspeed does not find")]
    [InlineData("gang: {roles: [{name: a, count: 2, run: [deepspeed, a.py]}]}", "deepspeed does not find")]
    public void What_would_go_wrong_without_a_word_gets_a_note(string fields, string words)
    {
        var kind = fields.StartsWith("gang", StringComparison.Ordinal) ? "Gang" : "Task";

        var note = Assert.Single(Notes($"{Texts.Header}kind: {kind}\nname: t\n{fields}\n"));

        Assert.Contains(words, note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gang: 1\nrun: torchrun --standalone a.py")]
    [InlineData("gang: 16\nrun: pip install deepspeed x; torchrun --nnodes 16 a.py --deepspeed a.json")]
    [InlineData("gang: 2\nrun: deepspeed --no_ssh --node_rank $RANK a.py")]
    public void A_launcher_that_joins_its_gang_gets_no_note(string fields) =>
        Assert.Empty(Notes($"{Texts.Header}kind: Gang\nname: t\n{fields}\n"));

    [Theory]
    [InlineData("source env; a", true)]
    [InlineData("cd a && source env", true)]
    [InlineData("set -euo pipefail; a", true)]
    [InlineData("a &> log", true)]
    [InlineData(". ./env; a --source b; echo open source code", false)]
    public void Bash_runs_a_script_only_if_it_needs_bash(string script, bool needsBash)
    {
        var command = Texts.Accepted(Texts.Task(run: $"run: {{script: '{script}'}}")).Groups[0].Template.Command;

        Assert.Equal((needsBash, script), (command[2].Contains("exec bash", StringComparison.Ordinal), command[^1]));
    }

    [Fact]
    public void A_change_that_the_value_of_a_task_hides_gets_a_note() => Assert.Contains(
        "Use --set tasks.a.timeLimit.",
        Assert.Single(Notes(Texts.Job("- {name: a, run: a, timeLimit: 1m}\n- {name: b, run: b}"), "timeLimit=1h")),
        StringComparison.Ordinal);

    private static IEnumerable<string> Notes(string text, params string[] changes) => SpecReader
        .Read(text, SpecFormat.Yaml, SpecContext.None with { Overrides = [.. changes] })
        .Notes.Select(note => note.Text);
}
