using Lepton.Tests.Shared;
using Lepton.Tests.Shared.Power;

namespace Lepton.Simulation.Tests.Power;

/// <summary>Each guarantee of the manual has a planted bug that some seed catches.</summary>
public sealed class PowerTests
{
    private static readonly PlantedBug[] s_bugs = [.. FaultBugs.All, .. SharingBugs.All];

    private static readonly string[] s_page =
        File.ReadAllLines(RepositoryRoot.PathOf("infra", "docs", "concepts", "guarantees.md"));

    /// <summary>The guarantees without a planted bug, and why.</summary>
    private static readonly Dictionary<string, string> s_reasons = new()
    {
        ["What a program has left in its checkpoint folder"] = "The agent's ReferenceTests check it with real files.",
        ["A resumed program finds what one shared disk"] = "The agent's ReferenceTests check it with real files.",
    };

    public static TheoryData<string> Bugs => [.. s_bugs.Select(bug => bug.Name)];

    private static IEnumerable<string> Quoted => s_bugs.Select(bug => bug.Guarantee).Concat(s_reasons.Keys);

    [Fact]
    public void Each_guarantee_has_a_bug_or_a_reason() => Assert.Empty(WithoutBug(s_page));

    [Theory]
    [InlineData("| Nothing is ever slow. | | |")]
    [InlineData("**Nothing is ever slow.**")]
    [InlineData("- It is not slow.")]
    public void A_new_guarantee_needs_one(string line) => Assert.Equal([line], WithoutBug([.. s_page, line]));

    [Fact]
    public void Each_bug_and_reason_quotes_the_manual() =>
        Assert.All(Quoted, words => Assert.Contains(s_page, line => line.Contains(words, StringComparison.Ordinal)));

    [Theory]
    [IntegrationTier]
    [MemberData(nameof(Bugs))]
    public void Some_seed_catches(string bug) =>
        PlantedSeeds.Find($"Power.{bug}", 100, s_bugs.Single(one => one.Name == bug).IsCaughtBy);

    /// <summary>A guarantee is a row of a table, a paragraph that begins in bold, or an item of a list.</summary>
    private static IEnumerable<string> WithoutBug(string[] page) => page
        .Where(line => line is ['|', ' ', ..] or ['*', '*', ..] or ['-', ' ', ..])
        .Where(line => !line.StartsWith("| guarantee |", StringComparison.Ordinal))
        .Where(line => !Quoted.Any(words => line.Contains(words, StringComparison.Ordinal)));
}
