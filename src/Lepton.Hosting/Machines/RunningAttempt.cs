using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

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

    /// <summary>The attempt that a route names.</summary>
    public static AttemptId IdOf(string job, int index, int attempt) => JobId.TryParse(job, out var id)
        ? new(new TaskId(id, index), attempt)
        : throw new ArgumentException($"'{job}' is not a job id.");

    /// <summary>Returns null also if the caller has a certificate that is not that of the attempt's node.</summary>
    public static async Task<RunningAttempt?> OfCaller(AttemptId attempt, HttpContext http)
    {
        var self = http.RequestServices.GetRequiredService<RegionDirectory>().Self;
        var store = http.RequestServices.GetRequiredService<IRegionStore>();
        var running = await Find(attempt, store, self, http.RequestAborted);
        return http.Features.Get<MachineName>() is { } machine && running?.IsOn(machine) != true ? null : running;
    }

    public bool IsOn(MachineName machine) => machine.Role == MachineRole.Node && $"{machine}" == Node?.ToString();
}
