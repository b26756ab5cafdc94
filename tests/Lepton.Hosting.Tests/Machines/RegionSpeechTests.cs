using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

public sealed class RegionSpeechTests
{
    private static readonly RegionId s_east = new("us-east");
    private static readonly RegionId s_west = new("eu-west");
    private static readonly RegionId s_south = new("ap-south");

    /// <summary>What the machines of one region tell each other. A new message stands here or among the rules: somebody has thought about it.</summary>
    private static readonly Type[] s_inside =
    [
        typeof(AddKey), typeof(NoteKeyUses), typeof(RevokeKey), typeof(AgentBeat), typeof(AskPlace), typeof(CancelTask), typeof(CheckDelegation), typeof(CheckGuest), typeof(ClaimOwnership), typeof(DelegationLost),
        typeof(DropInputs), typeof(Prefetch), typeof(PrefetchEnded), typeof(StopAtSave), typeof(ExchangeFolders),
        typeof(ReleaseItems), typeof(MemberEvicted), typeof(MemberExited), typeof(SettleMember),
        typeof(Dispatch), typeof(FenceNode), typeof(GangReady), typeof(GroupsEnded), typeof(GuestWaits), typeof(JobClosed), typeof(JobReady), typeof(MissDeadline),
        typeof(NodeChanged), typeof(Offer), typeof(OwnerLost), typeof(SendBack), typeof(StopAttempt), typeof(StopMember), typeof(StoreBehind), typeof(TaskEnded),
        typeof(BeatDelta), typeof(AskFlights), typeof(TaskProgressed), typeof(AskSpeedScores),
        typeof(TaskRuns), typeof(TaskSaved), typeof(TaskSettled), typeof(TaskWaits), typeof(Withdraw),
        typeof(AddSettings),
        typeof(DecideRepair), typeof(TakeSettings), typeof(JudgeGang), typeof(AskMemberEnd), typeof(JudgeStart),
        typeof(AnnounceOutage), typeof(ExtendLease), typeof(AwaitAgent), typeof(PauseGuest),
        typeof(CallWebhook), typeof(CallServiceWebhook), typeof(CallWarningWebhook),
        typeof(GiveUpSetup), typeof(RecallAttempt), typeof(JudgeRungs), typeof(PublishOutputs),
        typeof(ActivityChanged), typeof(StallVerdict), typeof(TaskStalled),
        typeof(AskPeers), typeof(CutGrace), typeof(ReplicaEnded), typeof(ReplicaNews), typeof(ReportLoad),
        typeof(KeepRows), typeof(ReadRows), typeof(ListRows), typeof(HomeLease), typeof(HoldingNews),
        typeof(TaskCopied), typeof(ClusterReport), typeof(Charge), typeof(UsageChanged), typeof(SenderGone),
        typeof(AskGrowth), typeof(RetireNode), typeof(LaunchMachine), typeof(ListMachines), typeof(TerminateMachine),
        typeof(RevokeMachine), typeof(DescribePools), typeof(SubmitScheduled), typeof(ExpireCopies),
        typeof(NoteRent), typeof(DiskMeasured),
    ];

    [Fact]
    public void Every_message_goes_between_regions_or_stays_inside() => Assert.Equal(
        typeof(Message).Assembly.GetTypes().Where(t => !t.IsAbstract && t.IsSubclassOf(typeof(Message)) && !t.IsSubclassOf(typeof(Reply))).Select(t => t.Name).Order(),
        RegionSpeech.Known.Concat(s_inside).Select(t => t.Name).Order());

    [Fact]
    public void A_region_speaks_for_itself_only()
    {
        var task = new TaskId(new JobId(s_south, "j"), 0);
        var attempt = new AttemptId(new TaskId(new JobId(s_east, "j"), 0), 1);
        Assert.Null(Said(new PrepareTerm(Epoch.None, s_west)));
        Assert.Null(Said(new StillWanted(attempt, s_west)));
        Assert.Null(Said(new AttemptStarted(attempt, new NodeId(s_west, "n01"), default)));
        Assert.Contains("in the name of another region", Said(new PrepareTerm(Epoch.None, s_south)), StringComparison.Ordinal);
        Assert.Contains("in the name of another region", Said(new StillWanted(attempt, s_south)), StringComparison.Ordinal);
        Assert.Contains("in the name of another region", Said(new AttemptStarted(attempt, new NodeId(s_south, "n01"), default)), StringComparison.Ordinal);
        Assert.Contains("in the name of another region", Said(new GuestStop(new AttemptId(task, 1), AttemptEndCause.Cancelled, true)), StringComparison.Ordinal);
        Assert.Contains("in the name of another region", Said(new AttemptEnded(attempt, AttemptEnd.Bare(AttemptEndCause.Completed, "", default), null)), StringComparison.Ordinal);
        Assert.Null(Said(new AttemptEnded(attempt, AttemptEnd.Bare(AttemptEndCause.NotStarted, "", default), null)));
    }

    [Fact]
    public void Only_the_holder_of_buddy_jobs_claims_for_another_region()
    {
        var claims = new ClaimList(s_south, default, []);

        Assert.NotNull(Said(claims));
        Assert.NotNull(Said(claims with { Holder = s_east }));
        Assert.Null(Said(claims with { Holder = s_west }));
        Assert.Equal(s_south, RegionSpeech.NeedsHolder(Address.Of(s_east), claims with { Holder = s_west }));
    }

    [Fact]
    public void Orders_inside_of_a_region_come_from_inside()
    {
        Assert.Contains("inside of a region only", Said(new OwnerLost(new TaskId(new JobId(s_west, "j"), 0))), StringComparison.Ordinal);
        Assert.Contains("not a machine of us-east", RegionSpeech.Refusal(s_west, s_east, Address.Of(s_south), AskRegion.Now), StringComparison.Ordinal);
    }

    [Fact]
    public void A_witness_votes_and_learns_no_keys()
    {
        Assert.True(RegionSpeech.IsForWitness(new PrepareTerm(Epoch.None, s_west)));
        Assert.All<Message>([new AskKeys(0), new ShareKeys([]), new AskSecrets(0), new ShareSecrets([], [])], message => Assert.False(RegionSpeech.IsForWitness(message)));
    }

    private static string? Said(Message message) => RegionSpeech.Refusal(s_west, s_east, Address.Of(s_east), message);
}
