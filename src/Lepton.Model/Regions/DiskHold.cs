using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The space on a region's disk, and the amounts of free space at which the region holds new work.</summary>
/// <param name="HoldBelow">With less, it holds the team that stores most.</param>
/// <param name="HoldAllBelow">With less, it holds every team.</param>
[GenerateSerializer, Immutable, Alias("DiskSpace")]
internal sealed record DiskSpace(
    [property: Id(0)] long FreeBytes,
    [property: Id(1)] long TotalBytes,
    [property: Id(2)] long HoldBelow,
    [property: Id(3)] long HoldAllBelow)
{
    /// <summary>A hold ends only so much above the amount at which it begins, so that it does not flap.</summary>
    public long Slack => HoldBelow - HoldAllBelow;

    /// <summary>Whether some hold may be in force.</summary>
    public bool IsLow => FreeBytes < HoldBelow + Slack;
}

/// <summary>A silo tells its own region how full the disk is. Replies <see cref="Ack"/>.</summary>
/// <param name="Teams">What the teams store on that disk; unset: it is not counted yet.</param>
[GenerateSerializer, Immutable, Alias("DiskMeasured")]
internal sealed record DiskMeasured(
    [property: Id(0)] DiskSpace Disk,
    [property: Id(1)] ImmutableArray<(TenantId Team, long Bytes)> Teams) : Message;

/// <summary>A team whose new work waits until the disk has so much free space.</summary>
[GenerateSerializer, Immutable, Alias("DiskHeldTeam")]
internal sealed record DiskHeldTeam(
    [property: Id(0)] TenantId Team,
    [property: Id(1)] long StoredBytes,
    [property: Id(2)] long UntilFreeBytes);

/// <summary>Whose new work a region holds because its disk is nearly full.</summary>
/// <param name="HoldsAll">It also holds the teams that store nothing.</param>
/// <param name="Teams">Those that store most come first.</param>
[GenerateSerializer, Immutable, Alias("DiskHold")]
internal sealed record DiskHold(
    [property: Id(0)] DiskSpace Disk,
    [property: Id(1)] bool HoldsAll,
    [property: Id(2)] ImmutableArray<DiskHeldTeam> Teams)
{
    public static bool HoldTheSame(DiskHold? one, DiskHold? other) => one is null || other is null
        ? one == other
        : one.HoldsAll == other.HoldsAll && one.Teams.Length == other.Teams.Length
            && one.Teams.All(held => other.Find(held.Team) is not null);

    public bool Holds(TenantId team) => HoldsAll || Find(team) is not null;

    public DiskHeldTeam? Find(TenantId team)
    {
        foreach (var held in Teams)
        {
            if (held.Team == team) return held;
        }

        return null;
    }

    /// <summary>How much more must be free before a team's work starts; without a team, before all work does.</summary>
    public long Lacks(TenantId? team = null) => Teams.Where(held => team is null || held.Team == team)
        .Select(held => held.UntilFreeBytes).Append(HoldsAll ? Disk.HoldBelow : 0).Max() - Disk.FreeBytes;

    /// <summary>Everybody may read it, so it names no team.</summary>
    public string Describe()
    {
        var whose = HoldsAll ? "all teams"
            : Teams.Length == 1 ? "the team that stores most"
            : FormattableString.Invariant($"the {Teams.Length} teams that store most");
        return $"Its disk has {Readable.Size(Disk.FreeBytes)} free of {Readable.Size(Disk.TotalBytes)}, so it holds "
            + $"new work of {whose} until {Readable.Size(Lacks())} more is free.";
    }
}
