namespace Lepton.Conservation.Tests.Fleets;

/// <summary>A wall clock that can be set. Timers and measured times are those of the machine.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    private long _ticks;

    public TimeSpan Shift => TimeSpan.FromTicks(Interlocked.Read(ref _ticks));

    /// <summary>All its jumps forward together. No job is older than that by more than minutes.</summary>
    public TimeSpan Span { get; private set; }

    public void Jump(TimeSpan by)
    {
        if (by > TimeSpan.Zero) Span += by;
        Interlocked.Add(ref _ticks, by.Ticks);
    }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
}
