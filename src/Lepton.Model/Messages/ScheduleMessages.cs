using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Creates or changes a schedule. Replies <see cref="ScheduleDescription"/> or <see cref="Stale"/>.</summary>
/// <param name="Version">The version that the sender has read, so that a late repeat undoes no later change.</param>
/// <param name="Spec">Null: the spec stays.</param>
[GenerateSerializer, Immutable, Alias("ChangeSchedule")]
internal sealed record ChangeSchedule(
    [property: Id(0)] JobId Id,
    [property: Id(1)] long Version,
    [property: Id(2)] string By,
    [property: Id(3)] SchedulePhase Phase,
    [property: Id(4)] JobSpec? Spec = null) : Message;

/// <summary>Replies <see cref="ScheduleDescription"/>.</summary>
[GenerateSerializer, Immutable, Alias("DescribeSchedule")]
internal sealed record DescribeSchedule : Message;

/// <param name="Row">Null: there is no such schedule.</param>
[GenerateSerializer, Immutable, Alias("ScheduleDescription")]
internal sealed record ScheduleDescription([property: Id(0)] ScheduleRow? Row) : Reply;

/// <summary>Tells a schedule of a job that a user has run from it. Replies <see cref="Ack"/>.</summary>
[GenerateSerializer, Immutable, Alias("NoteManualRun")]
internal sealed record NoteManualRun([property: Id(0)] JobId Job, [property: Id(1)] string By) : Message;

/// <summary>Asks the host of a schedule to submit a job. Replies as <see cref="SubmitJob"/> does.</summary>
/// <remarks><see cref="RefusalCode.NotAllowed"/> pauses the schedule: its user has no valid key left.</remarks>
[GenerateSerializer, Immutable, Alias("SubmitScheduled")]
internal sealed record SubmitScheduled(
    [property: Id(0)] JobId Job, [property: Id(1)] JobSpec Spec, [property: Id(2)] DateTimeOffset DueAt) : Message;

/// <summary>Asks <see cref="ScheduleIds.ListOf"/> for the schedules of a team, or of all teams.</summary>
[GenerateSerializer, Immutable, Alias("ListSchedules")]
internal sealed record ListSchedules([property: Id(0)] TenantId? Team) : Message;

/// <param name="Rows">They lack their tasks, the text of their specs, and all runs but the latest.</param>
[GenerateSerializer, Immutable, Alias("SchedulesListed")]
internal sealed record SchedulesListed([property: Id(0)] ImmutableArray<ScheduleRow> Rows) : Reply;

/// <summary>Asks the own host to tell a webhook of a schedule or a key. Replies as <see cref="CallWebhook"/>.</summary>
/// <param name="Type">Such as <c>schedule.refused</c>.</param>
/// <param name="Subject">The name of the schedule or key.</param>
[GenerateSerializer, Immutable, Alias("CallWarningWebhook")]
internal sealed record CallWarningWebhook(
    [property: Id(0)] string Name,
    [property: Id(1)] TenantId Team,
    [property: Id(2)] string Type,
    [property: Id(3)] string Subject,
    [property: Id(4)] string Text,
    [property: Id(5)] DateTimeOffset At) : Message;
