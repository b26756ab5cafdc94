namespace Lepton.Scheduling.StateMachines.Agents;

/// <summary>
/// An agent of a large region waits longer for a reply. A heartbeat after a timeout is a whole one, so thousands of
/// timeouts would keep a silo that is behind from ever catching up.
/// </summary>
internal static class ReplyWait
{
    /// <summary>The time that is added to a heartbeat's timeout: 10 s from 3,000 nodes, and 20 s from 9,000.</summary>
    public static TimeSpan Extra(TimeSpan returnWithin) => (int)returnWithin.TotalMinutes is > 0 and var minutes
        ? TimeSpan.FromSeconds(5 + (5 * Math.Min(minutes, 3)))
        : TimeSpan.Zero;
}
