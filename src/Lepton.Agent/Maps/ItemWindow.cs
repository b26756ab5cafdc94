using System.Buffers;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Consecutive items that a program gets in one line.</summary>
/// <param name="IsAlone">No other request is open beside it, so the program's death is its fault.</param>
/// <param name="Failures">How often it was answered with an error.</param>
internal sealed record ItemRequest(int First, int Count, bool IsAlone, int Failures = 0)
{
    /// <summary>The successes of the process at its first failure.</summary>
    public long? SuccessesBefore { get; init; }
}

/// <summary>Answered items, with their lines, that the job has not accepted yet.</summary>
internal sealed class AnsweredItems(int first)
{
    public int First => first;

    public int Count { get; set; }

    public ArrayBufferWriter<byte> Lines { get; } = new();

    public List<int> Failed { get; } = [];

    public string? FirstError { get; set; }
}

/// <summary>Why a process that still answers has to be replaced.</summary>
/// <param name="Suspect">The request that may have broken it; null: that has failed for good.</param>
/// <param name="IsFatal">The item counts as one that has killed its worker.</param>
internal sealed record Breakage(string Why, ItemRequest? Suspect, bool IsFatal = false);

/// <summary>Tracks the items that one worker holds: what is sent next, and which results are in order.</summary>
/// <remarks>It does no I/O and is not thread-safe.</remarks>
internal sealed class ItemWindow(MapSpec map, int attempt, TimeProvider clock)
{
    private const double FirstRetrySeconds = 0.5, RetrySecondsAtMost = 30;

    private readonly long _began = clock.GetTimestamp();
    private readonly FailureStreak _streak = new(attempt);
    private readonly PriorityQueue<ItemRequest, TimeSpan> _retries = new();
    private readonly List<Lease> _leases = [];
    private readonly Dictionary<int, ItemRequest> _open = [];
    private readonly Queue<ItemRequest> _sent = [];
    private readonly Queue<ItemRequest> _again = [];

    public bool IsEmpty => _leases.Count == 0;

    public bool AwaitsAnswer => _open.Count > 0;

    /// <summary>Once it is set, nothing is sent and no answer counts.</summary>
    public Breakage? Broken { get; private set; }

    /// <summary>Null if no item waits for a retry.</summary>
    public TimeSpan? UntilRetry => _retries.TryPeek(out _, out var at) ? at - clock.GetElapsedTime(_began) : null;

    /// <summary>The items that have had no answer at all.</summary>
    public int Unanswered => _leases.Sum(lease => lease.Range.End - lease.NextToSend)
        + _open.Values.Where(request => request.Failures == 0).Sum(request => request.Count);

    public bool HasWholeLease => _leases.Exists(lease => lease.NextInOrder == lease.Range.End);

    /// <summary>The request that a program which answers in order is working on.</summary>
    public ItemRequest? Oldest => _sent.TryPeek(out var sent) ? sent : _again.TryPeek(out var next) ? next : null;

    /// <summary>Takes in those of the job's leases that are new.</summary>
    public void Hold(IEnumerable<ItemRange> leases) =>
        _leases.AddRange([.. leases.Where(one => !_leases.Exists(l => l.Range.End == one.End)).Select(Lease.Of)]);

    /// <summary>Null if nothing may be sent now.</summary>
    public ItemRequest? Next()
    {
        if (Broken is not null || (_sent.TryPeek(out var oldest) && oldest.IsAlone)) return null;
        if (UntilRetry <= TimeSpan.Zero) _again.Enqueue(_retries.Dequeue());
        else if (_retries.TryPeek(out var waiting, out _) && waiting.IsAlone) return null;
        if (!_again.TryDequeue(out var request))
        {
            var lease = _leases.Find(one => one.NextToSend < one.Range.End);
            if (lease is null || (lease.Range.IsSuspect && (AwaitsAnswer || _retries.Count > 0))) return null;
            var count = lease.Range.IsSuspect ? 1 : Math.Clamp(map.Batch, 1, lease.Range.End - lease.NextToSend);
            request = new(lease.NextToSend, count, lease.Range.IsSuspect);
            lease.NextToSend += count;
        }

        _open.Add(request.First, request);
        _sent.Enqueue(request);
        return request;
    }

