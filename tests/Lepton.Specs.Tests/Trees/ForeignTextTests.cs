namespace Lepton.Specs.Tests;

/// <summary>What people hand over in place of a spec, or pasted with it, is named.</summary>
public sealed class ForeignTextTests
{
    [Theory]
    [InlineData(
        "```yaml\napiVersion: lepton.dev/v1\n```\n",
        "Line 1 is ```yaml, the fence of a code block in Markdown. Remove the line. line 1:1",
        "Line 3 is ```, the fence of a code block in Markdown. Remove the line. line 3:1")]
    [InlineData(
        "#!/bin/bash\n#SBATCH --gres=gpu:1\nsrun a\n",
        "This is a batch script of Slurm, not a job spec. `lepton convert FILE` turns it into one. line 2:1")]
    [InlineData(
        "#!/bin/sh\necho\n",
        "This is a script, not a job spec. Run it with `lepton run`, or put it under run.script of a spec. line 1:1")]
    [InlineData(
        "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\nspec: {}\n",
        "This is a manifest of Kubernetes (apiVersion batch/v1), not a job spec. "
        + "`lepton convert FILE` turns it into one. line 1:13")]
    [InlineData(
        "#!/bin/bash\n#PBS -l nodes=1\na\n",
        "This is a batch script of PBS, not a job spec. Put its commands under run.script of a spec, and what #PBS "
        + "asks for under resources and timeLimit. line 2:1")]
    [InlineData(
        "name: a\nnum_nodes: 2\nrun: python a.py\n",
        "This looks like a task of SkyPilot, not like a job spec. "
        + "`lepton convert FILE` turns it into one. line 1:1")]
    public void A_text_of_another_kind_is_named_once(string text, params string[] expected) => Assert.Equal(expected, Texts.Refused(text));

    [Theory]
    [InlineData("run:\n\u00a0 command: [a]", 5)]
    [InlineData("run:\n  command: [a]\n\u00a0 workdir: /a", 6)]
    [InlineData("run:\n  command:\u00a0[a]\n  workdir: /a", 5)]
    [InlineData("run:\n  command: [a]\n  env:\n\u3000\u3000A: b", 7)]
    public void An_indent_that_only_looks_like_one_is_named_with_its_line(string run, int line)
    {
        var said = string.Join('\n', Texts.Refused($"{Texts.Header}kind: Task\nname: t\n{run}\n"));
        Assert.Contains("non-breaking space", said, StringComparison.Ordinal);
        Assert.Matches($"line {line}", said);
    }

    [Fact]
    public void What_stands_within_a_script_is_left_alone() =>
        Texts.Accepted(Texts.Task(run: "run:\n  script: |\n    #!/bin/bash\n    cat <<'X'\n    ```\n    \u00a0a\n    X\n    #SBATCH"));
}
