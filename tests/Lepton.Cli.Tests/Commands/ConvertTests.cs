using System.Text.Json.Nodes;

namespace Lepton.Cli.Tests.Commands;

public sealed class ConvertTests
{
    private const string Script = "#!/bin/bash\n#SBATCH --mem=1G --qos=high\necho a\n";

    [Fact]
    public async Task Writes_the_spec_to_stdout_and_its_notes_to_both_streams()
    {
        using var file = CliRun.Spec(Script, "My Run.sbatch");
        var run = await CliRun.Of("convert", file.Path);
        Assert.Equal(0, run.Exit);
        Assert.Contains("name: my-run", run.Lines);
        Assert.Contains("# line 2: not carried over: --qos: ", run.Out, StringComparison.Ordinal);
        Assert.Contains($"{file.Path}:2: not carried over: --qos: ", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "", 0, "Routine:")]
    [InlineData("", "--strict", 0, "Routine:")]
    [InlineData("module load a", "", 0, "These can change the job's outcome:")]
    [InlineData("module load a", "--strict", 3, "These can change the job's outcome:")]
    public async Task What_changes_the_outcome_comes_first_and_strict_makes_it_an_exit_code(
        string line, string option, int exit, string first)
    {
        var run = await CliRun.Of($"convert - {option}".Trim().Split(' '), Script + line);
        Assert.Equal((exit, $"stdin: {first}"), (run.Exit, run.Err.Split('\n')[0]));
        Assert.Equal($"# {first}", run.Lines[2]);
        Assert.Contains("kind: Task", run.Lines);
    }

    [Fact]
    public async Task Quiet_prints_only_the_notes_for_which_strict_fails()
    {
        Assert.Empty((await CliRun.Of(["convert", "-", "-q"], Script + "module load a")).Err);

        var run = await CliRun.Of(["convert", "-", "-q", "--strict"], Script + "module load a");
        Assert.Matches(@"\Astdin: These can .*\nstdin:4: not carried over: module: .*\n\z", run.Err);
    }

    [Fact]
    public async Task Json_has_the_spec_and_says_of_each_note_whether_it_changes_the_outcome()
    {
        var run = await CliRun.Of(["convert", "-", "-o", "json", "--strict"], Script + "module load a");
        var report = JsonNode.Parse(run.Out)!;
        Assert.Equal((3, true), (run.Exit, (bool)report["changesOutcome"]!));
        Assert.Equal((await CliRun.Of(["convert", "-"], Script + "module load a")).Out, (string?)report["spec"]);
        Assert.Equal(
            ["4 module true", "0 working folder false", "2 --qos false"],
            report["notes"]!.AsArray().Select(note => $"{note!["line"]} {note["subject"]} {note["changesOutcome"]}"));
    }

    [Fact]
    public async Task Only_words_after_two_dashes_are_arguments_of_the_script()
    {
        var run = await CliRun.Of(["convert", "-", "--", "--strict", "a b"], Script);
        Assert.Contains("    set -- '--strict' 'a b'", run.Lines);

        Assert.Equal(2, (await CliRun.Of(["convert", "-", "--stric"], Script)).Exit);
        Assert.Equal(2, (await CliRun.Of(["convert", "-", "other.sbatch"], Script)).Exit);
    }

    [Fact]
    public async Task Reads_stdin_and_writes_no_spec_for_what_it_does_not_know()
    {
        Assert.Contains("  memory: 1GiB", (await CliRun.Of(["convert", "-"], Script)).Lines);

        var run = await CliRun.Of(["convert", "-"], "apiVersion: apps/v1\nkind: Deployment\n");
        Assert.Equal((2, ""), (run.Exit, run.Out));
        Assert.Contains("stdin:2: lepton convert does not read the kind Deployment", run.Err, StringComparison.Ordinal);
    }
}
