using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints;

internal static class GangMember
{
    /// <summary>An attempt that saves into <c>out</c>. With a size of 1 it is of no gang.</summary>
    public static Assignment Of(JobId job, int rank, int size, int start, string script, string? volume)
    {
        var template = new TaskTemplate
        {
            Group = "main",
            Command = ["sh", "-c", script],
            Demand = new(new Capacity(100, 1 << 26)),
            Grace = TimeSpan.FromMinutes(5),
            CheckpointFolder = "out",
            CheckpointEvery = TimeSpan.FromSeconds(10),
            GangSize = size,
        };
        var grid = ImmutableSortedDictionary<string, string>.Empty;
        var run = new RunSpec(new(job, rank), "job", TenantId.Default, template, rank, null, grid, [], 50, default)
        {
            Gang = size == 1 ? null : new(0, [.. Enumerable.Range(0, size)], new(1), start) { IsJudgedByJob = true },
        };
        return new(new(run.Task, start), new(1), run)
        {
            GangNodes = [.. Enumerable.Range(0, size).Select(one => new NodeId(job.Owner, $"n{one}"))],
            CheckpointVolume = volume,
        };
    }
}
