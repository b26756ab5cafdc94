using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Reads once what the rows of a region name. Its memory does not grow with the number of ended jobs. Outputs and
/// checkpoints of an ended task are live as long as its job is: other tasks of it may read them.
/// </summary>
/// <param name="scan">All records whose key begins so.</param>
internal sealed class RowClaims(Func<string, IAsyncEnumerable<StoredRecord>> scan)
{
    private readonly HashSet<string> _secrets = new(StringComparer.Ordinal);
    private readonly Dictionary<(TenantId, string), (JobRow Job, string Prefix)> _workspaces = [];

    public RowClaims(IRegionStore store, CancellationToken cancel)
        : this(prefix => store.Scan(new RowScan(prefix, false), cancel))
    {
    }

    /// <summary>A job that has ended before this time needs its secrets no more.</summary>
    public DateTimeOffset SecretsSince { get; init; } = DateTimeOffset.MaxValue;

    public long Rows { get; private set; }

    /// <summary>The active and kept jobs that were read.</summary>
    public HashSet<JobId> LiveJobs { get; } = [];

    /// <summary>By owner, until when the guests that were read have worked here.</summary>
    public Dictionary<RegionId, DateTimeOffset> GuestsUntil { get; } = [];

    public static FileClaim ClaimOf(ArtifactRef file, ArtifactStanding standing) =>
        new(file.Listed > 0 ? ClaimKind.Index : ClaimKind.File, file.Sha256.ToLowerInvariant(), standing)
        {
            Region = file.Region.Value is { Length: > 0 } region ? region : null,
        };

    /// <summary>What the region answers another that asks about these files.</summary>
    /// <remarks>Only the asker can read an index that lies there, so it gets all indexes.</remarks>
    public async IAsyncEnumerable<FileClaim> About(
        HashPrefixes files, [EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var claim in OfOwnJobs(cancel))
        {
            var isWanted = claim.Kind == ClaimKind.Index ? files.Count > 0 : files.IndexOf(claim.Name) >= 0;
            if (isWanted || claim.Kind == ClaimKind.Secret) yield return claim;
        }

        yield return new(ClaimKind.End, "", ArtifactStanding.Unnamed) { Rows = Rows };
    }

    /// <summary>What the region's jobs and guests name.</summary>
    /// <remarks>A guest's row protects its files even if its owner was restored, and has forgotten the job.</remarks>
    public async IAsyncEnumerable<FileClaim> All([EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var claim in OfOwnJobs(cancel)) yield return claim;
        await foreach (var guest in Read("guest/").OfType<GuestRow>().WithCancellation(cancel))
        {
            var (job, until) = (guest.Attempt.Task.Job, guest.SettledAt ?? DateTimeOffset.MaxValue);
            if (until > GuestsUntil.GetValueOrDefault(job.Owner)) GuestsUntil[job.Owner] = until;
            foreach (var claim in Of(RowFiles.Of(guest), job, guest.Index.Live, guest.SettledAt, guest.Deletions))
            {
                yield return claim;
            }
        }
    }

    public async IAsyncEnumerable<FileClaim> OfOwnJobs([EnumeratorCancellation] CancellationToken cancel)
    {
        var mirrors = Read(MirrorRow.Prefix).OfType<MirrorRow>().Select(mirror => BuddyJobs.MirrorOf(mirror.Home));
        foreach (var prefix in await mirrors.Prepend("").ToListAsync(cancel))
        {
            await foreach (var claim in OfJobs(prefix, cancel)) yield return claim;
            await foreach (var schedule in Read(prefix + ScheduleRow.Prefix).OfType<ScheduleRow>())
            {
                if (!schedule.Index.Live) continue;
                foreach (var claim in OfLive(schedule.Spec)) yield return claim;
            }
        }

        // No limit takes the files of a workspace for as long as its last job stays.
        foreach (var (job, prefix) in _workspaces.Values)
        {
            LiveJobs.Add(job.Job);
            _secrets.UnionWith(SecretsOf(job.Spec));
            await foreach (var row in Read(prefix + TaskRow.PrefixOf(job.Job)).Prepend(job))
            {
                var claims = Of(RowFiles.Of(row), job.Job, true, job.EndedAt, job.Deletions);
                foreach (var claim in claims) yield return claim;
            }
        }

        // A service may scale up, or roll back, at any time.
        await foreach (var service in Read(ServiceRow.Prefix).OfType<ServiceRow>())
        {
            foreach (var claim in service.Definition.Revisions.SelectMany(one => OfLive(one.Spec))) yield return claim;
        }

        foreach (var secret in _secrets) yield return new(ClaimKind.Secret, secret, ArtifactStanding.Live);
    }

