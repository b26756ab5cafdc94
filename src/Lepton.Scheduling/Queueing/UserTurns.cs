using Lepton.Model;

namespace Lepton.Scheduling.Queueing;

/// <summary>
/// The order of a queue with <c>order: userTurns</c>. Within one priority, the user whose last start lies furthest back
/// goes next, with one task or gang.
/// </summary>
internal sealed class UserTurns
{
    /// <summary>Beyond this many users, the half that has started nothing for longest is forgotten.</summary>
    private const int UsersKept = 10_000;

    /// <summary>The ticks of each user's last start, made distinct.</summary>
    private readonly Dictionary<string, long> _lastStart = new(StringComparer.Ordinal);
    private long _newest;

    /// <summary>Sends a user to the back.</summary>
    public void Started(string? user, DateTimeOffset now)
    {
        _lastStart[user ?? ""] = _newest = Math.Max(_newest + 1, now.UtcTicks);
        if (_lastStart.Count <= UsersKept) return;
        foreach (var (name, _) in _lastStart.OrderBy(one => one.Value).Take(UsersKept / 2).ToList())
        {
            _lastStart.Remove(name);
        }
    }

    /// <summary>Takes in a start from before the region's restart. These come in any order.</summary>
    public void Recall(string? user, DateTimeOffset at)
    {
        _lastStart[user ?? ""] = Math.Max(LastStart(user ?? ""), at.UtcTicks);
        _newest = Math.Max(_newest, at.UtcTicks);
    }

    /// <summary>Interleaves the walks of the users, one priority after the other.</summary>
    /// <param name="serve">Places the tasks of a walk, one in each step.</param>
    /// <remarks>Cost: O(users) to begin and O(log users) for each step, however many tasks wait.</remarks>
    public IEnumerable<TaskId> Serve(
        IEnumerable<(string User, LineWalk Walk)> walks, Func<LineWalk, IEnumerable<TaskId>> serve)
    {
        var next = new PriorityQueue<Waiter, (int, long, QueueKey)>();
        foreach (var (user, walk) in walks) Enqueue(user, walk);
        while (next.TryDequeue(out var turn, out _))
        {
            if (turn.Steps.MoveNext())
            {
                next.Enqueue(turn, PlaceOf(turn.User, turn.Head));
                yield return turn.Steps.Current;
            }
            else if (turn.Walk.Peek()?.Priority >= turn.Head.Priority)
            {
                // The pass has reached its limit.
                yield break;
            }
            else
            {
                Enqueue(turn.User, turn.Walk);
            }
        }

        void Enqueue(string user, LineWalk walk)
        {
            if (walk.Peek() is not { } head) return;
            walk.LowestPriority = head.Priority;
            next.Enqueue(new Waiter(user, walk, head, serve(walk).GetEnumerator()), PlaceOf(user, head));
        }
    }

    /// <summary>How many tasks would start before one of a user, if all could start. Cost: O(lines).</summary>
    /// <param name="lines">The lines of the queue, by priority and age.</param>
    /// <param name="key">The place of the task's job, which need not be among the lines.</param>
    /// <param name="inLine">The tasks of that job which come before the task.</param>
    public int Ahead(IEnumerable<QueueLine> lines, QueueKey key, string user, int inLine)
    {
        var (ahead, newest) = (0, _newest);
        var starts = new Dictionary<string, long>(_lastStart, StringComparer.Ordinal);
        var levels = lines.Where(line => line.Count > 0).ToLookup(line => line.Key.Priority);
        foreach (var level in levels.Where(level => level.Key > key.Priority))
        {
            // Users leave a priority in the order of their last turns in it.
            ahead += level.Sum(line => line.Count);
            var users = level.GroupBy(line => line.User).OrderBy(own => (own.Sum(TurnsOf), OrderOf(own))).ToList();
            foreach (var own in users) starts[own.Key] = ++newest;
        }

        var equals = levels[key.Priority].ToLookup(line => line.User);
        var before = equals[user].TakeWhile(line => line.Key.CompareTo(key) < 0).ToList();
        var size = equals[user].FirstOrDefault(line => line.Key == key)?.TasksPerTurn ?? 1;
        var turns = before.Sum(TurnsOf) + (inLine / size);
        var place = (starts.GetValueOrDefault(user), before is [var first, ..] ? first.Key : key);
        return ahead + before.Sum(line => line.Count) + inLine + equals.Where(other => other.Key != user)
            .Sum(other => TasksIn(other, OrderOf(other).CompareTo(place) < 0 ? turns + 1 : turns));

        (long, QueueKey) OrderOf(IGrouping<string, QueueLine> own) =>
            (starts.GetValueOrDefault(own.Key), own.First().Key);
    }

    private static int TurnsOf(QueueLine line) => (line.Count + line.TasksPerTurn - 1) / line.TasksPerTurn;

    private static int TasksIn(IEnumerable<QueueLine> lines, int turns)
    {
        var tasks = 0;
        foreach (var line in lines.TakeWhile(_ => turns > 0))
        {
            tasks += (int)Math.Min(line.Count, (long)turns * line.TasksPerTurn);
            turns -= TurnsOf(line);
        }

        return tasks;
    }

    private (int, long, QueueKey) PlaceOf(string user, QueueKey head) => (-head.Priority, LastStart(user), head);

    public long LastStart(string user) => _lastStart.GetValueOrDefault(user);

    /// <summary>A user's walk through the priority of <paramref name="Head"/>.</summary>
    private sealed record Waiter(string User, LineWalk Walk, QueueKey Head, IEnumerator<TaskId> Steps);
}
