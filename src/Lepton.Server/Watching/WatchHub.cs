using System.Collections.Concurrent;
using Lepton.Client.Wire;

namespace Lepton.Server.Watching;

/// <summary>
/// One board for the whole fleet, and one for each region that is watched alone. Whoever begins to watch after the fleet
/// has changed gets another board; the one before ends with those who watch it.
/// </summary>
internal sealed class WatchHub(Func<string, RegionFeed> feedOf, Func<IReadOnlyList<string>> regions, TimeProvider time)
{
    /// <summary>Links held open at one time. Pages share one between all their tabs.</summary>
    private const int MostViewers = 2000;

    private readonly ConcurrentDictionary<string, WatchBoard> _boards = new(StringComparer.Ordinal);

    /// <param name="region">Null: all.</param>
    /// <exception cref="LeptonException">Too many watch already.</exception>
    public WatchBoard Board(string? region)
    {
        if (_boards.Values.Sum(b => b.Viewers) >= MostViewers)
        {
            throw LeptonException.Of(
                ProblemCodes.LimitReached,
                $"{MostViewers} clients are watching already.",
                "Use the lists instead, or watch in another region.",
                retryAfter: TimeSpan.FromSeconds(10));
        }

        var watched = region is null ? regions() : [region];
        return _boards.GetOrAdd(string.Join(' ', watched), _ => new WatchBoard([.. watched.Select(feedOf)], time));
    }
}
