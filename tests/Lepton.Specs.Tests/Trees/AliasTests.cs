namespace Lepton.Specs.Tests;

/// <summary>Aliases of YAML are written out, and bounded.</summary>
public sealed class AliasTests
{
    [Fact]
    public void An_alias_is_what_its_anchor_names()
    {
        var spec = Texts.Accepted(Texts.Job(
            """
            - name: one
              resources: &small {cpus: 1, memory: 1GiB}
              run: &run {command: [env], env: {A: &a True}}
            - {name: two, resources: *small, run: *run, labels: {l: *a}}
            - {name: three, resources: {<<: *small, cpus: 2}, run: *run}
            """));
        Assert.Equal(spec.Groups[0].Template.Demand, spec.Groups[1].Template.Demand);
        Assert.Equal(("True", "True"), (spec.Groups[1].Template.Env["A"], spec.Groups[1].Template.Labels["l"]));
        Assert.Equal((2_000, 1L << 30), (spec.Groups[2].Template.Demand.Capacity.MilliCpu, spec.Groups[2].Template.Demand.Capacity.MemoryBytes));
    }

    [Theory]
    [InlineData("&l {a: *l}", "Alias *l: there is no anchor &l before it.")]
    [InlineData("*.csv", "put it in quotes: \"*.csv\"")]
    public void One_without_an_anchor_before_it_is_refused(string labels, string expected) =>
        Assert.Contains(Texts.Refused(Texts.Task($"labels: {labels}")), e => e.Contains(expected, StringComparison.Ordinal));

    [Fact]
    public void Aliases_of_aliases_end_at_the_limit()
    {
        var levels = string.Concat(Enumerable.Range(1, 25).Select(i => $"l{i}: &l{i} [{string.Join(", ", Enumerable.Repeat($"*l{i - 1}", 9))}]\n"));
        var said = Texts.Refused($"l0: &l0 [lol]\n{levels}");
        Assert.Contains(said, e => e.StartsWith("Aliases repeat more than 262,144 characters and values.", StringComparison.Ordinal));
    }

    [Fact]
    public void Nor_do_they_lead_deeper_than_other_values()
    {
        var levels = string.Concat(Enumerable.Range(1, 40).Select(i => $"l{i}: &l{i} [*l{i - 1}]\n"));
        Assert.Contains(Texts.Refused($"l0: &l0 [lol]\n{levels}"), e => e.StartsWith("Lists and maps are nested deeper than 32.", StringComparison.Ordinal));
    }
}
