using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Queues as the API tells them.</summary>
internal static class QueueMap
{
    public const string Fifo = "fifo", ShortestFirst = "shortestFirst", UserTurns = "userTurns";

    public static QueueDetail Of(RegionId region, QueueState queue) => new()
    {
        Name = queue.Name,
        Region = region.Value,
        Parent = queue.Parent,
        Weight = queue.Weight,
        Share = queue.Share,
        RecentShare = queue.RecentShare > 0 ? queue.RecentShare : null,
        Waiting = queue.Waiting,
        HeldBy = queue.Limits?.HeldBy,
        ClosedBy = queue.Limits?.ClosedBy,
        Order = queue.HasUserTurns ? UserTurns : queue.MaxWait is null ? Fifo : ShortestFirst,
        MaxPriority = queue.Limits?.MaxPriority,
        MaxGraceSeconds = queue.Limits?.MaxGrace?.TotalSeconds,
        MaxTimeLimitSeconds = queue.Limits?.MaxTimeLimit?.TotalSeconds,
        AllowNonPreemptible = queue.Limits is { RefusesNonPreemptible: true } ? false : null,
        MaxWaitSeconds = queue.MaxWait?.TotalSeconds,
        OldestWaitingSince = queue.OldestSince,
        Warning = queue.Warning,
        Amounts = [.. queue.Holdings.Select(Of)],
        Teams = queue.Teams.IsDefault ? null : [.. queue.Teams.Select(team => team.Value)],
    };

    private static QueueAmount Of(QueueHolding held) => new()
    {
        Kind = held.Kind,
        Held = held.Held,
        Quota = held.Quota,
        FleetQuota = held.Fleet,
        Most = held.Most,
        Borrowed = held.Borrowed,
        Borrowers = held.Borrowers.IsDefaultOrEmpty ? null : [.. held.Borrowers.Select(Of)],
    };

    private static QueueBorrower Of(QuotaBorrower borrower) => new()
    {
        Queue = borrower.Queue, Amount = borrower.Amount, ReturnsWithinSeconds = borrower.ReturnsWithin?.TotalSeconds,
    };
}
