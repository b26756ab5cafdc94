using Lepton.Cli.Drills;

namespace Lepton.Cli.Tests.Drills;

/// <summary>A sound fleet never shows a drill these faults, so they are planted here.</summary>
public sealed class DrillVerdictTests
{
    private static readonly DrillStart s_home = new(0, 1, "us-east", IsHeld: true, IsRestored: false);
    private static readonly DrillStart s_again = new(0, 2, "eu-west", IsHeld: false, IsRestored: true);
    private static readonly DrillOutcome s_good = new(0, HasSucceeded: true, [2], s_again.Output);

    [Fact]
    public void A_lost_task_that_went_on_from_its_checkpoint_is_no_fault() =>
        Assert.Equal("", Faults(s_good, [s_home, s_again]));

    [Fact]
    public void Finds_a_task_that_the_fleet_has_forgotten() =>
        Assert.Equal("lost output", Faults(new DrillOutcome(0, HasSucceeded: false, [], null), []));

    [Fact]
    public void Finds_two_outcomes() =>
        Assert.Equal("twice", Faults(s_good with { Completed = [1, 2] }, [s_home, s_again]));

    [Fact]
    public void Finds_an_outcome_that_was_replaced() =>
        Assert.Equal("twice", Faults(s_good, [s_home, s_again], acceptedBefore: 1));

    [Fact]
    public void Finds_a_forgotten_outcome_whose_attempt_was_given_out_again()
    {
        var again = s_again with { Attempt = 1 };
        var outcome = s_good with { Completed = [1], Output = again.Output };
        Assert.Equal("twice", Faults(outcome, [s_home, again], acceptedBefore: 1));
    }

    [Fact]
    public void Finds_an_output_that_is_missing_or_of_another_attempt()
    {
        Assert.Equal("output", Faults(s_good with { Output = null }, [s_home, s_again]));
        Assert.Equal("output", Faults(s_good with { Output = s_home.Output }, [s_home, s_again]));
    }

    [Fact]
    public void Finds_a_restart_in_a_living_region() =>
        Assert.Equal("restarted", Faults(s_good, [s_home with { Region = "ap-south" }, s_again]));

    [Fact]
    public void Finds_a_lost_task_that_began_anew() =>
        Assert.Equal("anew", Faults(s_good, [s_home, s_again with { IsRestored = false }]));

    private static string Faults(DrillOutcome outcome, DrillStart[] starts, int? acceptedBefore = null)
    {
        Dictionary<int, int> before = acceptedBefore is { } attempt ? new() { [0] = attempt } : [];
        var verdict = DrillVerdict.Of([outcome], starts, before, "us-east");
        (string Name, IReadOnlyList<int> Tasks)[] all =
        [
            ("lost", verdict.Lost), ("twice", verdict.AcceptedTwice), ("output", verdict.OutputsMissing),
            ("restarted", verdict.Restarted), ("anew", verdict.BegunAnew),
        ];
        var faults = string.Join(' ', all.Where(fault => fault.Tasks is not []).Select(fault => fault.Name));
        Assert.Equal(faults is "", verdict.IsClean);
        return faults;
    }
}
