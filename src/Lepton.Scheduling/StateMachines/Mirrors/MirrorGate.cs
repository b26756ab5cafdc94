using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Mirrors;

/// <summary>Says to a host whether the machines of a home's buddy jobs may live there, and answer.</summary>
/// <param name="HeldSince">None: they may not.</param>
/// <param name="StandIn">The settings of a stand-in; null: the holder is the home.</param>
/// <param name="OpenUntil">From then on a message is turned away, as the buddy may be about to take over.</param>
internal sealed record MirrorGate(Epoch HeldSince, RegionSettings? StandIn, DateTimeOffset OpenUntil)
{
    public static readonly MirrorGate Closed = new(Epoch.None, null, default);

    /// <summary>
    /// The newest epoch of the region machine that is known. The orders of earlier ones come too late.
    /// </summary>
    public Epoch RegionEpoch { get; init; }

    /// <summary>Whether a machine that began under this gate has read rows that still count under the other.</summary>
    public bool Outlasts(MirrorGate now) =>
        HeldSince != Epoch.None && HeldSince == now.HeldSince && ReferenceEquals(StandIn, now.StandIn);

    /// <summary>Whether machines answer under this gate that did not under the one before it.</summary>
    public bool Opens(MirrorGate before) =>
        OpenUntil != default && (before.OpenUntil == default || !before.Outlasts(this));

    /// <summary>Whether a machine may hear the message.</summary>
    public bool Admits(Address to, Message message, DateTimeOffset now) => HeldSince != Epoch.None
        && (to.Kind == ActorKind.Region || now < OpenUntil)
        && (message is not Dispatch order || (order.HeldSince == HeldSince && order.RegionEpoch >= RegionEpoch));

    /// <summary>
    /// Whether a reply may leave only after the buddy has confirmed the holder. A deposed holder knows too little to
    /// say no, and an outcome that it calls stale would be thrown away.
    /// </summary>
    public static bool NeedsProof(Address by, Message message, Reply reply) => by.Kind != ActorKind.Region
        && message is not (DescribeJob or DescribeTask)
        && reply is Stale or Refused { Code: not (RefusalCode.RegionUnreachable or RefusalCode.StoreUnavailable) };

    /// <summary>
    /// Whether a message goes on after this answer about its files. A file that is gone holds up nothing.
    /// </summary>
    public static bool GoesOn(Message message, Reply aboutFiles) =>
        aboutFiles is Ack or Refused { Code: RefusalCode.NotFound }
        || (aboutFiles is Refused { Code: RefusalCode.NotAllowed } && message is not (SubmitJob or ChangeSchedule));
}
