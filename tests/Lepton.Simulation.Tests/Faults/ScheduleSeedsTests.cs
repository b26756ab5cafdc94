using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Reports;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

[IntegrationTier]
public sealed class ScheduleSeedsTests
{
    private static readonly SimulationOptions s_all = new() { WithAll = true, CompareEvery = 0 };

    [Theory, LongTier]
    [InlineData(typeof(StartsDueTimesTwice), "has two jobs")]
    [InlineData(typeof(ForgetsDueTimes), "has no job")]
    public void A_planted_bug_is_found_in_a_world_that_is_clean_without_it(Type bug, string words)
    {
        var planted = s_all with { Plant = () => (Sabotage)Activator.CreateInstance(bug)! };

        PlantedSeeds.Find(bug.Name, 200, seed =>
            new Simulator(seed, planted).Run().Violations
                .Any(violation => violation.Rule == Rules.OneJobPerDueTime && violation.Message.Contains(words))
            && new Simulator(seed, s_all).Run().Clean);
    }

    [Fact]
    public void Due_times_end_in_every_way_and_break_no_rule()
    {
        HashSet<string> missing = ["Submitted", "Skipped", "Missed", "replaced", "repeated", "taken over"];
        var options =
            new SimulationOptions { WithSchedules = true, WithBuddies = true, Plant = () => new Seen(missing) };

        foreach (var seed in Enumerable.Range(1, 100).TakeWhile(_ => missing.Count > 0))
        {
            var result = new Simulator(seed, options).Run();
            Assert.True(result.Clean, FaultReport.Violations(result));
        }

        Assert.Empty(missing);
    }

    /// <summary>Strikes out what schedules have done, and changes nothing.</summary>
    private sealed class Seen(HashSet<string> missing) : Sabotage
    {
        internal override StoredMachine Writing(string key, StoredMachine value)
        {
            if (value.Row is ScheduleRow row) missing.ExceptWith(row.Runs.Select(run => run.Phase.ToString()));
            return value;
        }

        internal override Reply Answering(Address by, Message sent, Reply reply)
        {
            if (sent is CancelJob cancel && cancel.Reason.Contains("schedule")) missing.Remove("replaced");
            if (sent is not SubmitJob submit || submit.BodyHash != submit.Job.Key) return reply;
            if (reply is JobAccepted { Replayed: true }) missing.Remove("repeated");
            if (reply is JobAccepted && BuddyRoutes.IsStandIn(by.Key)) missing.Remove("taken over");
            return reply;
        }
    }
}
