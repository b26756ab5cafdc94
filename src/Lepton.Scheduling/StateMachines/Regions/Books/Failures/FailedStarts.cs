using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Regions.Books.Failures;

/// <summary>Decides whether a region is at fault for a failed start, by how the same program fares elsewhere.</summary>
internal sealed class FailedStarts(RegionBooks books)
{
    private const int Kept = 256;

    /// <summary>A region in which the program has worked is at fault only after so many failures in a row.</summary>
    private const int InARow = 3;

    /// <summary>Reports of starts and ends take this long.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromSeconds(3);

    /// <summary>A verdict waits this long for the program to start in another region.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(20);

    /// <summary>A program that has run this long counts as a success against the regions where it failed.</summary>
    private static readonly TimeSpan s_proof = TimeSpan.FromMinutes(2);

    private readonly Queue<(Flight Flight, DateTimeOffset At)> _succeeded = [];
    private readonly OrderedDictionary<Flight, Failure> _failed = [];
    private DateTimeOffset? _proveAt;

    /// <summary>Gangs, maps and services have their own rules for failures.</summary>
    public bool Judges(Flight flight) => books.BadRegions.IsOn && flight.Shape.Allowed.Length > 1
        && flight is { IsSetup: false, Gang: null, Template: { Replica: null, Map: null, Compares: false } };

    public void Succeeded(Flight flight, DateTimeOffset now)
    {
        if (!books.BadRegions.IsOn) return;
        if (flight.Region == books.Self) books.BadRegions.Acquit(flight);
        if (flight.Task.Owner != books.Self) return;
        if (_succeeded.Count >= Kept) _succeeded.Dequeue();
        _succeeded.Enqueue((flight, now));
        if (_proveAt > now + s_slack) _proveAt = now + s_slack;
    }

    /// <remarks>Cost: O(flights), unless the program has failed in all regions.</remarks>
    public Reply Judge(JudgeStart ask, DateTimeOffset now)
    {
        var task = ask.Attempt.Task;
        if (books.Flights.Find(task) is not { } flight || ask.Attempt.Number <= flight.After) return Ack.Done;
        if (!_failed.TryGetValue(flight, out var failure))
        {
            // A task that fails in a second region is no evidence against the first.
            foreach (var (_, earlier) in _failed.Where(one => one.Key.Task == task)) earlier.IsUnproven = false;
            if (_failed.Count >= Kept) _failed.RemoveAt(0);
            _failed.Add(flight, failure = new(ask.Node, now));
        }

        var isWithdrawn = books.Queue.Find(task.Job) is not { } job || RegionBooks.IsWithdrawn(job, task.Index);
        if (isWithdrawn || !books.BadRegions.CouldRunOutside([flight.Region], flight.Shape, task.Job)) return Ack.Done;
        var isAtFault = books.BadRegions.QuarantineOf(flight.Region)?.Concerns(flight.Tenant) == true
            ? true
            : Compare(flight, ask.Ran, now - failure.At - ask.Ran, now);
        if (isAtFault is null) return new Busy(books.Settings.ResendFirst);
        if (isAtFault == false) return Ack.Done;
        failure.IsUnproven = true;
        _proveAt ??= now + s_slack;
        return new RegionAtFault();
    }

    /// <summary>Counts a weak strike for each excused failure whose program has now succeeded elsewhere.</summary>
    /// <returns>When to look again.</returns>
    public DateTimeOffset? Prove(DateTimeOffset now)
    {
        if (!(_proveAt <= now)) return _proveAt;
        var open = _failed.Where(one => one.Value.IsUnproven && IsRecent(one.Value.At, now)).ToList();
        foreach (var ofJob in open.GroupBy(one => (one.Key.Task.Job, one.Key.Template.Group, one.Key.Region)))
        {
            var regions = Working(ofJob.First().Key, s_proof, now).Select(one => one.Region).ToHashSet();
            foreach (var (flight, failure) in regions.Count == 0 ? [] : ofJob.ToList())
            {
                failure.IsUnproven = false;
                if (regions.Contains(flight.Region)) continue;
                books.BadRegions.Strike(new(failure.Node, flight.Tenant, 1, failure.At, now));
            }
        }

        return _proveAt = open.Exists(one => one.Value.IsUnproven) ? now + (s_proof / 4) : null;
    }

    /// <summary>Tasks of one group run the same program, and so do a team's jobs with the same command.</summary>
    private static bool AreAlike(Flight one, Flight other) => one.Task.Job == other.Task.Job
        ? one.Template.Group == other.Template.Group
        : one.Tenant == other.Tenant && one.Template.Command.SequenceEqual(other.Template.Command)
            && one.Template.Env.SequenceEqual(other.Template.Env);

    /// <summary>Returns whether the region is at fault; null: that is not known yet.</summary>
    private bool? Compare(Flight flight, TimeSpan ran, TimeSpan waited, DateTimeOffset now)
    {
        var failed = _failed.Where(one => IsRecent(one.Value.At, now) && AreAlike(one.Key, flight))
            .ToLookup(one => one.Key.Region, one => one.Key);
        var hasWorked = _succeeded.Any(one => IsRecent(one.At, now) && AreAlike(one.Flight, flight));
        if (!hasWorked && flight.Shape.Allowed.All(failed.Contains)) return false;
        var working = Working(flight, (2 * ran) + s_slack, now).ToLookup(one => one.Region);
        var last = working[flight.Region].Max(one => (DateTimeOffset?)one.Since);
        if (last >= flight.Since) return false;
        if (working.All(region => region.Key == flight.Region))
        {
            return waited < s_longestWait && Live(flight).Any(one => !failed.Contains(one.Region)) ? null : false;
        }

        // Others that began with it in its region may still turn out to work, or to fail.
        if (waited < s_slack) return null;
        return last is null || failed[flight.Region].Count(one => one.Since > last) >= InARow;
    }

    /// <summary>The attempts of the same program that have succeeded lately, or have been running so long.</summary>
    private IEnumerable<Flight> Working(Flight like, TimeSpan least, DateTimeOffset now) => _succeeded
        .Where(one => IsRecent(one.At, now) && AreAlike(one.Flight, like)).Select(one => one.Flight)
        .Concat(Live(like).Where(one => now - one.StartedAt >= least));

    private IEnumerable<Flight> Live(Flight like) => books.Flights.Values
        .Where(one => !one.IsSetup && one.Task.Owner == books.Self && AreAlike(one, like) && !_failed.ContainsKey(one));

    private bool IsRecent(DateTimeOffset at, DateTimeOffset now) => now - at < books.Settings.AvoidBadNodeFor;

    private sealed record Failure(NodeId Node, DateTimeOffset At)
    {
        /// <summary>It was excused, and has not yet become a strike.</summary>
        public bool IsUnproven { get; set; }
    }
}
