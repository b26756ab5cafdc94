using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Tells which files may belong to an attempt although no row names them yet.</summary>
/// <remarks>An attempt names its files only when it has uploaded all of them, which may take any time.</remarks>
internal sealed class RunningUploads
{
    private readonly List<(DateTimeOffset From, DateTimeOffset To)> _ofLostNodes = [];
    private DateTimeOffset _runningSince = DateTimeOffset.MaxValue, _endingSince = DateTimeOffset.MaxValue;

    /// <param name="margin">It covers the clocks of nodes, and a last checkpoint that began before the exit.</param>
    public static async Task<RunningUploads> Read(IRegionStore store, TimeSpan margin, CancellationToken cancel)
    {
        var uploads = new RunningUploads();
        await foreach (var record in store.Scan(new RowScan("node/", false), cancel))
        {
            if (record.Value.Row is not NodeRow node) continue;
            uploads._ofLostNodes.AddRange(node.Expired.OrEmpty().Select(one => (one.GrantedAt, node.ChangedAt)));
            foreach (var grant in node.Grants.OrEmpty().Where(grant => grant.Service is null))
            {
                if (grant.GrantedAt < uploads._runningSince) uploads._runningSince = grant.GrantedAt;
                if (grant.ReleasedAt - margin is { } exit && exit < uploads._endingSince) uploads._endingSince = exit;
            }
        }

        return uploads;
    }

    /// <summary>Whether an attempt that ran at the file's last use has not reported its end.</summary>
    public bool MayBeOfAny(BlobInfo blob) => blob.UsedAt >= _runningSince || MayBeOfLost(blob);

    /// <summary>Whether an attempt that had exited by then still uploads, or may yet return with its node.</summary>
    public bool MayBeOfEnding(BlobInfo blob) => blob.UsedAt >= _endingSince || MayBeOfLost(blob);

    private bool MayBeOfLost(BlobInfo blob) =>
        _ofLostNodes.Exists(run => run.From <= blob.UsedAt && blob.UsedAt <= run.To);
}
