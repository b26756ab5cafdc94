using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>How far a sweep of artifacts goes.</summary>
internal enum SweepDepth
{
    /// <summary>Only the files of deletions.</summary>
    Deleted,

    /// <summary>Also what can be made again and is old, and what is beyond an operator's limit.</summary>
    Due,

    /// <summary>All that can be made again.</summary>
    Remakeable,
}

/// <summary>What a sweep of artifacts has done.</summary>
/// <param name="Read">The most rows or files that one region has read for it.</param>
internal sealed record ArtifactsSwept(int Removed, long Bytes, long Read)
{
    public IReadOnlyList<RegionId> Silent { get; init; } = [];

    /// <summary>What must be deleted for the artifacts to fit their limit, in this order.</summary>
    public IReadOnlyList<(JobId Job, DeletedPart Part)> Excess { get; init; } = [];

    /// <summary>The size of what live work names, if that alone is beyond the limit.</summary>
    public long? HeldBytes { get; init; }
}

/// <summary>Removes the artifacts that no job of any region names, and copies that their own region has.</summary>
/// <remarks>It holds nine bytes for each artifact, and reads the rows only if something may go.</remarks>
internal sealed class ArtifactSweep(
    RegionArtifacts artifacts, IRegionStore store, RetentionOptions options, Deleter deleter, PeerClaims? peers)
{
    private readonly Dictionary<int, RegionId> _origins = [];
    private HashPrefixes _files = HashPrefixes.None;
    private ArtifactStanding[] _standings = [];
    private SizeRule? _sizeRule;

    public async Task<ArtifactsSwept> Run(DateTimeOffset now, SweepDepth depth, CancellationToken cancel)
    {
        var old = RetentionOptions.Before(now, options.Artifacts);
        var fresh = options.FreshArtifacts < options.Artifacts ? now - options.FreshArtifacts : old;
        var (total, oldest, count) = (0L, now, 0L);
        _files = await HashPrefixes.Of(artifacts.All(cancel).Where(Counts).Select(blob => blob.Sha256), cancel);
        var checkpoints = depth == SweepDepth.Deleted
            ? AsyncEnumerable.Empty<string>()
            : artifacts.Checkpoints(cancel)
                .Where(async (index, stop) => (await artifacts.Find(index, stop))?.UsedAt < fresh);
        var isOver = depth == SweepDepth.Due && total > options.MaxArtifactBytes;
        var isWorthIt = oldest <= DeletedFileRelease.LastUse || isOver
            || oldest < (depth == SweepDepth.Remakeable ? fresh : old) || await checkpoints.AnyAsync(cancel);
        if (!isWorthIt || _files.Count == 0) return new(0, 0, count);

        // The uploads come first: one that ends meanwhile is in a row by the time that the rows are read.
        var uploads = await RunningUploads.Read(store, options.FreshArtifacts, cancel);
        (_standings, _sizeRule) = (new ArtifactStanding[_files.Count], isOver ? new SizeRule() : null);
        var answers = peers is null ? PeerAnswers.None : await peers.Ask(_files, claim => Mark(claim, cancel), cancel);
        var swept = new ArtifactsSwept(0, 0, Math.Max(count, answers.Rows)) { Silent = answers.Silent };
        if (answers.Silent.Count > 0 && depth == SweepDepth.Deleted) return swept;
        var rows = new RowClaims(store, cancel);
        await foreach (var claim in rows.All(cancel)) await Mark(claim, cancel);
        var replaced = await HashPrefixes.Of(
            checkpoints.Where(index => StandingOf(index) == ArtifactStanding.Unnamed)
                .SelectMany(index => ListedFiles.In(index, artifacts.Look, cancel).Prepend(index)),
            cancel);

        // A silent region may name anything, except a recent checkpoint that none of its tasks can have written.
        var unknownUntil = answers.Silent.Select(region => rows.GuestsUntil.GetValueOrDefault(region))
            .Append(RetentionOptions.Before(now, options.Bookkeeping)).Max();
        var (named, held) = (0L, 0L);
        await foreach (var blob in artifacts.All(cancel))
        {
            if (_files.IndexOf(blob.Sha256) is not (>= 0 and var place)) continue;
            var standing = _standings[place];
            if (standing > ArtifactStanding.Copy) named += blob.KeptBytes;
            if (standing == ArtifactStanding.Live) held += blob.KeptBytes;
            if (standing > ArtifactStanding.Copy || await WhyGone(blob, place) is not { } reason) continue;
            if (!await deleter.Artifact(blob, standing, reason, cancel)) continue;
            total -= blob.KeptBytes;
            swept = swept with { Removed = swept.Removed + 1, Bytes = swept.Bytes + blob.KeptBytes };
        }

        return swept with
        {
            Read = Math.Max(swept.Read, rows.Rows),
            HeldBytes = held > options.MaxArtifactBytes ? held : null,
            Excess = _sizeRule is null || answers.Silent.Count > 0
                ? []
                : await _sizeRule.Choose(named - options.MaxArtifactBytes, fresh, Find),
        };

        bool Counts(BlobInfo blob)
        {
            (total, oldest, count) = (total + blob.KeptBytes, blob.UsedAt < oldest ? blob.UsedAt : oldest, count + 1);
            return depth != SweepDepth.Deleted || blob.UsedAt <= DeletedFileRelease.LastUse;
        }

        async ValueTask<DeletionReason?> WhyGone(BlobInfo blob, int place)
        {
            if (blob.UsedAt >= fresh || uploads.MayBeOfEnding(blob)) return null;
            var isCopy = _standings[place] == ArtifactStanding.Copy;
            if (!isCopy && replaced.IndexOf(blob.Sha256) >= 0)
            {
                return answers.Silent.Count == 0 || blob.UsedAt > unknownUntil ? DeletionReason.Replaced : null;
            }

            var isNeeded = !blob.IsBorrowed && (depth == SweepDepth.Remakeable || total > options.MaxArtifactBytes);
            if (answers.Silent.Count > 0 || (blob.UsedAt >= old && !isNeeded)) return null;
            if (!isCopy) return uploads.MayBeOfAny(blob) ? null : DeletionReason.Unnamed;
            return peers is not null && await peers.Has(_origins[place], blob.Sha256, cancel)
                ? DeletionReason.Copy
                : null;
        }

        ValueTask<BlobInfo?> Find(FileClaim claim) =>
            StandingOf(claim.Name) == claim.Standing ? artifacts.Find(claim.Name, cancel) : default;
    }

    private ArtifactStanding? StandingOf(string sha256) =>
        _files.IndexOf(sha256) is >= 0 and var place ? _standings[place] : null;

    private async ValueTask Mark(FileClaim claim, CancellationToken cancel)
    {
        if (claim.Kind == ClaimKind.Secret) return;
        MarkOne(claim);
        if (claim.Kind != ClaimKind.Index) return;
        await foreach (var file in ListedFiles.In(claim.Name, artifacts.Look, cancel))
        {
            MarkOne(claim with { Kind = ClaimKind.File, Name = file });
        }
    }

    /// <remarks>A buddy's copy is its purpose, and an index is needed to know the files that it lists.</remarks>
    private void MarkOne(FileClaim claim)
    {
        if (_files.IndexOf(claim.Name) is not (>= 0 and var place)) return;
        var isElsewhere = claim.Region is not null && claim.Region != artifacts.Region.Value;
        var isCopy = isElsewhere && claim is { Kind: ClaimKind.File, Standing: < ArtifactStanding.Live }
            && BuddyJobs.HomeIn(claim.Job) is null;
        var standing = isCopy ? ArtifactStanding.Copy : claim.Standing;
        if (!isElsewhere) _sizeRule?.Add(claim);
        if (standing <= _standings[place]) return;
        _standings[place] = standing;
        if (isCopy) _origins[place] = new RegionId(claim.Region!);
        else _origins.Remove(place);
    }
}
