using System.Globalization;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>Sums up work that has the same class and speeds, and a similar remaining time.</summary>
internal sealed class WorkTally
{
    /// <summary>Beyond so many counts, work with speeds of its own is reported without them, and stays.</summary>
    private const int MostDetailed = 256;

    private readonly SortedDictionary<string, WorkCount> _counts = new(StringComparer.Ordinal);

    public IEnumerable<WorkCount> Counts => _counts.Values;

    public void Add(WorkCount work)
    {
        var key = KeyOf(work);
        if (_counts.Count >= MostDetailed && work.Speeds is not null && !_counts.ContainsKey(key))
        {
            key = KeyOf(work = work with { What = work.What with { Kind = 0 }, Speeds = null, MayMove = false });
        }

        if (_counts.TryAdd(key, work)) return;
        var old = _counts[key];
        var share = (double)work.Pieces / (old.Pieces + work.Pieces);
        _counts[key] = old with
        {
            Pieces = old.Pieces + work.Pieces,
            Left = old.Left + (share * (work.Left - old.Left)),
            Lost = old.Lost + (share * (work.Lost - old.Lost)),
            Startup = old.Startup + (share * (work.Startup - old.Startup)),
            CheckpointBytes = old.CheckpointBytes + (long)(share * (work.CheckpointBytes - old.CheckpointBytes)),
            AwaitsRate = old.AwaitsRate || work.AwaitsRate,
        };
    }

    private static string KeyOf(WorkCount work)
    {
        var length = work.MayMove ? Math.ILogB(1 + work.Left.TotalSeconds) : -1;
        var speeds = work.Speeds?.Select(one => FormattableString.Invariant($"{one.Key} {one.Value:G2}")) ?? [];
        var data = work.DataSeconds?.Select(one => FormattableString.Invariant($"{Math.ILogB(1 + one.Value)}"));
        if (data is not null && work.MayMove) speeds = speeds.Concat(data);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{work.What.Key}|{length}|{work.What.Kind}|{work.OptimizesCost}|{string.Join(',', speeds)}");
    }
}
