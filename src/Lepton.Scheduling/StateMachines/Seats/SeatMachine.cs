using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Seats;

/// <summary>
/// The seat of a region: the owner epochs it has seen, which only grow, and its votes for the coordinator.
/// </summary>
public sealed class SeatMachine(RegionId region, RegionSettings settings) : IStateMachine
{
    private readonly Ballot _ballot = new(region, settings);
    private SeatRow _row = new() { Region = region, Epoch = Epoch.None };

    public Address Self { get; } = Address.Seat(region);

    public string RowKey { get; } = SeatRow.KeyOf(region);

    public ImmutableArray<RowScan> Scans(Row? own) => [];

    public Row? Row => _row;

    public void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        var stored = (SeatRow?)own ?? _row;
        _row = _ballot.Begin(stored with { Epoch = stored.Epoch.Next() }, now, effects);
        effects.Save();
    }

    public void Ask(Message message, CallId call, Moment now, Effects effects)
    {
        switch (message)
        {
            case ClaimOwnership claim:
                Claim(claim, call, effects);
                return;
            case TakeSettings take:
                Replies.BeginAnewIf(take.Settings.IsOtherFleet(settings), take, call, effects);
                return;
            case AskSeat: break;
            case TellHolding told:
                _row = Ballot.WithHolders(_row, null, [told.Holding]);
                effects.Save();
                break;
            case PrepareTerm { Candidate: var stranger } when !settings.Fleet.Contains(stranger):
            case AskVote { Candidate: var another } when !settings.Fleet.Contains(another):
            case LeadOn { Leader: var leader } when !settings.Fleet.Contains(leader):
                // It was taken out of the fleet, or this region has not heard of it yet: it does not follow.
                effects.Reply(call, _ballot.Word(_row, now) with { Leader = null });
                return;
            case PrepareTerm prepare: _row = _ballot.Prepare(_row, prepare, now, effects); break;
            case AskVote vote: _row = _ballot.Vote(_row, vote, effects); break;
            case LeadOn lead: _row = _ballot.Follow(_row, lead, now, effects); break;
            default:
                effects.Reply(call, Replies.DoesNotTake(Self, message));
                return;
        }

        effects.Reply(call, _ballot.Word(_row, now));
    }

    public void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects)
    {
        if (reply is SeatWord word) _row = _ballot.Hear(_row, to.Region, word, now, effects);
    }

    public void Tick(Moment now, Effects effects) => _row = _ballot.Judge(_row, now, effects);

    private void Claim(ClaimOwnership claim, CallId call, Effects effects)
    {
        if (!settings.Fleet.Contains(claim.Region))
        {
            effects.Reply(call, new Refused(
                RefusalCode.Invalid,
                $"Region {claim.Region} is not one of the {settings.Fleet.Length} regions that {region} knows.",
                "Add it to the fleet in this region's configuration."));
            return;
        }

        var known = _row.Owners.FirstOrDefault(owner => owner.Region == claim.Region)?.Epoch ?? Epoch.None;
        if (claim.OwnerEpoch < known)
        {
            effects.Reply(call, new Stale("owner epoch", claim.OwnerEpoch.Value, known.Value));
            return;
        }

        if (claim.OwnerEpoch > known)
        {
            var others = _row.Owners.RemoveAll(owner => owner.Region == claim.Region);
            _row = _row with { Owners = others.Add(new OwnerEpoch(claim.Region, claim.OwnerEpoch)).Sort(ByRegion) };
            effects.Save();
        }

        effects.Reply(call, new SeatState(_row.Term, _row.Owners));
    }

    private static int ByRegion(OwnerEpoch a, OwnerEpoch b) => a.Region.CompareTo(b.Region);
}
