using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Gates;

/// <summary>Closes a region of a fleet while its store fails, and in quarantine to work that has a choice.</summary>
internal sealed class BrokenRegionGate : RegionGate
{
    public override PendingReason Reason => PendingReason.OnHold;

    public override bool Holds(RegionBooks books, TaskShape shape) => books.BadRegions is { IsOn: true } bad
        && (bad.StoreTrouble is not null || (bad.QuarantineOf(books.Self)?.Excludes(shape.Team) == true
            && bad.CouldRunOutside([books.Self], shape, null)));

    public override Verdict Explain(RegionBooks books, TaskShape shape) => books.BadRegions.StoreTrouble is { } why
        ? BrokenRegionWords.StoreFails(books.Self, why)
        : BrokenRegionWords.StartsFail(books.Self, books.BadRegions.QuarantineOf(books.Self)!.Until!.Value);

    public override string Refusal(RegionBooks books, TaskShape shape) => books.BadRegions.StoreTrouble is null
        ? $"Region {books.Self} is in quarantine."
        : $"Region {books.Self} cannot write its store.";
}
