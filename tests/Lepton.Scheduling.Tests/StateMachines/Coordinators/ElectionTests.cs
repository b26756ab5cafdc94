using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Coordinators;

/// <summary>Who leads, and that there are never two of one term.</summary>
public sealed class ElectionTests
{
    private static readonly string[] Three = ["ap-south", "eu-west", "us-east"];

    [Fact]
    public void A_new_fleet_elects_one_leader_within_seconds()
    {
        var senate = new Senate(1, Three);
        var leader = senate.Elect(5);
        senate.Run(60);
        Assert.Equal(leader, senate.Elect(1));
        Assert.Single(senate.Leaders);
    }

    [Fact]
    public void A_single_region_leads_itself()
    {
        var senate = new Senate(1, "us-east");
        Assert.Equal(new RegionId("us-east"), senate.Elect(5));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Another_region_takes_over_within_ten_seconds_and_goes_on_from_the_plan_that_counts(ulong seed)
    {
        var senate = new Senate(seed, Three);
        var first = senate.Elect();
        senate.Kill(first);
        var second = senate.Elect(10);
        Assert.NotEqual(first, second);
        senate.Run(10);
        Assert.DoesNotContain(first, senate.View(second).Ready);
        Assert.Equal(2, senate.View(second).Ready.Length);

        senate.Restart(first);
        senate.Run(30);
        Assert.Equal(3, senate.View(second).Ready.Length);
        Assert.Equal(second, senate.Elect(1));
    }

    /// <summary>A majority is needed, so the half of a fleet of two elects nobody.</summary>
    [Fact]
    public void Nobody_leads_without_a_majority()
    {
        var senate = new Senate(1, "eu-west", "us-east");
        var first = senate.Elect();
        var other = senate.Alive.Single(region => region != first);
        senate.Kill(first);
        senate.Run(60);
        Assert.Null(senate.View(other).Leader);
        var refused = Assert.IsType<Refused>(senate.Ask(other, new MakePlan(false, "test")));
        Assert.Contains("2 seats", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_leader_that_hears_nobody_ceases_to_lead()
    {
        var senate = new Senate(1, Three);
        var first = senate.Elect();
        senate.CutOff.Add(first);
        senate.Run(15);
        var second = senate.Elect(5);
        Assert.NotEqual(first, second);
        Assert.Null(senate.View(first).Leader);
        senate.CutOff.Clear();
        senate.Run(20);
        Assert.Equal(second, senate.Elect(5));
    }

    [Fact]
    public void A_fleet_that_grows_and_shrinks_takes_its_voters_along_one_by_one()
    {
        var senate = new Senate(1, "eu-west", "us-east");
        senate.Elect();
        string[] five = ["ap-south", "eu-west", "sa-east", "us-east", "us-west"];
        foreach (var region in five) senate.Start(new RegionId(region), five);
        Assert.Equal(five, senate.View(senate.Elect()).Voters.Regions.Select(r => r.Value));

        string[] left = ["eu-west", "us-east", "us-west"];
        foreach (var region in left)
        {
            senate.Start(new RegionId(region), left);
            senate.Run(10);
        }

        senate.Kill(new RegionId("ap-south"));
        senate.Kill(new RegionId("sa-east"));
        senate.Run(10);
        Assert.Equal(left, senate.View(senate.Elect()).Voters.Regions.Select(r => r.Value));
    }

    [Fact]
    public void Regions_that_were_alone_become_one_fleet()
    {
        var senate = new Senate(1, "eu-west");
        senate.Start(new RegionId("us-east"), "us-east");
        senate.Run(10);
        string[] both = ["eu-west", "us-east"];
        foreach (var region in both)
        {
            senate.Start(new RegionId(region), both);
            senate.Run(10);
        }

        Assert.Equal(both, senate.View(senate.Elect()).Voters.Regions.Select(r => r.Value));
    }

    /// <summary>Somebody has corrected the fleet between the first starts, and not in all files.</summary>
    [Fact]
    public void Files_that_differ_at_the_first_start_are_no_hindrance()
    {
        var senate = new Senate(1);
        senate.Start(new RegionId("eu-west"), "eu-west", "us-east");
        senate.Start(new RegionId("us-east"), Three);
        senate.Start(new RegionId("ap-south"), Three);
        senate.Run(20);
        Assert.NotEmpty(senate.Leaders);
        senate.Start(new RegionId("eu-west"), Three);
        senate.Elect();
    }

    [Fact]
    public void A_leader_that_was_taken_out_of_the_fleet_ceases_to_lead()
    {
        var senate = new Senate(1, Three);
        var first = senate.Elect();
        string[] left = [.. Three.Where(region => region != first.Value)];
        foreach (var region in left)
        {
            senate.Start(new RegionId(region), left);
            senate.Run(10);
        }

        senate.Run(20);
        senate.Kill(first);
        Assert.Equal(left, senate.View(senate.Elect()).Voters.Regions.Select(r => r.Value));
    }

    [Fact]
    public void A_region_that_is_lost_for_good_is_taken_out()
    {
        foreach (var lost in Three)
        {
            var senate = new Senate(1, Three);
            senate.Elect();
            senate.Kill(new RegionId(lost));
            string[] left = [.. Three.Where(region => region != lost)];
            foreach (var region in left)
            {
                senate.Start(new RegionId(region), left);
                senate.Run(10);
            }

            senate.Run(20);
            Assert.Equal(left, senate.View(senate.Elect()).Voters.Regions.Select(r => r.Value));
        }
    }

    /// <summary>Each region has another idea of the fleet at each start: only the way in which voters change helps.</summary>
    [Fact]
    [IntegrationTier]
    public void Never_are_there_two_leaders_of_one_term_whatever_the_files_say()
    {
        string[] all = ["ap-south", "eu-west", "sa-east", "us-east", "us-west"];
        for (var seed = 1UL; seed <= 200; seed++)
        {
            var chance = SeedStream.For(seed, "files");
            var senate = new Senate(seed, all) { Lost = chance.Next(300) };
            senate.Run(10);
            for (var fault = 0; fault < 20; fault++)
            {
                senate.Run(chance.NextDouble() * 5);
                var region = all[chance.Next(all.Length)];
                senate.CutOff.Clear();
                foreach (var other in all)
                {
                    if (chance.Chance(0.3)) senate.CutOff.Add(new RegionId(other));
                }

                senate.Start(new RegionId(region), [.. all.Where(other => other == region || chance.Chance(0.7))]);
            }

            Assert.All(senate.Leaders, term => Assert.True(term.Value.Count == 1, $"seed {seed}: term {term.Key} has {string.Join(", ", term.Value)}"));
            senate.CutOff.Clear();
            senate.Lost = 0;
            foreach (var region in all) senate.Start(new RegionId(region), all);
            senate.Elect();
        }
    }

    /// <summary>Regions die, are cut off and lose what their stores had, one at a time.</summary>
    [Fact]
    [IntegrationTier]
    public void Never_are_there_two_leaders_of_one_term()
    {
        string[] all = ["ap-south", "eu-west", "sa-east", "us-east", "us-west"];
        for (var seed = 1UL; seed <= 150; seed++)
        {
            var chance = SeedStream.For(seed, "faults");
            var regions = all[..(2 + chance.Next(4))];
            var senate = new Senate(seed, regions) { Lost = chance.Next(200) };
            for (var fault = 0; fault < 12; fault++)
            {
                senate.Run(chance.NextDouble() * 8);
                var region = new RegionId(regions[chance.Next(regions.Length)]);
                switch (chance.Next(5))
                {
                    case 0: senate.Restart(region); break;
                    case 1: senate.Kill(region); break;
                    case 2: senate.CutOff.Add(region); break;
                    case 3:
                        senate.CutOff.Clear();
                        foreach (var dead in regions.Select(r => new RegionId(r)).Except(senate.Alive).ToList())
                        {
                            senate.Restart(dead);
                        }

                        break;
                    default:
                        // A store goes back only while the others stand: two at a time may forget what only they knew.
                        senate.CutOff.Clear();
                        foreach (var dead in regions.Select(r => new RegionId(r)).Except(senate.Alive).ToList())
                        {
                            senate.Restart(dead);
                        }

                        senate.Run(30);
                        senate.GoBack(region);
                        break;
                }
            }

            Assert.All(senate.Leaders, term => Assert.True(term.Value.Count == 1, $"seed {seed}: term {term.Key} has {string.Join(", ", term.Value)}"));
            senate.CutOff.Clear();
            senate.Lost = 0;
            foreach (var region in regions) senate.Restart(new RegionId(region));
            senate.Elect();
        }
    }
}
