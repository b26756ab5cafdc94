namespace Lepton.Regions;

/// <summary>
/// A clock that never steps. Orleans refuses every new activation while the time is far before its last collection of
/// idle ones, as it is after the machine's clock was set back.
/// </summary>
internal sealed class SteadyClock : TimeProvider
{
    private readonly DateTimeOffset _start = System.GetUtcNow();
    private readonly long _startedAt = System.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => _start + GetElapsedTime(_startedAt);
}
