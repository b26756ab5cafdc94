using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>How the queues stand: what waits in each, what it holds, and whose turn it is.</summary>
/// <remarks>Cost: O(jobs that wait). Changes nothing.</remarks>
internal sealed class QueueReport(RegionBooks books)
{
    private readonly TaskQueue _queue = books.Queue;
    private readonly QueueDesk _desk = books.Desk;

    public QueueStates Write()
    {
        var waiting = _queue.Queues.ToDictionary(q => q.Key, q => Count(q.Value.Rows), StringComparer.Ordinal);
        return new QueueStates(
            [.. _desk.Tree.Queues.Select(queue => State(queue, waiting)).OrderBy(q => q.Name, StringComparer.Ordinal)]);
    }

    private static (int Tasks, DateTimeOffset? Oldest) Count(IEnumerable<QueueLine> lines)
    {
        var (tasks, oldest) = (0, (DateTimeOffset?)null);
        foreach (var line in lines)
        {
            if (line.Count == 0) continue;
            tasks += line.Count;
            if (oldest is null || line.Key.SubmittedAt < oldest) oldest = line.Key.SubmittedAt;
        }

        return (tasks, oldest);
    }

    private QueueState State(int queue, Dictionary<string, (int Tasks, DateTimeOffset? Oldest)> waiting)
    {
        var tree = _desk.Tree;
        var name = tree.NameOf(queue);
        var (tasks, oldest) = waiting.GetValueOrDefault(name);
        var parent = tree.ParentOf(queue) is var above && above == QueueTree.Root ? null : tree.NameOf(above);
        return new QueueState(
            name, parent, tree.WeightOf(queue), _desk.Shares.ShareOf(queue), tasks, oldest, Holdings(queue))
        {
            Teams = tree.SettingsOf(queue).Teams.OrEmpty(),
            RecentShare = _desk.Shares.RecentShareOf(queue),
            MaxWait = tree.MaxWaitOf(queue),
            Limits = tree.LimitsOf(queue),
            HasUserTurns = _queue.TurnsOf(name) is not null,
        };
    }

    private ImmutableArray<QueueHolding> Holdings(int queue)
    {
        var (kinds, quotas) = (_desk.Kinds, _desk.Quotas);
        return
        [
            .. from kind in Enumerable.Range(0, kinds.Count)
               let isMetered = quotas.IsMetered(queue, kind)
               where isMetered || !kinds.IsModel(kind)     // a model is told only where a quota names it
               select new QueueHolding(
                   kinds.NameOf(kind),
                   isMetered ? quotas.HeldBy(queue, kind) : _desk.Shares.HeldBy(queue, kind),
                   isMetered ? quotas.NominalOf(queue, kind) : null,
                   isMetered ? quotas.Ceiling(queue, kind) : null,
                   quotas.BorrowedBy(queue, kind))
               {
                   Fleet = _desk.Tree.SettingsOf(queue).Quotas.OrEmpty()
                       .FirstOrDefault(quota => kinds.NumberOf(quota.Kind) == kind)?.Fleet,
               },
        ];
    }
}
