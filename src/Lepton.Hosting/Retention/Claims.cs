using System.Text.Json.Serialization;

namespace Lepton.Hosting;

/// <summary>Who still names an artifact; in the order in which they go when there is too much.</summary>
/// <remarks>Regions exchange the numbers.</remarks>
internal enum ArtifactStanding : byte
{
    Unnamed,

    /// <summary>Ended jobs name it in another region.</summary>
    Copy,

    /// <summary>Ended jobs name it, and only as a working file.</summary>
    WorkingFile,

    /// <summary>Only jobs that are over name it.</summary>
    Ended,

    /// <summary>Live work names it, or a kept job.</summary>
    Live,
}

/// <remarks>Regions exchange the numbers.</remarks>
internal enum ClaimKind
{
    File,

    /// <summary>A file that lists further files: the index of a checkpoint, or a list of outputs.</summary>
    Index,

    Secret,

    /// <summary>It follows all claims of a region.</summary>
    End,
}

/// <summary>One thing that a row names.</summary>
/// <param name="Name">The hash of a file, or the id of a job secret.</param>
internal sealed record FileClaim(ClaimKind Kind, string Name, ArtifactStanding Standing)
{
    /// <summary>Where the row says that it lies; null: it does not say.</summary>
    public string? Region { get; init; }

    public string? Job { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>A job that has not ended names it as a working file.</summary>
    public bool? IsActiveWorkingFile { get; init; }

    /// <summary>At the end, how many rows were read.</summary>
    public long Rows { get; init; }
}

/// <summary>A job's owner tells a region that these files, and those of these jobs, were deleted.</summary>
/// <param name="At">When the first of them was deleted.</param>
internal sealed record DeletedFiles(FileClaim[] Files, string[] Jobs, DateTimeOffset At)
{
    public const string Route = "data/deleted";

    /// <summary>Tasks of those jobs whose logs stay, because a retry has taken them over.</summary>
    public string[]? KeptLogs { get; init; }
}

/// <summary>All claims of a region in one answer, as regions up to 0.6.0 ask for them.</summary>
/// <param name="Jobs">The ids of its active jobs.</param>
/// <param name="Live">The hashes that active jobs name.</param>
/// <param name="Ended">The hashes that only ended jobs name.</param>
/// <param name="Indexes">Those of the hashes that list further files: checkpoints and lists of outputs.</param>
internal sealed record Claims(string[] Jobs, string[] Live, string[] Ended, string[] Indexes)
{
    public const string Route = "data/claims";

    public static async Task<Claims> Of(RowClaims rows, CancellationToken cancel)
    {
        var all = await rows.OfOwnJobs(cancel).Where(claim => claim.Kind != ClaimKind.Secret).ToListAsync(cancel);
        return new(
            [.. rows.LiveJobs.Select(job => job.ToString())],
            Names(claim => claim.Standing == ArtifactStanding.Live),
            Names(claim => claim.Standing != ArtifactStanding.Live),
            Names(claim => claim.Kind == ClaimKind.Index));

        string[] Names(Func<FileClaim, bool> which) => [.. all.Where(which).Select(claim => claim.Name).Distinct()];
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectRequiredConstructorParameters = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Claims))]
[JsonSerializable(typeof(IAsyncEnumerable<FileClaim>), TypeInfoPropertyName = "FileClaims")]
[JsonSerializable(typeof(DeletedFiles))]
internal sealed partial class ClaimsJson : JsonSerializerContext;