    /// <summary>Tasks and ranges are in the order of their jobs, so they are read beside them.</summary>
    private async IAsyncEnumerable<FileClaim> OfJobs(string prefix, [EnumeratorCancellation] CancellationToken cancel)
    {
        await using var tasks = Read(prefix + "task/").GetAsyncEnumerator(cancel);
        await using var ranges = Read(prefix + RangeRow.Prefix).GetAsyncEnumerator(cancel);
        List<IAsyncEnumerator<Row>> parts = [];
        foreach (var rows in new[] { tasks, ranges })
        {
            if (await rows.MoveNextAsync()) parts.Add(rows);
        }

        var heads = Read(prefix + "job/").Where(row => row is JobRow or HeldKeyRow);
        await foreach (var head in heads.Append<Row?>(null).WithCancellation(cancel))
        {
            var id = head is null ? null : JobOf(head)?.ToString();
            if (head is JobRow job)
            {
                Note(job, prefix);
                foreach (var claim in Of(job, job)) yield return claim;
            }

            for (var i = parts.Count - 1; i >= 0; i--)
            {
                while ((id is null ? -1 : string.CompareOrdinal(JobOf(parts[i].Current)?.ToString(), id)) is var order
                    && order <= 0)
                {
                    foreach (var claim in Of(parts[i].Current, order == 0 ? head : null)) yield return claim;
                    if (await parts[i].MoveNextAsync()) continue;
                    parts.RemoveAt(i);
                    break;
                }
            }
        }
    }

    private void Note(JobRow job, string prefix)
    {
        if (job.Index.Live || job.IsKept) LiveJobs.Add(job.Job);
        if (job.IsKept || !(job.EndedAt < SecretsSince)) _secrets.UnionWith(SecretsOf(job.Spec));
        var name = (job.Spec.Tenant, job.Spec.Name);
        if (job.Spec.IsWorkspace() && !(_workspaces.GetValueOrDefault(name).Job?.SubmittedAt > job.SubmittedAt))
        {
            _workspaces[name] = (job, prefix);
        }
    }

    /// <param name="head">The row at the key of its job; null: the job is newer than the scan.</param>
    private static IEnumerable<FileClaim> Of(Row row, Row? head) => head switch
    {
        JobRow job => Of(
            RowFiles.Of(row, job.Spec.Groups.OrEmpty().Any(group => group.Template.IsGang)),
            job.Job,
            job.Index.Live || job.IsKept || row is TaskRow { Index.Live: true },
            job.EndedAt,
            job.Deletions),
        HeldKeyRow { Deletion: not null } when row is not TaskRow { Index.Live: true } => [],
        _ => Of(RowFiles.Of(row), JobOf(row), true, null, []),
    };

    private static IEnumerable<FileClaim> Of(
        IEnumerable<RowFile> files, JobId? job, bool isLive, DateTimeOffset? end, ImmutableArray<Deletion> deletions) =>
        from one in files
        where !one.IsTakenBy(deletions)
        let standing = isLive ? ArtifactStanding.Live
            : one.Part == DeletedPart.WorkingFiles ? ArtifactStanding.WorkingFile
            : ArtifactStanding.Ended
        select ClaimOf(one.File, standing) with
        {
            Job = job?.ToString(),
            EndedAt = end,
            IsActiveWorkingFile = end is null && one.Part == DeletedPart.WorkingFiles ? true : null,
        };

    private IEnumerable<FileClaim> OfLive(JobSpec spec)
    {
        _secrets.UnionWith(SecretsOf(spec));
        return Of(RowFiles.Of(spec, default), null, true, null, []);
    }

    private static IEnumerable<string> SecretsOf(JobSpec spec) =>
        JobSecret.In(spec).Select(secret => Secret.IdOf(spec.Tenant, secret.Name));

    private static JobId? JobOf(Row row) => row switch
    {
        JobRow job => job.Job,
        HeldKeyRow key => key.Job,
        TaskRow task => task.Task.Job,
        RangeRow range => range.Job,
        SegmentRow segment => segment.Job,
        _ => null,
    };

    private IAsyncEnumerable<Row> Read(string prefix) => scan(prefix).Select(record =>
    {
        Rows++;
        return record.Value.Row;
    });
}
