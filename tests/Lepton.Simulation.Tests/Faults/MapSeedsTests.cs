using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Reports;
using Lepton.Simulation.World;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

/// <summary>Worlds with maps and few other features, which are quicker than those with all.</summary>
[IntegrationTier]
public sealed class MapSeedsTests
{
    private static readonly SimulationOptions s_maps = new() { WithMaps = true, CompareEvery = 0 };

    /// <summary>Workers are killed while their exchanges are late, and activations are dropped.</summary>
    private static FaultRates LateExchanges => FaultRates.None with
    {
        Delay = 0.3, AgentCrashEvery = TimeSpan.FromSeconds(1), DropEvery = TimeSpan.FromSeconds(0.5),
    };

    [Theory, LongTier]
    [InlineData(typeof(IgnoresReleases), Rules.FencedWorkers, false)]
    [InlineData(typeof(LeasesItemsTwice), Rules.OneResultPerItem, false)]
    [InlineData(typeof(LosesRanges), Rules.ResultsStay, false)]
    [InlineData(typeof(EndsMapsEarly), Rules.MapsAreWhole, false)]
    [InlineData(typeof(WaitsForNoMap), Rules.MapsAreWhole, false)]
    [InlineData(typeof(MirrorsNoRanges), Rules.NothingLost, true)]
    public void A_planted_bug_is_found_in_a_world_that_is_clean_without_it(Type bug, string rule, bool hasBuddies)
    {
        var options = s_maps with { WithBuddies = hasBuddies, Rates = hasBuddies ? FaultRates.None : LateExchanges };
        var planted = options with { Plant = () => (Sabotage)Activator.CreateInstance(bug)! };

        PlantedSeeds.Find(bug.Name, 200, seed =>
            FaultSimulation.RunSeed(seed, planted).Violations.Any(violation => violation.Rule == rule)
            && FaultSimulation.RunSeed(seed, options).Clean);
    }

    [Fact]
    public void Maps_end_in_every_way_and_break_no_rule()
    {
        HashSet<string> missing =
        [
            "Succeeded", "Failed", "Cancelled", "later step", "guest", "plain", "taken over", "fatal item", "fenced",
        ];

        foreach (var seed in Enumerable.Range(1, 100).TakeWhile(_ => missing.Count > 0))
        {
            var seen = new Exchanges();
            var simulator = new Simulator(seed, s_maps with { WithBuddies = true, Plant = () => seen });
            var result = simulator.Run();
            Assert.True(result.Clean, FaultReport.Violations(result));
            missing.ExceptWith(WhatMapsDid(simulator.World, seen));
        }

        Assert.Empty(missing);
    }

    private static IEnumerable<string> WhatMapsDid(VirtualWorld world, Exchanges seen)
    {
        if (seen.HasFenced) yield return "fenced";
        foreach (var job in world.Client.Jobs.Select(job => world.Client.RowOf(job.Id)).OfType<JobRow>())
        {
            if (!job.Maps.OrEmpty().Any(map => map.Ranges > 0)) continue;
            yield return job.Phase.ToString();
            if (job.Maps.Any(map => map.Fatal > 0)) yield return "fatal item";
            if (job.Phase != JobPhase.Succeeded) continue;
            var regions = world.Rows(job.Job.Owner, RangeRow.PrefixOf(job.Job))
                .Select(record => record.Value.Row).OfType<RangeRow>().Select(row => row.Results.File.Region)
                .ToHashSet();
            if (regions.Any(region => region != job.Job.Owner)) yield return "guest";
            if (job.Spec.Groups.Any(step => step.Template.ReadsMaps is not null)) yield return "later step";
            if (!job.Job.IsBuddy()) yield return "plain";
            if (seen.Holders.Count(holder => holder.Job == job.Job) > 1) yield return "taken over";
        }
    }

    /// <summary>Notes which regions have accepted results of each job, and changes nothing.</summary>
    private sealed class Exchanges : Sabotage
    {
        public HashSet<(JobId Job, RegionId Region)> Holders { get; } = [];

        public bool HasFenced { get; private set; }

        internal override Reply Answering(Address by, Message sent, Reply reply)
        {
            if (sent is not ExchangeItems { Exchange.Finished.IsEmpty: false } ask) return reply;
            if (reply is ItemLeases) Holders.Add((ask.Attempt.Task.Job, by.Region));
            HasFenced |= reply is Stale;
            return reply;
        }
    }
}
