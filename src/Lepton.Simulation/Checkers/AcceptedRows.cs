using Lepton.Model;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// Rule 1 for buddy jobs: what a holder has stored, and so may have answered, is at every region that could take over.
/// It also keeps these rows, wherever they are held, for all other checkers.
/// </summary>
internal sealed class AcceptedRows(VirtualWorld world, OneHolder holders) : IChecker
{
    private readonly SortedDictionary<string, StoredRecord> _rows = new(StringComparer.Ordinal);
    private readonly Dictionary<RegionId, Epoch> _since = [];

    /// <summary>For each version that was shipped, the accepted one that it was to replace.</summary>
    private readonly Dictionary<StoredMachine, StoredMachine?> _follows = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<StoredMachine, MirrorStream> _shippedIn = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<JobId, Residency> _residencies = [];

    public StoredRecord? Read(string key) => _rows.GetValueOrDefault(key);

    public IEnumerable<StoredRecord> Rows(string prefix) =>
        _rows.Values.Where(record => record.Key.StartsWith(prefix, StringComparison.Ordinal));

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case MessageArrived { Message: ShipRows batch }:
                foreach (var value in batch.Rows.Select(row => row.Value).OfType<StoredMachine>())
                {
                    _follows.TryAdd(value, Read(value.Row.Key)?.Value);
                    if (!batch.Stream.IsBefore(_shippedIn.GetValueOrDefault(value))) _shippedIn[value] = batch.Stream;
                }

                break;
            case RowsCarried carried:
                Carried(carried);
                break;
            case GateOpened opened:
                Opened(opened.Region, opened.Home, opened.IsFirst);
                break;
            case HoldingCounts { Holding: var holding }:
                foreach (var region in Keepers(holding)) RequireAll(region, holding.Home);
                break;
        }
    }

    public void End()
    {
    }

    private void Carried(RowsCarried carried)
    {
        var (home, since) = (carried.By.Home, carried.By.HeldSince(carried.Region));
        var values = carried.Rows.Select(row => row.Value).OfType<StoredMachine>();

        // A job's row counts the ranges of the same write.
        foreach (var value in values.OrderBy(value => value.Row is not RangeRow))
        {
            if (value.Row is JobRow { Spec.Residency: { } residency } job) _residencies[job.Job] = residency;
            var of = (value.Row as JobRow)?.Job ?? (value.Row as RangeRow)?.Job ?? (value.Row as ScheduleRow)?.Id
                ?? (value.Row as MapsRow)?.Job ?? (value.Row as HeldKeyRow)?.Job ?? ((TaskRow)value.Row).Task.Job;
            if (_residencies.GetValueOrDefault(of)?.Allows(carried.Region) == false)
            {
                world.Violate(
                    Rules.HardRules, $"{value.Row.Key} is copied to {carried.Region}, beyond its residency.", $"{of}");
            }

            if (since == Epoch.None) continue;
            if (since >= _since.GetValueOrDefault(home)) Accept(home, value);
            var isDeposed = holders.Of(home)!.Since > since;
            foreach (var region in Keepers(holders.Of(home)!).Where(region => region != carried.Region))
            {
                Require(region, home, value, isDeposed ? Rules.OneHolder : Rules.NothingLost);
            }
        }
    }

    /// <summary>A new holder may have more than was answered. From now on that counts too.</summary>
    private void Opened(RegionId region, RegionId home, bool isFirst)
    {
        var mirror = (MirrorRow)world.SiloOf(region).Disk.Read(MirrorRow.KeyOf(home))!.Value.Row;
        var since = mirror.HeldSince(region);
        if (since < _since.GetValueOrDefault(home) || since == Epoch.None) return;
        if (since == _since.GetValueOrDefault(home))
        {
            if (holders.Of(home) is { Buddy: { } buddy } holding && holding == mirror.Holding
                && holders.HasCopy(buddy, holding) && isFirst)
            {
                RequireNoMore(buddy, home, new MirrorStream(holding.Epoch, mirror.Streams));
            }

            return;
        }

        _since[home] = since;
        RequireAll(region, home);

        // A job's row counts the rows of its tasks.
        foreach (var value in Stored(region, home).OrderBy(value => value.Row is JobRow or MapsRow).ToList())
        {
            if (!ReferenceEquals(value, Read(value.Row.Key)?.Value)) Accept(home, value);
        }
    }

    private void Accept(RegionId home, StoredMachine value)
    {
        var before = Read(value.Row.Key);
        if (ReferenceEquals(before?.Value, value)) return;
        _follows.TryAdd(value, before?.Value);
        var after = _rows[value.Row.Key] = new StoredRecord(value.Row.Key, (before?.ETag ?? 0) + 1, value);
        world.Emit(new RowWritten(home, before, after));
    }

    /// <summary>The regions that the holding names and that still have its copy.</summary>
    private IEnumerable<RegionId> Keepers(Holding holding) =>
        new[] { holding.Holder, holding.Buddy }.OfType<RegionId>().Where(region => holders.HasCopy(region, holding));

    private IEnumerable<StoredMachine> Stored(RegionId region, RegionId home) =>
        from prefix in BuddyJobs.Kinds.SelectMany(kind => BuddyJobs.Prefixes(kind, home))
        from record in world.SiloOf(region).Disk.Scan(BuddyJobs.PrefixAt(region, home) + prefix)
        select record.Value;

    private void RequireAll(RegionId region, RegionId home)
    {
        foreach (var record in _rows.Values.Where(record => BuddyJobs.HomeOfRow(record.Key) == home))
        {
            Require(region, home, record.Value, Rules.NothingLost);
        }
    }

    /// <summary>Of earlier streams the buddy has only what the holder has.</summary>
    private void RequireNoMore(RegionId buddy, RegionId home, MirrorStream stream)
    {
        var others = Stored(buddy, home).Where(row => !ReferenceEquals(row, Read(row.Row.Key)?.Value));
        if (others.FirstOrDefault(row => _shippedIn.GetValueOrDefault(row).IsBefore(stream)) is not { } value) return;
        var text = $"The holder answers from its own {value.Row.Key}, and {buddy} would take over with another.";
        world.Violate(Rules.NothingLost, text, value.Row.Key);
    }

    private void Require(RegionId region, RegionId home, StoredMachine value, string rule)
    {
        var (disk, key) = (world.SiloOf(region).Disk, value.Row.Key);
        var there = disk.Read(BuddyJobs.PrefixAt(region, home) + key)?.Value;
        while (there is not null && !ReferenceEquals(there, value)) there = _follows.GetValueOrDefault(there);
        if (there is null)
        {
            world.Violate(rule, $"{key} was answered for, and {region} would take over without it.", key, "holding/");
        }
        foreach (var file in BuddyFiles.Of(value.Row).Where(file => !disk.Files.Contains(file.Sha256)))
        {
            if (!world.Silos.Any(silo => silo.Disk.Files.Contains(file.Sha256))) continue;
            world.Violate(Rules.OutputsInTwoRegions, $"{key} names {file.Sha256}, which {region} lacks.", key);
        }
    }
}
