using Lepton.Model;

namespace Lepton.Specs.Tests.Splitting;

/// <summary>The GPUs' share of a node, whole nodes, and entry points.</summary>
public sealed class GpuDefaultsTests
{
    [Theory]
    [InlineData("{gpus: 1}", "{}", true, true)]
    [InlineData("{accelerators: H100}", "{cpus: 1}", false, true)]
    [InlineData("{memory: 512MiB}", "{gpus: 1}", true, false)]
    [InlineData("{gpus: 1}", "{gpus: 0}", false, false)]
    public void A_share_changes_neither_request_nor_needs(string ofJob, string ofTask, bool cpus, bool memory)
    {
        var task = TaskOf(Texts.Job($"  - {{name: a, run: a, resources: {ofTask}}}", $"resources: {ofJob}"));
        Assert.Equal((cpus, memory), (task.GetsCpuShare, task.GetsMemoryShare));
        Assert.Equal(new Capacity(1000, 512 << 20), task.Demand.Capacity);
        Assert.Empty(TaskNeeds.OfSilo(task));
    }

    [Theory]
    [InlineData("run: {image: i}", "")]
    [InlineData("run: {image: i, args: [--lr, 1e-3, '${index}']}", "--lr 1e-3 ${index}")]
    public void An_image_without_a_command_runs_its_entry_point(string run, string arguments)
    {
        var task = TaskOf(SpecText.ToJson(Texts.Document(Texts.Task(run: run))));
        Assert.Equal(arguments, string.Join(' ', task.Command));
        Assert.Equal(Ability.EntryPoint, Assert.Single(TaskNeeds.OfAgent(task)));
    }

    [Fact]
    public void A_whole_node_is_inherited()
    {
        var task = TaskOf(Texts.Job("  - {name: a, run: a, resources: {cpus: 2}}", "resources: {wholeNode: true}"));
        Assert.True(task.TakesWholeNode);
    }

    [Theory]
    [InlineData("run: {args: [a]}", "Name the image")]
    [InlineData("run: {image: i, command: [a], args: [b]}", "Put the arguments into the command")]
    [InlineData("run: {command: [a], args: {a: 1}}", "run.args")]
    [InlineData("run: {image: i, args: ['${nothing}']}", "run.args[0]")]
    [InlineData("run: {image: i}\nsetup: {script: a}", "Name the program")]
    [InlineData("run: a\nresources: {wholeNode: true, gpus: 1, fraction: 0.5}", "with resources.fraction")]
    public void Refuses_contradictions(string fields, string words) =>
        Assert.Contains(words, Assert.Single(Texts.Refused(Texts.Task(run: fields))), StringComparison.Ordinal);

    [Theory]
    [InlineData("--exclusive", true)]
    [InlineData("--mem=0", true)]
    [InlineData("--exclusive=user", null)]
    [InlineData("--exclusive --ntasks-per-node=2", true)]
    [InlineData("--exclusive --ntasks=2", null)]
    public void Slurm_asks_for_a_whole_node(string options, bool? isWhole) =>
        Assert.Equal(isWhole, new Converted($"#!/bin/sh\n#SBATCH {options}\nsrun a\n").Spec.Resources?.WholeNode);

    [Fact]
    public void A_manifest_keeps_its_entry_point()
    {
        const string Pod = "spec: {template: {spec: {containers: [{image: a, args: [b]}]}}}";
        var run = new Converted($"apiVersion: batch/v1\nkind: Job\n{Pod}").Spec.Run!;
        Assert.Equal("b", Assert.Single(run.EntryPointArgs!));
    }

    private static TaskTemplate TaskOf(string text) => Texts.Accepted(text).Groups[0].Template;
}