    /// <summary>A batch that fails is sent again item by item, so that only the bad items fail.</summary>
    /// <exception cref="InvalidDataException">No request with this index is open.</exception>
    public void Take(MapAnswer answer)
    {
        if (Broken is not null) return;
        if (!_open.Remove(answer.Index, out var request))
        {
            throw new InvalidDataException($"it answered index {answer.Index}, which is no open request");
        }

        while (_sent.TryPeek(out var oldest) && !ReferenceEquals(_open.GetValueOrDefault(oldest.First), oldest))
        {
            _sent.Dequeue();
        }

        if (answer.Results is { Length: var count } && count != request.Count)
        {
            answer = new(answer.Index, null, $"The answer has {count} results for {request.Count} items.");
        }

        if (answer.Error is null)
        {
            _streak.Succeed();
            CountFailures();
            LeaseOf(answer.Index).Add(answer);
            return;
        }

        Fail(request, answer, answer.Error);
        var hasMore = AwaitsAnswer || _again.Count + _retries.Count > 0 || Unanswered > 0;
        if (Broken is not null || hasMore || _streak.Held is []) return;
        var suspect = _streak.First is { IsAlone: false } first ? first : null;
        if (_streak.IsLong) Broken = new($"consecutive items have failed: {FirstLine(answer.Error)}", suspect);
        if (Broken is null) CountFailures();
        else if (suspect is null) LeaseOf(_streak.Held[0].Index).Add(_streak.Held[0]);
    }

    /// <summary>Accepts the held failures as those of their items.</summary>
    public void CountFailures()
    {
        foreach (var failure in _streak.Held) LeaseOf(failure.Index).Add(failure);
        _streak.Held.Clear();
        _streak.First = null;
    }

    /// <summary>Fails the item at which the program has died. Nothing is sent afterwards.</summary>
    public void GiveUp(ItemRequest request, string why) => LeaseOf(request.First).Add(new(request.First, null, why));

    /// <summary>Hands over the leases that are answered, and if asked the answered beginnings of the others.</summary>
    public List<AnsweredItems> TakeAnswered(bool withParts)
    {
        var taken = new List<AnsweredItems>();
        foreach (var lease in _leases.Where(l => l.Answered.Count > 0 && (withParts || l.NextInOrder == l.Range.End)))
        {
            taken.Add(lease.Answered);
            lease.Answered = new(lease.NextInOrder);
        }

        _leases.RemoveAll(lease => lease.Answered.First == lease.Range.End);
        return taken;
    }

    private static string FirstLine(string error) => error.Split('\n')[0];

    private void Fail(ItemRequest request, MapAnswer answer, string error)
    {
        var (isSticky, isLast) = (FailureStreak.IsSticky(error), request.Failures >= map.Retries);
        if (isSticky || (request.IsAlone && isLast && _streak is { DistrustsSuspects: true, Held: [] }))
        {
            CountFailures();
            if (request.IsAlone) LeaseOf(answer.Index).Add(answer);
            var why = $"item {request.First} may have broken it: {FirstLine(error)}";
            Broken = new(why, request.IsAlone ? null : request, isSticky && request.IsAlone);
            return;
        }

        // Retries come in a row. If another item has succeeded since the first failure, that was the item's own.
        var isOwn = request.SuccessesBefore < _streak.Successes;
        if (!isOwn) _streak.First ??= request;
        if (request.Count > 1)
        {
            for (var i = 0; i < request.Count; i++) _again.Enqueue(new(request.First + i, 1, IsAlone: false));
        }
        else if (isLast)
        {
            if (isOwn) LeaseOf(answer.Index).Add(answer);
            else _streak.Fail(answer);
        }
        else
        {
            var pause = Math.Min(FirstRetrySeconds * Math.Pow(2, request.Failures), RetrySecondsAtMost);
            var at = clock.GetElapsedTime(_began) + TimeSpan.FromSeconds(pause);
            var before = request.SuccessesBefore ?? _streak.Successes;
            _retries.Enqueue(request with { Failures = request.Failures + 1, SuccessesBefore = before }, at);
        }
    }

    private Lease LeaseOf(int item) => _leases.Find(lease => item >= lease.Range.First && item < lease.Range.End)!;

    private sealed class Lease(ItemRange range)
    {
        private readonly Dictionary<int, MapAnswer> _early = [];

        public ItemRange Range => range;

        public int NextToSend { get; set; } = range.First;

        public AnsweredItems Answered { get; set; } = new(range.First);

        public int NextInOrder => Answered.First + Answered.Count;

        public static Lease Of(ItemRange range) => new(range);

        public void Add(MapAnswer answer)
        {
            _early.Add(answer.Index, answer);
            while (_early.Remove(NextInOrder, out var next))
            {
                var count = next.Results?.Length ?? 1;
                for (var i = 0; i < count; i++) MapLines.WriteResult(Answered.Lines, next, i);
                Answered.Count += count;
                if (next.Error is null) continue;
                Answered.Failed.Add(next.Index);
                Answered.FirstError ??= $"item {next.Index}: {FirstLine(next.Error)}";
            }
        }
    }
}
