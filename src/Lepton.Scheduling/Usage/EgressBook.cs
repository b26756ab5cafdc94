using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Usage;

/// <summary>Prices what a node fetches from other regions. Its cache keeps an input, so each counts once.</summary>
internal sealed class EgressBook(NodeId node)
{
    private const int KeysKept = 128;

    /// <summary>The keys that were charged, least recently used first. The node keeps them in its row.</summary>
    public ImmutableArray<ulong> Charged { get; set; }

    public ImmutableArray<Transfer> Of(RunSpec run)
    {
        if (DataRoute.To(run.Template.Routes, node.Region) is not { UsdMicrosPerByte: > 0 } route) return default;
        return
        [
            .. from input in PinnedInput.AllOf(run)
               let isOwn = input.Name == ""
               where input.Region is { } region && region != node.Region && !(isOwn && run.FetchedOn == node)
               let sharedBy = input.IsStreamed ? run.Template.Elastic?.Max ?? 1 : isOwn ? 0 : route.SharedBy
               let isShared = sharedBy > 0
               select new Transfer(
                   SeedStream.For(0, $"{run.Tenant}/{input.ContentKey}/{(isShared ? run.Task : "")}").NextUInt64(),
                   input.SizeBytes * route.UsdMicrosPerByte / Math.Max(1, sharedBy))
               {
                   UsdMicrosPerByte = route.SharedBy > 0 && !input.IsStreamed ? route.UsdMicrosPerByte : 0,
               },
        ];
    }

    /// <param name="remoteBytes">The agent's count. Only it tells what a cache store had already.</param>
    /// <returns>The price of those that were not charged before, in USD micros.</returns>
    public double Charge(ImmutableArray<Transfer> transfers, long? remoteBytes)
    {
        var (known, each) = (Charged.OrEmpty(), transfers.DistinctBy(transfer => transfer.Key).ToList());
        var keys = each.ConvertAll(transfer => transfer.Key);
        Charged = [.. known.Except(keys).Concat(keys).TakeLast(Math.Max(KeysKept, keys.Count))];
        var counted = remoteBytes * each.Max(transfer => transfer.UsdMicrosPerByte);
        if (counted is not null) each.RemoveAll(transfer => transfer.UsdMicrosPerByte > 0);
        return (counted ?? 0) + each.Where(one => !known.Contains(one.Key)).Sum(one => one.UsdMicros);
    }
}
