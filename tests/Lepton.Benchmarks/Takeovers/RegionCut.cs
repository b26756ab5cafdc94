using System.Diagnostics;
using Lepton.Cli.Drills;
using Lepton.Client.Wire;

namespace Lepton.Benchmarks.Takeovers;

/// <summary>What a cut has cost.</summary>
/// <param name="StandIn">The region that held the job meanwhile; null: none took over.</param>
/// <param name="HomeAgain">From the end of the cut until every region says that the home holds the job.</param>
internal sealed record RegionCutReport(DrillVerdict Verdict, string? StandIn, TimeSpan HomeAgain);

/// <summary>Drops all packets between the home of a running job and the other regions, for a while.</summary>
internal sealed class RegionCut(Lab lab, DrillFleet fleet)
{
    /// <summary>A stand-in would replace the home's attempts 100 s after the cut began. They run for longer.</summary>
    private static readonly TimeSpan s_allLeases = TimeSpan.FromSeconds(110);

    public async Task<RegionCutReport> Run(int room, int live, TimeSpan length, CancellationToken cancel)
    {
        var work = await DrillWork.Submit(fleet, quick: room, live, cancel);
        var held = await work.Fill(room, cancel);
        var done = await work.Accepted(fleet.Home, cancel);

        await fleet.Buddy(cancel);
        await lab.Do("cut", fleet.Home.Name);
        var (leases, cut) = (Task.Delay(s_allLeases, cancel), Task.Delay(length, cancel));

        // Some tasks end on either side of the cut, and waiting ones take their room.
        work.Release(held.Where((_, i) => i % 4 == 0));
        await cut;
        var standIn = await StandIn(work, cancel);
        await lab.Do("heal", fleet.Home.Name);
        var healed = Stopwatch.GetTimestamp();
        await fleet.Until("the return of the job", async () =>
            (await Task.WhenAll(fleet.Regions.Select(region => region.Lepton.GetJobAsync(work.Job, cancel))))
            .All(job => job.HeldBy is null), cancel);
        var homeAgain = Stopwatch.GetElapsedTime(healed);

        await leases;
        work.Release(held);
        await fleet.Until("the end of the job at its home", async () =>
            await fleet.Home.Lepton.GetJobAsync(work.Job, cancel) is { HeldBy: null } job
            && TaskStates.IsJobOver(job.State), cancel);
        var outcomes = await work.Outcomes(fleet.Home, cancel);
        return new RegionCutReport(DrillVerdict.Of(outcomes, work.Ledger.Read(), done, null), standIn, homeAgain);
    }

    private async Task<string?> StandIn(DrillWork work, CancellationToken cancel)
    {
        try
        {
            // A region that has not taken over would wait for the home, and make the cut longer.
            var job = fleet.Survivor.Lepton.GetJobAsync(work.Job, cancel);
            return (await job.WaitAsync(TimeSpan.FromSeconds(2), cancel)).HeldBy;
        }
        catch (Exception e) when (e is TimeoutException or Client.LeptonException)
        {
            return null;
        }
    }
}
