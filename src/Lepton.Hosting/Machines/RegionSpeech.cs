using System.Collections.Frozen;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// What a region may say to the machines of another one, and in whose name. Its certificate says who it is; a message that speaks for a third
/// region, or that only a region's own machines send each other, is refused.
/// </summary>
internal static class RegionSpeech
{
    private static readonly FrozenDictionary<Type, Func<Message, RegionId, bool>> Rules = new Dictionary<Type, Func<Message, RegionId, bool>>
    {
        // People ask any region, and it passes on what they want.
        [typeof(SubmitJob)] = Anybody,
        [typeof(HoldKey)] = Anybody,
        [typeof(CancelJob)] = Anybody,
        [typeof(KeepJob)] = Anybody,
        [typeof(DeleteJob)] = Anybody,
        [typeof(AskDeletions)] = Anybody,
        [typeof(UpdateJob)] = Anybody,
        [typeof(AskAdmission)] = Anybody,
        [typeof(AwaitJob)] = Anybody,
        [typeof(ChangeSchedule)] = Anybody,
        [typeof(DescribeSchedule)] = Anybody,
        [typeof(ListSchedules)] = Anybody,
        [typeof(NoteManualRun)] = Anybody,
        [typeof(CancelOne)] = Anybody,
        [typeof(CancelSome)] = Anybody,
        [typeof(MoveTask)] = Anybody,
        [typeof(OrderCopy)] = Anybody,
        [typeof(ReleaseCopy)] = Anybody,
        [typeof(HoldNode)] = Anybody,
        [typeof(RepairNode)] = Anybody,
        [typeof(DescribeJob)] = Anybody,
        [typeof(DescribeTask)] = Anybody,
        [typeof(ReadMap)] = Anybody,
        [typeof(DescribeNode)] = Anybody,
        [typeof(ExplainTask)] = Anybody,
        [typeof(AskOverlay)] = Anybody,
        [typeof(AskRegion)] = Anybody,
        [typeof(AskQueues)] = Anybody,
        [typeof(AskWaiting)] = Anybody,
        [typeof(AskOutlook)] = Anybody,
        [typeof(AskCoordinator)] = Anybody,
        [typeof(MakePlan)] = Anybody,
        [typeof(DecidePlan)] = Anybody,
        [typeof(AskPlanInputs)] = Anybody,

        // Keys of people and secrets of teams count in the whole fleet.
        [typeof(AskKeys)] = Anybody,
        [typeof(ShareKeys)] = Anybody,
        [typeof(AskSecrets)] = Anybody,
        [typeof(ShareSecrets)] = Anybody,

        // No region owns a service.
        [typeof(DefineService)] = Anybody,
        [typeof(DescribeService)] = Anybody,
        [typeof(CompareService)] = (m, speaker) => ((CompareService)m).Status.Region == speaker,

        // Terms and plan numbers decide which coordinator counts.
        [typeof(AskReport)] = Anybody,
        [typeof(AskMoves)] = Anybody,
        [typeof(CarryOut)] = Anybody,
        [typeof(BuyCopy)] = Anybody,
        [typeof(AskShares)] = Anybody,
        [typeof(GiveShares)] = Anybody,
        [typeof(AskSeat)] = Anybody,
        [typeof(PrepareTerm)] = (m, speaker) => ((PrepareTerm)m).Candidate == speaker,
        [typeof(AskVote)] = (m, speaker) => ((AskVote)m).Candidate == speaker,
        [typeof(LeadOn)] = (m, speaker) => ((LeadOn)m).Leader == speaker,
        [typeof(RegionBeat)] = (m, speaker) => ((RegionBeat)m).Summary.Region == speaker,

        [typeof(ClaimList)] = (m, speaker) => (((ClaimList)m).Holder ?? ((ClaimList)m).Owner) == speaker,
        [typeof(BidList)] = (m, speaker) => ((BidList)m).Host == speaker,

        // The owner of a task to the region that runs it.
        [typeof(KeepRoom)] = (m, speaker) => MayOwn(((KeepRoom)m).Task, speaker),
        [typeof(AskMachines)] = (m, speaker) => MayOwn(((AskMachines)m).Task, speaker),
        [typeof(GuestOffer)] = (m, speaker) => MayOwn(((GuestOffer)m).Attempt.Task, speaker),
        [typeof(GuestStop)] = (m, speaker) => MayOwn(((GuestStop)m).Attempt.Task, speaker),
        [typeof(UpdateGuest)] = (m, speaker) => MayOwn(((UpdateGuest)m).Attempt.Task, speaker),
        [typeof(StillHeld)] = (m, speaker) => MayOwn(((StillHeld)m).Attempt.Task, speaker),

        // Epochs decide who holds buddy jobs. See also NeedsHolder.
        [typeof(WishHolding)] = (m, speaker) => ((WishHolding)m).By == speaker,
        [typeof(TellHolding)] = (m, speaker) => ((TellHolding)m).Holding.Holder == speaker,
        [typeof(OpenMirror)] = (m, speaker) => ((OpenMirror)m).Holding.Holder == speaker,
        [typeof(RenewBuddyLease)] = (m, speaker) => ((RenewBuddyLease)m).Region == speaker,
        [typeof(ShipRows)] = Anybody,
        [typeof(FetchFiles)] = Anybody,
        [typeof(KeepFiles)] = Anybody,
        [typeof(AskSummary)] = Anybody,
        [typeof(DescribeMirror)] = Anybody,
        [typeof(Evacuate)] = Anybody,
        [typeof(ForceHolding)] = Anybody,
        [typeof(StoreLedgerCopy)] = (m, speaker) => ((StoreLedgerCopy)m).Head.Region == speaker,
        [typeof(ReadLedgerCopy)] = (m, speaker) => ((ReadLedgerCopy)m).Home == speaker,

        // And back. An attempt that had no node can only have failed to begin.
        [typeof(StillWanted)] = (m, speaker) => ((StillWanted)m).Holder == speaker,
        [typeof(ConfirmGrant)] = (m, speaker) => ((ConfirmGrant)m).Node.Region == speaker,
        [typeof(AttemptStarted)] = (m, speaker) => ((AttemptStarted)m).Node.Region == speaker,
        [typeof(CheckpointKept)] = (m, speaker) => ((CheckpointKept)m).Node.Region == speaker,
        [typeof(TaskFetches)] = (m, speaker) => ((TaskFetches)m).Host == speaker,
        [typeof(ExchangeItems)] = (m, speaker) => ((ExchangeItems)m).Region == speaker,
        [typeof(ResultsLeft)] = (m, speaker) => ((ResultsLeft)m).Node.Region == speaker,
        [typeof(WorkingFilesMoved)] = (m, speaker) => ((WorkingFilesMoved)m).Node.Region == speaker,
        [typeof(RungsReached)] = (m, speaker) => ((RungsReached)m).Node.Region == speaker,
        [typeof(AttemptEnded)] = (m, speaker) => m is AttemptEnded ended && (ended.Node is { } node ? node.Region == speaker : ended.End.Cause != AttemptEndCause.Completed),
    }.ToFrozenDictionary();

