using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Sharing;

/// <summary>What the checkers have found in one half of a <see cref="TwinWorld"/>.</summary>
/// <param name="CompletionSeconds">The sum over all jobs of the time from submit to end; 0 if tasks are long.</param>
/// <param name="IdleShare">The part of the GPU time that idles while work waits that would fit.</param>
internal sealed record TwinResult(ImmutableArray<Violation> Violations, double CompletionSeconds, double IdleShare);

/// <summary>Judges a fleet and its twin in one region by the same checkers, which know only totals.</summary>
internal static class TwinSimulation
{
    /// <summary>A fleet keeps each guarantee of one region so much later.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    /// <param name="misread">A planted bug: the settings that each region gets in place of the world's.</param>
    /// <param name="network">A planted bug that changes the messages between regions.</param>
    public static TwinResult Run(
        SharingWorld world, int seed, Func<RegionSettings, RegionSettings>? misread = null,
        Func<Address, Address, Message, Message?>? network = null)
    {
        var replay = SharingSimulation.Play(world, SharingWorld.End, misread, network: network);
        var checkers = new SharingCheckers(world, HistoryOf(world, replay), world.Work.Peers.IsEmpty ? default : Delay);
        var found = from one in checkers.Violations().Concat(checkers.BrokenQuotas())
                    select new Violation((ulong)seed, 0, one.At - SharingWorld.Start, one.Rule, one.Message, []);
        var seconds = replay.Jobs.Sum(job =>
            (job.Tasks.Max(task => task.EndedAt ?? SharingWorld.End) - job.Tasks[0].ReadyAt).TotalSeconds);
        return new([.. found], world.IsEndless || world.HasLongTasks ? 0 : seconds, checkers.IdleShare());
    }

    /// <summary>The runs and holds around a time. This plays the world twice.</summary>
    public static IEnumerable<string> Dump(SharingWorld world, TimeSpan at) => SharingDump.Of(
        world,
        HistoryOf(world, SharingSimulation.Play(world, SharingWorld.End)),
        SharingSimulation.Play(world, SharingWorld.Start + at));

    private static SharingHistory HistoryOf(SharingWorld world, Replay replay) => SharingHistory.Of(
        replay.Jobs,
        world.Changes.Select(change => change.At).Concat(world.Work.Partition is var (_, from, to) ? [from, to] : []));
}
