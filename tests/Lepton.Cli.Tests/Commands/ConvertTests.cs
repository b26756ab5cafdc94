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

    [Fact]
    public async Task Reads_stdin_and_writes_no_spec_for_what_it_does_not_know()
    {
        Assert.Contains("  memory: 1GiB", (await CliRun.Of(["convert", "-"], Script)).Lines);

        var run = await CliRun.Of(["convert", "-"], "apiVersion: apps/v1\nkind: Deployment\n");
        Assert.Equal((2, ""), (run.Exit, run.Out));
        Assert.Contains("stdin:2: lepton convert does not read the kind Deployment", run.Err, StringComparison.Ordinal);
    }
}
