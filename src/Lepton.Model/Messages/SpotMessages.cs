using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// The owner of a job to another region: rent the machines that the run's
/// <see cref="TaskTemplate.Offers"/> name. Replies <see cref="MachineSupply"/>, or <see cref="Refused"/>.
/// </summary>
/// <remarks>The owner repeats it while it wants the machines, and sends the tasks when they have joined.</remarks>
/// <param name="Task">The first task of the group that waits, or of the running task or gang that would move.</param>
/// <param name="Tasks">How many are to run there; 0 withdraws the request.</param>
[GenerateSerializer, Immutable, Alias("AskMachines")]
internal sealed record AskMachines(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] bool IsMove,
    [property: Id(2)] RunSpec? Run,
    [property: Id(3)] int Tasks) : Message
{
    /// <summary>The nodes that a move leaves. They are given back as soon as they are empty.</summary>
    [Id(4)] public ImmutableArray<NodeId> Leaves { get; init; } = [];
}

[GenerateSerializer, Alias("SupplyPhase")]
internal enum SupplyPhase
{
    /// <summary>The pools have not planned for it yet.</summary>
    Asked,
    Coming,
    Ready,

    /// <summary>The pool may not launch the offer now: it is sold out, or the pool is at a limit.</summary>
    Closed,

    /// <summary>The offer is open, and the pool does not rent it for this work.</summary>
    Unserved,

    /// <summary>The work's queue has no quota left there.</summary>
    OverQuota,
}

/// <param name="UsdMicrosPerHour">What the machines cost that were launched for the work, and run nothing yet.</param>
[GenerateSerializer, Immutable, Alias("MachineSupply")]
internal sealed record MachineSupply(
    [property: Id(0)] SupplyPhase Phase, [property: Id(1)] long UsdMicrosPerHour = 0) : Reply;

/// <summary>A region to its job with a quote: store this. Replies <see cref="JobDescription"/>.</summary>
[GenerateSerializer, Immutable, Alias("NoteRent")]
internal sealed record NoteRent([property: Id(0)] RentPaid Paid) : Message;

/// <summary>How a job with a deadline stands.</summary>
/// <param name="Paid">Null: it has no quote.</param>
/// <param name="Risk">Why it may end too late; null: it is on time.</param>
[GenerateSerializer, Immutable, Alias("DeadlineView")]
internal sealed record DeadlineView([property: Id(0)] RentPaid? Paid, [property: Id(1)] string? Risk)
{
    /// <summary>How long ago the earliest soft deadline of its unfinished tasks has passed; null: none has.</summary>
    [Id(2)] public TimeSpan? LateBy { get; init; }
}
