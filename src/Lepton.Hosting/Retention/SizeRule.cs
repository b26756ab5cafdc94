using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Chooses what <c>retention.artifactBytes</c> takes: the working files of ended jobs, oldest job first, and only then
/// their other files.
/// </summary>
internal sealed class SizeRule
{
    public const string Setting = "retention.artifactBytes";

    /// <summary>It bounds the memory of a sweep. The next sweep continues.</summary>
    private const int FilesAtMost = 50_000;

    /// <summary>The head of the queue is the file that would go last.</summary>
    private readonly PriorityQueue<FileClaim, (int, long)> _first = new();

    /// <summary>Adds a claim on a file that lies in this region.</summary>
    public void Add(FileClaim claim)
    {
        if (claim.IsActiveWorkingFile == true)
        {
            _first.Enqueue(claim, (-(int)ArtifactStanding.WorkingFile, long.MinValue));
        }
        else if (claim is { Standing: < ArtifactStanding.Live, EndedAt: { } end })
        {
            _first.Enqueue(claim, (-(int)claim.Standing, -end.UtcTicks));
        }

        if (_first.Count > FilesAtMost) _first.Dequeue();
    }

    /// <param name="find">Finds the file of a claim; null if a stronger claim keeps it.</param>
    /// <param name="fresh">A file that was used since then waits for its turn. Nothing goes in its place.</param>
    public async Task<List<(JobId Job, DeletedPart Part)>> Choose(
        long excess, DateTimeOffset fresh, Func<FileClaim, ValueTask<BlobInfo?>> find)
    {
        var (chosen, counted) = (new List<(JobId, DeletedPart)>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var (claim, _) in _first.UnorderedItems.OrderByDescending(one => one.Priority))
        {
            if (excess <= 0) break;
            if (!JobId.TryParse(claim.Job ?? "", out var job)) continue;
            if (await find(claim) is not { KeptBytes: > 0 } blob) continue;
            if (counted.Add(claim.Name)) excess -= blob.KeptBytes;
            if (blob.UsedAt >= fresh || claim.Standing == ArtifactStanding.Live) continue;
            var isScratch = claim.Standing == ArtifactStanding.WorkingFile;
            chosen.Add((job, isScratch ? DeletedPart.WorkingFiles : DeletedPart.Files));
        }

        return [.. chosen.Distinct()];
    }
}
