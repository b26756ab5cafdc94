using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// On which node of this region an attempt runs or has run. An attempt never changes its node, so each is looked up once at most: most of them
/// pass by on their way to the node.
/// </summary>
internal sealed class AttemptPlaces(IRegionStore store, IRegionGateway gateway, RegionDirectory directory)
{
    /// <summary>Attempts in mind are at least so many, and at most twice as many; any other is looked up again.</summary>
    private const int Kept = 20_000;

    private readonly Lock _gate = new();
    private Dictionary<AttemptId, NodeId> _newer = [], _older = [];

    /// <summary>The region has handed it to its node.</summary>
    /// <remarks>Done for every task that begins: a cache with times and sizes of its own costs more than to look one up.</remarks>
    public void Note(AttemptId attempt, NodeId node)
    {
        lock (_gate)
        {
            if (_newer.Count >= Kept)
            {
                (_newer, _older) = (_older, _newer);
                _newer.Clear();
            }

            _newer[attempt] = node;
        }
    }

    /// <summary>Null: no node of this region had it, or its record is gone.</summary>
    /// <exception cref="StoreUnavailableException">It cannot be told now.</exception>
    public async ValueTask<NodeId?> Of(AttemptId attempt, CancellationToken cancel)
    {
        if (Noted(attempt) is { } known) return known;
        var found = attempt.Task.Owner == directory.Self ? await OfOwn(attempt, cancel) : await OfGuest(attempt, cancel);
        if (found is not { } node || node.Region != directory.Self) return null;
        Note(attempt, node);
        return node;
    }

    /// <summary>A region that takes its buddy jobs home is without their rows for a moment.</summary>
    private async ValueTask<NodeId?> OfOwn(AttemptId attempt, CancellationToken cancel) =>
        In((await store.Read(TaskRow.KeyOf(attempt.Task), cancel))?.Value.Row as TaskRow, attempt)
        ?? (attempt.Task.IsBuddy() ? await OfOwner(attempt, cancel) : null);

    /// <summary>The record of a guest is about its newest attempt. Of those before only the owner of the task knows.</summary>
    private async ValueTask<NodeId?> OfGuest(AttemptId attempt, CancellationToken cancel)
    {
        if ((await store.Read(GuestRow.KeyOf(attempt.Task), cancel))?.Value.Row is GuestRow guest && guest.Attempt.Number <= attempt.Number)
        {
            return guest.Attempt == attempt ? guest.Node : null;
        }

        return await OfOwner(attempt, cancel);
    }

    private async ValueTask<NodeId?> OfOwner(AttemptId attempt, CancellationToken cancel)
    {
        return await gateway.Ask(Address.Of(attempt.Task), new DescribeTask(attempt.Task), cancel) switch
        {
            TaskDescription task => In(task.Row, attempt),
            Unanswered silent => throw new StoreUnavailableException($"Where {attempt} has run only {attempt.Task.Owner} knows, and it does not answer: {silent.Why}", false),
            Busy or Refused { Code: RefusalCode.StoreUnavailable or RefusalCode.RegionUnreachable } =>
                throw new StoreUnavailableException(
                $"Where {attempt} has run only {attempt.Task.Owner} knows, and it cannot say now.", false),
            _ => null,
        };
    }

    private static NodeId? In(TaskRow? row, AttemptId attempt) =>
        row?.Attempts.OrEmpty().FirstOrDefault(a => a.Number == attempt.Number)?.Node;

    private NodeId? Noted(AttemptId attempt)
    {
        lock (_gate) return _newer.TryGetValue(attempt, out var node) || _older.TryGetValue(attempt, out node) ? node : null;
    }
}
