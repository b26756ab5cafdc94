using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.Usage;

/// <summary>
/// Takes a machine's usage to the ledger exactly once: one numbered charge at a time, stored before it is sent. The
/// machine keeps <see cref="Number"/>, <see cref="Sent"/> and the spans of <see cref="Unsent"/> in its row.
/// </summary>
internal sealed class ChargeOutbox(RegionId region, string rowKey)
{
    public UsageTally Unsent { get; } = new();

    public long Number { get; private set; }

    /// <summary>The spans of the newest charge, until it is answered.</summary>
    public ImmutableArray<UsageSpan> Sent { get; private set; } = [];

    public void Restore(long number, ImmutableArray<UsageSpan> sent, ImmutableArray<UsageSpan> unsent, Effects effects)
    {
        (Number, Sent) = (number, sent.OrEmpty());
        foreach (var span in unsent.OrEmpty()) Unsent.Add(span);
        if (!Sent.IsEmpty) Repeat(effects);
    }

    /// <summary>Sends what there is, unless a charge is on its way.</summary>
    public void Send(Effects effects)
    {
        if (!Sent.IsEmpty || Unsent.IsEmpty) return;
        (Number, Sent) = (Number + 1, Unsent.Take());
        effects.Save();
        Repeat(effects);
    }

    public void Answered(Charge charge)
    {
        if (charge.Number == Number) Sent = [];
    }

    private void Repeat(Effects effects) =>
        effects.Send(Address.Usage(region), new Charge(rowKey, Number, Sent), SendMode.UntilAnswered);
}
