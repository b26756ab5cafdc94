using System.Runtime.CompilerServices;
using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>Deletes any number of jobs.</summary>
public static class LeptonDeletions
{
    /// <summary>The most ids that one call takes.</summary>
    public const int IdsAtMost = 100;

    /// <summary>Deletes all jobs that the options choose, and yields what became of each.</summary>
    /// <exception cref="LeptonException">At the end, if a region did not answer, so that jobs may be left.</exception>
    public static async IAsyncEnumerable<DeletedJob> DeleteAllAsync(
        this ILeptonJobs lepton, DeleteOptions options, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var missing = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var ids in options.Ids.Chunk(IdsAtMost).DefaultIfEmpty([]))
        {
            var next = options with { Ids = [.. ids] };
            do
            {
                var report = await lepton.DeleteJobsAsync(next, cancel).ConfigureAwait(false);
                foreach (var job in report.Items) yield return job;
                missing.UnionWith(report.Missing ?? []);
                next = next with { Cursor = report.NextCursor };
            }
            while (next.Cursor is not null);
        }

        if (missing.Count == 0) yield break;
        throw LeptonException.Of(
            ProblemCodes.RegionUnreachable,
            $"The jobs of {string.Join(", ", missing)} are left out, because there was no answer.",
            "Repeat the call when `lepton regions` shows all regions.");
    }
}
