using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>Finds the machines of buddy jobs, which live at their holder and keep the name of their home.</summary>
/// <remarks>At a holder that is not the home, their keys begin with a mark. Together they are the stand-in.</remarks>
internal static class BuddyRoutes
{
    private const char Mark = '@';

    /// <summary>The machine that keeps the rows of a home's buddy jobs in the store of a region.</summary>
    public static Address Mirror(RegionId host, RegionId home) => new(host, ActorKind.Mirror, home.Value);

    /// <summary>The address of a machine of the home at the region that holds its buddy jobs.</summary>
    public static Address At(RegionId holder, Address atHome) =>
        holder == atHome.Region ? atHome : new(holder, atHome.Kind, Mark + atHome.Key);

    /// <summary>Whether machines of this kind can have their rows at a buddy.</summary>
    public static bool IsMirrored(ActorKind kind) => kind is ActorKind.Job or ActorKind.Task or ActorKind.Schedule;

    public static bool IsStandIn(string key) => key is [Mark, ..];

    /// <summary>The key of another machine, in the stand-in if <paramref name="own"/> is there.</summary>
    public static string Beside(string own, string other) => IsStandIn(own) ? Mark + other : other;

    /// <summary>The address that a machine takes for its own.</summary>
    public static Address AtHome(Address at)
    {
        if (!IsStandIn(at.Key)) return at;
        var key = at.Key[1..];
        return new(at.Kind == ActorKind.Region ? new RegionId(key) : BuddyJobs.HomeIn(key) ?? at.Region, at.Kind, key);
    }

    /// <summary>The home, if the machine lives only while its region holds that home's buddy jobs.</summary>
    public static RegionId? HomeOf(Address at) =>
        IsStandIn(at.Key) ? AtHome(at).Region
        : IsMirrored(at.Kind) && BuddyJobs.HomeIn(at.Key) == at.Region ? at.Region
        : null;

    /// <summary>Whether the message is for whoever holds the buddy jobs of the region that it names.</summary>
    public static bool FollowsHolder(Address to, Message message) => to.Kind switch
    {
        _ when IsMirrored(to.Kind) => !IsStandIn(to.Key) && HomeOf(to) is not null && !IsInternal(message),
        ActorKind.Region => !IsStandIn(to.Key) && message is ExplainTask or AskOverlay or MoveTask
            && JobIn(message) is { } job && job.IsBuddy() && job.Owner == to.Region,
        ActorKind.Mirror => message is KeepFiles or RenewBuddyLease or Evacuate && to.Key == to.Region.Value,
        _ => false,
    };

    /// <summary>Where a message goes, by what its sender's region knows.</summary>
    public static Address Route(Address to, Message message, ImmutableArray<Holding> known) =>
        !FollowsHolder(to, message) ? to
        : to.Kind == ActorKind.Mirror ? Mirror(known.HolderOf(to.Region), to.Region)
        : At(known.HolderOf(to.Region), to);

    /// <summary>Where a stand-in's message to its home goes; null: nowhere.</summary>
    /// <remarks>A home that began anew would refuse an old offer while its attempt may still run.</remarks>
    public static Address? FromStandIn(RegionId host, Address to) => to.Kind switch
    {
        ActorKind.Node or ActorKind.Seat => null,
        ActorKind.Mirror => Mirror(host, to.Region),
        ActorKind.Region => At(host, to),
        _ => HomeOf(to) is null ? to : At(host, to),
    };

    /// <summary>The job that a message to a region machine is about; null: it is about none.</summary>
    public static JobId? JobIn(Message message) => message switch
    {
        JobReady ready => ready.Job,
        Withdraw withdraw => withdraw.Job,
        JobClosed closed => closed.Job,
        TaskWaits waits => waits.LastAttempt.Task.Job,
        TaskSettled settled => settled.Task.Job,
        GangReady ready => ready.Attempt.Task.Job,
        MemberExited exited => exited.Attempt.Task.Job,
        ExplainTask ask => ask.Task.Job,
        MoveTask move => move.Task.Job,
        AskOverlay { Tasks: [var first, ..] } => first.Job,
        _ => null,
    };

    /// <summary>Only the machines of one holder say this to each other, so it never reaches the next holder.</summary>
    private static bool IsInternal(Message message) => message is Dispatch or StopMember or DelegationLost
        or MissDeadline or GiveUpSetup or CancelTask or CheckDelegation or TaskEnded or JudgeRungs or GroupsEnded
        or CallWebhook or PublishOutputs or JudgeGang or AskMemberEnd or TaskStalled or ReleaseItems or SettleMember
        or RecallAttempt or NoteRent;
}
