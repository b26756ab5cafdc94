using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Simulation.Sharing;

/// <summary>Checks that nodes, quotas and victims are marked for the holds of a region, and for no others.</summary>
internal static class HoldsAgree
{
    public const string Rule = "the books agree with the holds";

    /// <returns>The first difference; null if there is none.</returns>
    public static string? Check(RegionBooks books)
    {
        var (holds, quotas) = (books.Holds.All.ToList(), books.Desk.Quotas);
        foreach (var node in books.Ledger.Nodes)
        {
            var count = holds.Count(hold => hold.Nodes.CountOn(node.Number) > 0);
            if (count != books.Holds.Calendar.HoldersOn(node.Number).Count || (count == 0) != (node.HeldFor is null))
            {
                return $"{node.Id} has {count} holds, and is held {node.HeldFor ?? "for nobody"}.";
            }
        }

        var leaving = books.Flights.Values.Where(one => one is { IsLeaving: true, Amounts: not null }).ToList();
        foreach (var victim in leaving.Where(one => !one.IsPutOff && !one.Broken))
        {
            if (!holds.Exists(hold => hold.Victims.Contains(victim))) return $"{victim.Task} leaves for no hold.";
        }

        var planned = new long[books.Desk.Tree.Count * quotas.Kinds];
        foreach (var hold in holds) Add(hold.Quota?.Queue ?? 0, hold.Quota?.Amounts ?? [], 1);
        foreach (var victim in leaving) Add(victim.Queue, victim.Amounts!, -1);
        for (var at = 0; at < planned.Length; at++)
        {
            var (queue, kind) = Math.DivRem(at, quotas.Kinds);
            var counted = quotas.Planned.HeldBy(queue, kind) - quotas.HeldBy(queue, kind);
            if (counted == planned[at] || !books.Desk.Tree.IsQueue(queue)) continue;
            return $"Queue {books.Desk.Tree.NameOf(queue)} counts {counted} for holds of {planned[at]}.";
        }

        return null;

        void Add(int queue, long[] amounts, int sign)
        {
            for (var kind = 0; kind < Math.Min(amounts.Length, quotas.Kinds); kind++)
            {
                planned[(queue * quotas.Kinds) + kind] += sign * amounts[kind];
            }
        }
    }
}
