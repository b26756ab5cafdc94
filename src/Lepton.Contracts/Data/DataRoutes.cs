using System.Globalization;
using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>
/// Paths of a region's data endpoints, relative to its HTTP address. An attempt <c>us-east.01J/17#2</c> is written <c>us-east.01J/17/2</c>.
/// </summary>
public static class DataRoutes
{
    public const string Artifact = "data/artifacts/{sha256}";

    /// <summary>Takes the hashes of artifacts, and gives those that are in the region and that the team has.</summary>
    public const string TeamArtifacts = "data/teams/{team}/artifacts";

    public const string Log = "data/logs/{job}/{index:int}/{attempt:int}";

    public const string LogExtent = Log + "/extent";

    public const string LogComplete = Log + "/complete";

    /// <summary>What an attempt has reported, kept and read like its log.</summary>
    public const string Series = "data/series/{job}/{index:int}/{attempt:int}";

    public const string SeriesExtent = Series + "/extent";

    public const string SeriesComplete = Series + "/complete";

    /// <summary>Values of the secrets of an attempt that runs in the region, by variable.</summary>
    public const string Secrets = "data/secrets/{job}/{index:int}/{attempt:int}";

    /// <summary>First byte of a chunk; beside it <see cref="FirstHeader"/>, <see cref="LengthHeader"/>, <see cref="CompleteHeader"/>: the extent.</summary>
    public const string OffsetHeader = "Lepton-Log-Offset";

    public const string FirstHeader = "Lepton-Log-First";

    public const string LengthHeader = "Lepton-Log-Length";

    public const string CompleteHeader = "Lepton-Log-Complete";

    /// <summary>Of an artifact that comes or goes: the regions in which it may be, with commas between; absent: anywhere.</summary>
    public const string WithinHeader = "Lepton-Within";

    /// <summary>
    /// Where callers sign in: the team for whose job a machine asks for an artifact or brings it. Of one that goes to
    /// another region: the teams that have it, with commas between; absent: every team.
    /// </summary>
    public const string TeamHeader = "Lepton-Team";

    /// <summary>Marks the index of a checkpoint: it and its files go early once no row names it.</summary>
    public const string CheckpointHeader = "Lepton-Checkpoint";

    /// <summary>On a refusal: what another region has sent as the artifact has another hash.</summary>
    public const string DamagedHeader = "Lepton-Damaged";

    /// <summary>The region that asks for a copy of its own; absent: the region's own agents and people.</summary>
    public const string RegionHeader = "Lepton-Region";

    /// <summary>Bytes of a log in one request at most: a larger append is refused, a larger read is cut.</summary>
    public const int MaxLogChunk = 1 << 20;

    public static string ArtifactPath(string sha256) => $"data/artifacts/{Uri.EscapeDataString(sha256)}";

    public static string TeamArtifactsPath(TenantId team) => $"data/teams/{Uri.EscapeDataString(team.Value)}/artifacts";

    public static string LogPath(AttemptId attempt) => $"data/logs/{PathOf(attempt)}";

    public static string SeriesPath(AttemptId attempt) => $"data/series/{PathOf(attempt)}";

    public static string SecretsPath(AttemptId attempt) => $"data/secrets/{PathOf(attempt)}";

    internal static string PathOf(AttemptId attempt) => string.Create(
        CultureInfo.InvariantCulture, $"{Uri.EscapeDataString(attempt.Task.Job.ToString())}/{attempt.Task.Index}/{attempt.Number}");
}

/// <summary>Answer to an append: the length now. Shorter than what was sent = go on from there.</summary>
public sealed record LogLength(long Length);

/// <summary>Answer to a stored artifact.</summary>
public sealed record StoredArtifact(string Sha256, long SizeBytes);

/// <summary>What went wrong, in the form of RFC 9457.</summary>
public sealed record DataProblem(string? Title, int? Status, string? Detail);

/// <summary>JSON of the data endpoints, without reflection.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LogExtent))]
[JsonSerializable(typeof(LogLength))]
[JsonSerializable(typeof(StoredArtifact))]
[JsonSerializable(typeof(DataProblem))]
[JsonSerializable(typeof(ListedOutput[]))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(SortedDictionary<string, string>))]
public sealed partial class DataJson : JsonSerializerContext;
