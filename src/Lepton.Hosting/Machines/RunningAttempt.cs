using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>An attempt that runs in this region now: what it was started with, and where.</summary>
internal sealed record RunningAttempt(AttemptId Id, RunSpec Run, NodeId? Node)
{
    /// <summary>Returns null if it is none of this region, or is over.</summary>
    public static async Task<RunningAttempt?> Find(
        AttemptId attempt, IRegionStore store, RegionId self, CancellationToken cancel)
    {
        var key = attempt.Task.Owner == self ? TaskRow.KeyOf(attempt.Task) : GuestRow.KeyOf(attempt.Task);
        return (await store.Read(key, cancel))?.Value.Row switch
        {
            TaskRow { EndedAt: null, Run: { } run, Current: { End: null } current } row
                when row.Attempt == attempt.Number && current.Region == self => new(attempt, run, current.Node),
            GuestRow { End: null, Run: { } run } row when row.Attempt == attempt => new(attempt, run, row.Node),
            _ => null,
        };
    }

    public bool IsOn(MachineName machine) => machine.Role == MachineRole.Node && $"{machine}" == Node?.ToString();
}
