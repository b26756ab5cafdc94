using Lepton.Model;

namespace Lepton.Specs.Tests;

public sealed class ResumeFieldsTests
{
    private const string Resumes = "checkpoint: {folder: out, resumeArgs: --resume}";

    [Fact]
    public void The_fields_survive_the_canonical_spec()
    {
        var job = Texts.Accepted(Texts.Header + """
            kind: Gang
            name: t
            gang: 2
            run: [a]
            progressPattern: 'it (?P<step>\d+)'
            preemption: {signal: usr1, requeue: {exitCodes: [75]}}
            checkpoint:
              folder: out
              shared: true
              resumeArgs: --from="a b" ${newest:*.pt}
            """);
        var task = Texts.Accepted(job.Source).Groups[0].Template;

        Assert.Equal("--from=a b|${newest:*.pt}", string.Join('|', task.ResumeArgs!.Value));
        Assert.Equal(("USR1", 100, 75), (task.StopSignal, task.MaxRequeues, task.RequeueExitCodes!.Value.Single()));
        Assert.Equal([Ability.SharedCheckpoints], TaskNeeds.OfAgent(task));
    }

    [Theory]
    [InlineData("[python, -c, a]", "python|-c|a")]
    [InlineData("[bash, train.sh, -c, a.yaml]", "bash|train.sh|-c|a.yaml")]
    [InlineData("a b >log 2>&1", "/bin/sh|-o|errexit|-c|a b >log 2>&1 \"$@\"|sh")]
    [InlineData("[bash, -lc, 'a \"$@\"; b']", "bash|-lc|a \"$@\"; b|sh")]
    public void A_shell_passes_the_arguments_on(string run, string command) => Assert.Equal(
        command, string.Join('|', Texts.Accepted(Texts.Task(Resumes, $"run: {run}")).Groups[0].Template.Command));

    [Theory]
    [InlineData(Resumes, "does not read its arguments", "a | tee log")]
    [InlineData(Resumes, "does not read its arguments", "{script: a, interpreter: [lepton-sbatch, bash, -l]}")]
    [InlineData("checkpoint: {folder: /out, resumeArgs: a}", "default arguments", "{image: localhost/a}")]
    [InlineData("checkpoint: {resumeArgs: a}", "Set checkpoint.folder")]
    [InlineData("checkpoint: {folder: out, resumeArgs: '${newest}'}", "needs a pattern")]
    [InlineData("checkpoint: {folder: out, resumeArgs: '${newest:../a}'}", "needs a pattern")]
    [InlineData("checkpoint: {folder: out, resumeArgs: '${latest:a}'}", "is not a placeholder")]
    [InlineData("checkpoint: {folder: out, shared: true}", "only to a gang")]
    [InlineData("checkpoint: {folder: out, shared: true, ownFilesOnly: true}", "ownFilesOnly")]
    [InlineData("preemption: {signal: KILL}", "is not a stop signal")]
    [InlineData(@"progressPattern: 'it (\d+)'", "must name the group step")]
    [InlineData("progressPattern: '(?<step>a'", "is not a regular expression")]
    [InlineData("progressPattern: '(?<=a)(?<step>1)'", "lookaround")]
    public void What_would_have_no_effect_is_refused(string field, string words, string run = "[a]") => Assert.Contains(
        words, Assert.Single(Texts.Refused(Texts.Task(field, $"run: {run}"))), StringComparison.Ordinal);
}
