namespace Lepton.Agent.Tests.Checkpoints.Reference;

/// <summary>Its timers never fire.</summary>
internal sealed class ManualClock : TimeProvider
{
    public static DateTimeOffset Start { get; } = new(2020, 1, 1, 0, 0, 0, default);

    public DateTimeOffset Now { get; set; } = Start;

    public override DateTimeOffset GetUtcNow() => Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
}
