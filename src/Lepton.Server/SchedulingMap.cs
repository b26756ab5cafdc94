using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Maps the scheduling settings of a region to the API, and back for a replay.</summary>
internal static class SchedulingMap
{
    public static SchedulingSettings Of(RegionSettings settings) => new()
    {
        Reservations = settings.Reservations,
        ReserveAfterSeconds = settings.ReserveAfter.TotalSeconds,
        MinimumRunSeconds = settings.MinimumRun.TotalSeconds,
        UsageHalfLifeSeconds = settings.UsageHalfLife.TotalSeconds,
        StandbyNodes = settings.StandbyNodes,
        StandbyPercent = settings.StandbyPercent,
        Queues = [.. settings.Queues.OrEmpty().Select(Of)],
    };

    public static QueueSettings Of(QueueRules queue) => new()
    {
        Name = queue.Name,
        Parent = queue.Parent,
        Weight = queue.Weight,
        Reclaim = Enum.Parse<ReclaimPolicy>(queue.Reclaim),
        Order = queue.Order == QueueMap.ShortestFirst ? QueueOrder.ShortestFirst : QueueOrder.Fifo,
        MaxWait = queue.MaxWaitSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        PreemptsLowerPriority = queue.PreemptsLowerPriority,
        FairSharePreemption = queue.FairSharePreemption == true,
        Quotas = [.. queue.Quotas.Select(q => new QuotaSettings(q.Kind, q.Nominal, q.BorrowLimit, q.LendLimit))],
    };

    private static QueueRules Of(QueueSettings queue) => new()
    {
        Name = queue.Name,
        Parent = queue.Parent,
        Weight = queue.Weight,
        Reclaim = queue.Reclaim.ToString(),
        Order = queue.Order switch
        {
            QueueOrder.ShortestFirst => QueueMap.ShortestFirst,
            QueueOrder.UserTurns => QueueMap.UserTurns,
            _ => QueueMap.Fifo,
        },
        MaxWaitSeconds = queue.MaxWait?.TotalSeconds,
        PreemptsLowerPriority = queue.PreemptsLowerPriority,
        FairSharePreemption = queue.FairSharePreemption ? true : null,
        Quotas = [.. queue.Quotas.OrEmpty().Select(Of)],
    };

    private static QuotaRule Of(QuotaSettings quota) => new()
    {
        Kind = quota.Kind, Nominal = quota.Nominal, BorrowLimit = quota.BorrowLimit, LendLimit = quota.LendLimit,
    };
}
