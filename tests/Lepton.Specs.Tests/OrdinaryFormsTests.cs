using Lepton.Model;

namespace Lepton.Specs.Tests;

/// <summary>
/// Ways in which people and programs write what can mean one thing only: read, and kept in the usual form.
/// </summary>
public sealed class OrdinaryFormsTests
{
    [Theory]
    [InlineData("run: python train.py", "run: {command: python train.py}")]
    [InlineData("run: [python, train.py]", "run: {command: [python, train.py]}")]
    public void A_program_may_stand_right_behind_run(string form, string usual) =>
        Assert.Equal(Kept(Texts.Task(run: usual)), Kept(Texts.Task(run: form)));

    [Theory]
    [InlineData("retry: 3", "retry: {max: 3}")]
    [InlineData("checkpoint: 10m", "checkpoint: {every: 10m}")]
    [InlineData("priority: 50.0", "priority: 50")]
    [InlineData("priority: 5e1", "priority: 50")]
    [InlineData("resources: {cpus: 5E-1}", "resources: {cpus: 0.5}")]
    [InlineData("preemption: {preemptible: no}", "preemption: {preemptible: false}")]
    [InlineData("preemption: {preemptible: 'True'}", "preemption: {preemptible: true}")]
    [InlineData("outputs: ./results/", "outputs: [results]")]
    [InlineData("resources: {accelerators: 8xH100}", "resources: {accelerators: 'H100:8'}")]
    [InlineData("resources: {accelerators: H100 x 8}", "resources: {accelerators: 'H100:8'}")]
    [InlineData("resources: {accelerators: 'H100: 8'}", "resources: {accelerators: 'H100:8'}")]
    [InlineData("resources: {accelerators: NVIDIA H100}", "resources: {accelerators: 'H100:1'}")]
    [InlineData("resources: {accelerators: 'gpu:a100:2'}", "resources: {accelerators: 'a100:2'}")]
    public void Is_read_as_the_usual_form(string form, string usual) =>
        Assert.Equal(Kept(Texts.Task(usual)), Kept(Texts.Task(form)));

    [Theory]
    [InlineData("10", "{count: 10}")]
    [InlineData("1-100", "{count: 100, first: 1}")]
    [InlineData("0-99%5", "{count: 100, first: 0, parallelism: 5}")]
    public void An_array_is_as_long_as_its_range(string form, string usual) =>
        Assert.Equal(Kept(Array(usual)), Kept(Array(form)));

    [Theory]
    [InlineData("0-15:4")]
    [InlineData("9-1")]
    [InlineData("'10'")]
    public void Other_ranges_are_refused(string form) =>
        Texts.RefusedWith(
            Array(form), $"array: \"{form.Trim('\'')}\" is not a map of fields. For example {{count: 100}}. line 4:8");

    [Theory]
    [InlineData("A100-80GB:8", "A100-80GB|A100", 80)]
    [InlineData("A100-SXM4-40GB", "A100-SXM4-40GB|A100", 40)]
    [InlineData("nvidia-tesla-v100", "nvidia-tesla-v100|v100", 0)]
    [InlineData("RTX-6000-Ada", "RTX-6000-Ada", 0)]
    [InlineData("H100", "H100", 0)]
    public void A_long_name_of_a_model_means_the_model(string name, string models, int gigabytes)
    {
        var ask = Assert.Single(
            Texts.Accepted(Texts.Task($"resources: {{accelerators: '{name}'}}")).Groups[0].Template.Demand.Asks);
        Assert.Equal(models.Split('|'), ask.Models);
        Assert.Equal(gigabytes * 1_000_000_000L, ask.MemoryBytes);
    }

    [Fact]
    public void Braces_without_quotes_are_those_of_yaml() =>
        Assert.Equal("t", Texts.Accepted("{apiVersion: lepton.dev/v1, kind: Task, name: t, run: {command: [a]}}").Name);

    [Theory]
    [InlineData(
        "run: {command: [python train.py --lr 1]}",
        "run.command[0]: the program to run has this whole name, with its spaces.")]
    [InlineData("run: {script: train.sh}", "run.script: a shell looks for train.sh among its programs.")]
    public void What_will_not_be_found_is_noted(string run, string expected) =>
        Assert.StartsWith(expected, Assert.Single(SpecReader.Read(Texts.Task(run: run), SpecFormat.Yaml, SpecContext.None).Notes).Text, StringComparison.Ordinal);

    [Theory]
    [InlineData("run:\n  command: echo a: b", "Put the value in quotes")]
    [InlineData("run:\n  command\uff1a a\n  env: {}", "U+FF1A")]
    [InlineData("run: {command: [a], env: {{ env }}}", "template")]
    [InlineData("run: {cmd: a}", "Did you mean 'command'?")]
    public void What_is_refused_comes_with_the_usual_cause(string run, string expected) =>
        Assert.Contains(Texts.Refused(Texts.Task(run: run)), line => line.Contains(expected, StringComparison.Ordinal));

    private static string Array(string size) =>
        $"{Texts.Header}kind: TaskArray\nname: a\narray: {size}\nrun: {{command: [a]}}";

    private static string Kept(string text) => Texts.Accepted(text).Source;
}
