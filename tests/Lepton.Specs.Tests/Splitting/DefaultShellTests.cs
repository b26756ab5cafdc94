using System.Diagnostics;
using System.Text.Json;
using Lepton.Model;

namespace Lepton.Specs.Tests;

/// <summary>Runs the commands that specs get, with this machine's shells.</summary>
public sealed class DefaultShellTests
{
    private const string Pipeline = """
        apiVersion: lepton.dev/v1
        kind: Job
        name: all
        tasks:
          - {name: plain, run: {script: "false; echo on"}, setup: {script: "false | cat"}}
          - {name: pipe, run: {script: "false | cat; echo on"}}
          - {name: bash, run: {script: "[[ a = b ]]; echo on"}}
          - name: roles
            gang: {roles: [{name: a, run: {script: "false; echo on"}}, {name: b, run: {script: "false; echo on"}}]}
        """;

    [Theory]
    [InlineData("echo a; false; echo b", 1, "a")]
    [InlineData("(exit 3) | cat; echo b", 3, "")]
    [InlineData("echo a | (cat; exit 4) | cat", 4, "a")]
    [InlineData("x=$(false; echo a); echo b | cat", 1, "")]
    [InlineData("source /dev/null; (exit 5) | cat; echo b", 5, "")]
    [InlineData("false || echo a; if false | cat; then echo b; fi", 0, "a")]
    [InlineData("set +e; false; echo a", 0, "a")]
    [InlineData("#!/bin/sh\nfalse; (exit 3) | cat; echo a", 0, "a")]
    [InlineData("#!/bin/bash\nfalse; echo a; false | cat", 0, "a")]
    public async Task A_script_stops_at_its_first_failure_unless_it_names_a_shell(string script, int code, string said)
    {
        foreach (var field in (string[])["script", "command"])
        {
            var spec = Texts.Accepted(Texts.Task(run: $"run: {{{field}: {JsonSerializer.Serialize(script)}}}"));

            Assert.Equal((code, said), await Run(spec.Groups[0].Template));
            Assert.Equal((code, said), await Run(Texts.Accepted(spec.Source).Groups[0].Template));
        }
    }

    [Theory]
    [InlineData(@"echo 'a\tb' {c,d}")]
    [InlineData("echo -n a; echo b")]
    public async Task A_pipe_does_not_change_what_the_other_commands_print(string script)
    {
        Assert.Equal(await Run(Of($"#!/bin/sh\n{script}")), await Run(Of($"{script} | cat")));

        static TaskTemplate Of(string text) =>
            Texts.Accepted(Texts.Task(run: $"run: {{script: {JsonSerializer.Serialize(text)}}}")).Groups[0].Template;
    }

    [Fact]
    public async Task A_list_that_names_a_shell_runs_as_it_is_written()
    {
        var spec = Texts.Accepted(Texts.Task(run: "run: [/bin/sh, -c, 'false; false | cat; echo on']"));

        Assert.Equal((0, "on"), await Run(spec.Groups[0].Template));
    }

    [Fact]
    public void A_command_that_is_a_text_stays_one() =>
        Assert.Matches("command: \"?train --fast\"?\n", Texts.Accepted(Texts.Task(run: "run: train --fast")).Source);

    [Fact]
    public async Task A_spec_that_is_read_again_keeps_the_rules_with_which_it_was_accepted()
    {
        var read = Texts.Accepted(Pipeline);
        var old = Texts.Accepted(Texts.Task(run: "run: [/bin/sh, -c, 'false; echo on']"));

        var kept = DefaultShell.AsAccepted(read, old);

        Assert.Same(read, DefaultShell.AsAccepted(read, read));
        Assert.Equal(5, read.Templates().Count());
        foreach (var task in read.Templates()) Assert.Equal((1, ""), await Run(task));
        foreach (var task in kept.Templates()) Assert.Equal((0, "on"), await Run(task));
        Assert.Equal([true, false], new[] { read, kept }.Select(spec => spec.Groups[0].Template.Setup!.ChecksPipes));
    }

    private static async Task<(int Code, string Said)> Run(TaskTemplate task)
    {
        var start = new ProcessStartInfo(task.Command[0], task.Command[1..]) { RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var said = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return (process.ExitCode, said.Trim());
    }
}
