using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Intake;

/// <summary>Decides from each reading of the region's disk whose new work waits, and stores that.</summary>
internal static class DiskHolds
{
    public static Ack Take(IRegionView state, DiskMeasured reading, Moment now, Effects effects)
    {
        var before = state.Tenure.Row.DiskHold;
        var hold = After(before, reading);
        if (before is null && hold is null) return Ack.Done;
        state.Tenure.DiskHold = hold;
        effects.Save();
        if (DiskHold.HoldTheSame(before, hold)) return Ack.Done;
        state.Peers.Freed();
        state.Agenda.PlanSoon(now, effects);
        if (hold is null)
        {
            var free = Readable.Size(reading.Disk.FreeBytes);
            Tell("DiskFreed", EventLevel.Info, $"Region {state.Self} takes all work again. Its disk has {free} free.");
        }
        else if (before is null || (hold.HoldsAll && !before.HoldsAll))
        {
            Tell("DiskFull", EventLevel.Error, $"Region {state.Self} is short of space. {hold.Describe()}");
        }

        return Ack.Done;

        void Tell(string kind, EventLevel level, string text) => effects.Tell(new EventRow
        {
            Id = ((uint)now.Seed).ToString("x8", CultureInfo.InvariantCulture),
            At = now.At,
            Kind = kind,
            Level = level,
            Text = text,
        });
    }

    private static DiskHold? After(DiskHold? before, DiskMeasured reading)
    {
        var disk = reading.Disk;
        var holdsAll = disk.FreeBytes < disk.HoldAllBelow + (before is { HoldsAll: true } ? disk.Slack : 0);
        var teams = reading.Teams.IsDefault
            ? (before?.Teams ?? []).RemoveAll(held => !disk.IsLow || disk.FreeBytes >= held.UntilFreeBytes)
            : HeldTeams(before, reading);
        return holdsAll || !teams.IsEmpty ? new(disk, holdsAll, teams) : null;
    }

    /// <summary>The larger the share of the teams that store more, the less must be free to hold a team.</summary>
    private static ImmutableArray<DiskHeldTeam> HeldTeams(DiskHold? before, DiskMeasured reading)
    {
        var (disk, held) = (reading.Disk, ImmutableArray.CreateBuilder<DiskHeldTeam>());
        var (total, ofLarger) = (reading.Teams.Sum(one => (double)one.Bytes), 0.0);
        var ranked = reading.Teams.Where(one => one.Bytes > 0)
            .OrderByDescending(one => one.Bytes).ThenBy(one => one.Team);
        foreach (var (team, bytes) in ranked)
        {
            var below = disk.HoldBelow - (long)(disk.Slack * ofLarger / total);
            var until = below + disk.Slack;
            if (disk.FreeBytes < (before?.Find(team) is null ? below : until)) held.Add(new(team, bytes, until));
            ofLarger += bytes;
        }

        return held.ToImmutable();
    }
}