    /// <summary>Messages that go between regions.</summary>
    public static IEnumerable<Type> Known => Rules.Keys;

    public static bool Knows(Message message) => Rules.ContainsKey(message.GetType());

    /// <summary>Why a region may not say this; null: it may.</summary>
    public static string? Refusal(RegionId speaker, RegionId self, Address to, Message message)
    {
        if (to.Region != self) return $"{to} is not a machine of {self}.";
        if (!Rules.TryGetValue(message.GetType(), out var may)) return $"{message.GetType().Name} is said inside of a region only; {speaker} is another one.";
        return may(message, speaker) ? null : $"{speaker} may not say {message.GetType().Name} in the name of another region.";
    }

    /// <summary>A witness votes. Whose keys count and what opens secrets is no business of its machine.</summary>
    public static bool IsForWitness(Message message) =>
        message is not (AskKeys or ShareKeys or AskSecrets or ShareSecrets)
            and not (DefineService or DescribeService or CompareService)
            and not (WishHolding or TellHolding or OpenMirror or RenewBuddyLease or KeepFiles)
            and not (StoreLedgerCopy or ReadLedgerCopy)
            and not (ClaimList or BidList or GiveShares or OrderCopy or ReleaseCopy or BuyCopy)
        and not (Evacuate or ForceHolding);

    /// <summary>The region whose buddy jobs the speaker must hold to say this; null: it need hold none.</summary>
    public static RegionId? NeedsHolder(Address to, Message message) => message switch
    {
        ShipRows or FetchFiles => new RegionId(to.Key),
        ClaimList { Holder: not null } claims => claims.Owner,
        KeepRoom room => HomeOf(room.Task),
        AskMachines ask => HomeOf(ask.Task),
        GuestOffer offer => HomeOf(offer.Attempt.Task),
        GuestStop stop => HomeOf(stop.Attempt.Task),
        UpdateGuest update => HomeOf(update.Attempt.Task),
        StillHeld held => HomeOf(held.Attempt.Task),
        _ => null,
    };

    private static RegionId? HomeOf(TaskId task) => task.IsBuddy() ? task.Owner : null;

    private static bool MayOwn(TaskId task, RegionId speaker) => task.IsBuddy() || task.Owner == speaker;

    private static bool Anybody(Message message, RegionId speaker) => true;
}
