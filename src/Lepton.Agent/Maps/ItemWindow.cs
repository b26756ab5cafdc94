using System.Buffers;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>Consecutive items that a program gets in one line.</summary>
/// <param name="IsAlone">No other request is open beside it, so the program's death is its fault.</param>
/// <param name="Failures">How often it was answered with an error.</param>
internal sealed record ItemRequest(int First, int Count, bool IsAlone, int Failures = 0);

/// <summary>Answered items, with their lines, that the job has not accepted yet.</summary>
internal sealed class AnsweredItems(int first)
{
    public int First => first;

    public int Count { get; set; }

    public ArrayBufferWriter<byte> Lines { get; } = new();

    public List<int> Failed { get; } = [];

    public string? FirstError { get; set; }
}

/// <summary>Tracks the items that one worker holds: what is sent next, and which results are in order.</summary>
/// <remarks>It does no I/O and is not thread-safe.</remarks>
internal sealed class ItemWindow(MapSpec map)
{
    private readonly List<Lease> _leases = [];
    private readonly Dictionary<int, ItemRequest> _open = [];
    private readonly Queue<ItemRequest> _sent = [];
    private readonly Queue<ItemRequest> _again = [];

    public bool IsEmpty => _leases.Count == 0;

    public bool AwaitsAnswer => _open.Count > 0;

    public bool HasWholeLease => _leases.Exists(lease => lease.NextInOrder == lease.Range.End);

    /// <summary>The request that a program which answers in order is working on.</summary>
    public ItemRequest? Oldest => _sent.TryPeek(out var sent) ? sent : _again.TryPeek(out var next) ? next : null;

    /// <summary>Takes in those of the job's leases that are new.</summary>
    public void Hold(IEnumerable<ItemRange> leases) =>
        _leases.AddRange([.. leases.Where(one => !_leases.Exists(l => l.Range.End == one.End)).Select(Lease.Of)]);

    /// <summary>Null if nothing may be sent now.</summary>
    public ItemRequest? Next()
    {
        if (_sent.TryPeek(out var oldest) && oldest.IsAlone) return null;
        if (!_again.TryDequeue(out var request))
        {
            var lease = _leases.Find(one => one.NextToSend < one.Range.End);
            if (lease is null || (lease.Range.IsSuspect && AwaitsAnswer)) return null;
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

        if (answer.Error is not null && request.Count > 1)
        {
            for (var i = 0; i < request.Count; i++) _again.Enqueue(new(request.First + i, 1, IsAlone: false));
        }
        else if (answer.Error is not null && request.Failures < map.Retries)
        {
            _again.Enqueue(request with { Failures = request.Failures + 1 });
        }
        else
        {
            LeaseOf(answer.Index).Add(answer);
        }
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
                Answered.FirstError ??= $"item {next.Index}: {next.Error.Split('\n')[0]}";
            }
        }
    }
}
