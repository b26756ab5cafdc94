namespace Lepton.Specs.Tests;

/// <summary>Programs for a shell: as a text in place of a command, and as a script whose braces are the shell's.</summary>
public sealed class ShellSpecsTests
{
    [Theory]
    [InlineData("command: python train.py --epochs 3", "/bin/sh|-o|errexit|-c|python train.py --epochs 3")]
    [InlineData("command: nvidia-smi", "/bin/sh|-o|errexit|-c|nvidia-smi")]
    [InlineData("command: \"echo ${index}\"", "/bin/sh|-o|errexit|-c|echo ${index}")]
    [InlineData("script: \"echo ${HOME:-x} $${a}\"", "/bin/sh|-o|errexit|-c|echo $${HOME:-x} $$${a}")]
    [InlineData("script: \"#!/bin/bash\\necho\"", "/bin/bash|-c|#!/bin/bash\necho")]
    [InlineData("script: \"#! /usr/bin/env bash\\necho\"", "/usr/bin/env|bash|-c|#! /usr/bin/env bash\necho")]
    [InlineData("command: \"#!/bin/bash\\necho\"", "/bin/bash|-c|#!/bin/bash\necho")]
    [InlineData("command: 'D=${D:-${E}}; for f in ${D}; do echo ${f%.txt} ${index}; done'", "/bin/sh|-o|errexit|-c|D=$${D:-$${E}}; for f in $${D}; do echo $${f%.txt} ${index}; done")]
    [InlineData("command: 'for index in 5 6; do echo ${index} $${x}; done'", "/bin/sh|-o|errexit|-c|for index in 5 6; do echo $${index} $${x}; done")]
    public void A_program_is_given_to_its_shell(string run, string expected)
    {
        var text = Texts.Task(run: $"run: {{{run}}}");
        Assert.Equal(expected.Split('|'), Texts.Accepted(text).Groups[0].Template.Command);
        Assert.Equal(expected.Split('|'), Texts.Accepted(SpecText.ToJson(Texts.Document(text))).Groups[0].Template.Command);
    }

    [Theory]
    [InlineData("interpreter: python3, script: \"print('${x}')\"", "python3", "print('${x}')")]
    [InlineData("interpreter: Rscript --vanilla, script: \"1\"", "Rscript|--vanilla", "1")]
    [InlineData("interpreter: [bash, -eu, '${a}'], script: \"1\"", "bash|-eu|$${a}", "1")]
    [InlineData("script: \"#!/usr/bin/env python3\\nprint()\"", "/usr/bin/env|python3", "#!/usr/bin/env python3\nprint()")]
    public void Another_language_reads_its_program_from_a_file(string run, string command, string script)
    {
        var text = Texts.Task(run: $"run: {{{run}}}");
        foreach (var spec in (Lepton.Model.JobSpec[])[Texts.Accepted(text), Texts.Accepted(SpecText.ToYaml(Texts.Document(text)))])
            Assert.Equal((command, script), (string.Join('|', spec.Groups[0].Template.Command), spec.Groups[0].Template.Script));
    }

    [Fact]
    public void An_interpreter_needs_a_script() => Texts.RefusedWith(
        Texts.Task(run: "run: {command: [a], interpreter: python3}"),
        "run.interpreter: reads a script, and there is none. Put the program under run.script. line 4:34");

    [Theory]
    [InlineData("for index in 5 6 7; do echo ${index}; done")]
    [InlineData("index=0; while true; do echo ${index}; done")]
    [InlineData("while read -r index; do echo \\\"seed ${index}\\\"; done")]
    [InlineData("for ((index = 0; index < 3; index++)); do echo ${index}; done")]
    [InlineData("for input in *.csv; do wc ${input}; done")]
    [InlineData("DATA=${DATA:-/srv}; ls")]
    [InlineData("ls ${DATA}")]
    public void Braces_that_a_shell_means_are_refused_with_the_way_out(string program)
    {
        var said = Texts.Refused(Texts.Task(run: $"run: {{command: [/bin/bash, -c, \"{program}\"]}}"));
        Assert.All(said, line => Assert.Contains("run.script", line, StringComparison.Ordinal));
        Texts.Accepted(Texts.Task(run: $"run: {{script: \"{program}\"}}"));
    }

    [Theory]
    [InlineData("index=${index}; echo ${index}")]
    [InlineData("index=\\\"${index}\\\"; echo ${index}")]
    [InlineData("python train.py --index=1 --part ${index}")]
    [InlineData("echo part-${index}")]
    public void Placeholders_that_a_shell_program_takes_over_are_filled_in(string program) =>
        Texts.Accepted(Texts.Task(run: $"run: {{command: [bash, -c, \"{program}\"]}}"));

    [Theory]
    [InlineData("[EPOCHS=3, {name: LR, value: 0.10}]", "EPOCHS=3 LR=0.10")]
    [InlineData("[\"A=b=c\", B=]", "A=b=c B=")]
    public void Variables_may_stand_in_a_list(string env, string expected) => Assert.Equal(
        expected.Split(' '), Texts.Accepted(Texts.Task(run: $"run: {{command: [a], env: {env}}}")).Groups[0].Template.Env.Select(e => $"{e.Key}={e.Value}"));

    [Theory]
    [InlineData("[A=1, A=2]")]
    [InlineData("[A]")]
    [InlineData("[{name: A, valueFrom: x}]")]
    public void But_not_where_it_is_unclear(string env) =>
        Assert.StartsWith("run.env: a list is not a map of variables.", Assert.Single(Texts.Refused(Texts.Task(run: $"run: {{command: [a], env: {env}}}"))), StringComparison.Ordinal);

    [Fact]
    public void One_value_may_stand_without_a_list()
    {
        var spec = Texts.Accepted(Texts.Job(
            """
            - {name: one, run: {command: [env]}, outputs: model.zip, retry: {on: preempted}, placement: {regions: us-east}}
            - {name: two, run: {command: [env]}, dependsOn: one}
            """));
        Assert.Equal(["model.zip"], spec.Groups[0].Template.Outputs);
        Assert.Equal("us-east", Assert.Single(spec.Groups[0].Template.Regions).Value);
        Assert.Equal(["one"], spec.Groups[1].DependsOn);
    }
}
