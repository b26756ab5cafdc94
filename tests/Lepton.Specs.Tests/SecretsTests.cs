using Lepton.Specs;

namespace Lepton.Specs.Tests;

/// <summary>Variables whose values are secrets: specs hold their names and nothing else.</summary>
public sealed class SecretsTests
{
    [Fact]
    public void Tasks_take_over_those_of_their_job()
    {
        var spec = Read("""
            apiVersion: lepton.dev/v1
            kind: Job
            name: j
            run: {secrets: {A: of-job, B: of-job}}
            tasks:
              - {name: one, run: {command: [a], secrets: {B: own}}}
            """).Spec!;
        var secrets = spec.Groups[0].Template.Secrets!;
        Assert.Equal(["A=of-job", "B=own"], secrets.Select(s => $"{s.Key}={s.Value}"));
    }

    [Theory]
    [InlineData("command: [a], env: {A: x}, secrets: {A: b}", "run.secrets.A: appears under env too")]
    [InlineData("command: [a], secrets: {LEPTON_INDEX: b}", "begins with LEPTON_")]
    [InlineData("command: [a], secrets: {'A=B': b}", "is not an environment variable")]
    [InlineData("handler: noop, secrets: {A: b}", "is not supported with run.handler noop")]
    public void Refuses_what_would_not_arrive(string run, string expected) =>
        Assert.Contains(expected, Assert.Single(Read($"apiVersion: lepton.dev/v1\nkind: Task\nname: t\nrun: {{{run}}}\n").Errors).ToString(), StringComparison.Ordinal);

    private static SpecResult Read(string text) => SpecReader.Read(text, SpecFormat.Yaml, SpecContext.None);
}
