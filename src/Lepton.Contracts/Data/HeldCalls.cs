using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>What an agent asks its region about the working files that it holds. Each part is optional.</summary>
/// <param name="Node">The name of its node.</param>
internal sealed record HeldAsk(string Node)
{
    public const string Route = "data/held";

    /// <summary>A file on a node, for other regions. The query names its attempt.</summary>
    public const string FileRoute = Route + "/{node}/{sha256}";

    /// <summary>The same file in the node's tunnel, by its hash below this path.</summary>
    public const string TunnelPath = "/held";

    /// <summary>Does the store have space for these files?</summary>
    public HeldUpload? Upload { get; init; }

    /// <summary>The task of this attempt is to record <see cref="Files"/>.</summary>
    public AttemptId? Attempt { get; init; }

    public ArtifactRef[]? Files { get; init; }

    /// <summary>Or it is to record these and <see cref="Checkpoint"/>, if it has not taken the attempt's end.</summary>
    public ArtifactRef[]? Outputs { get; init; }

    public string? Checkpoint { get; init; }

    /// <summary>Which of these jobs were deleted?</summary>
    public JobId[]? Jobs { get; init; }
}

/// <param name="LargeBytes">The part in files that go straight to a bucket, where the region has one.</param>
/// <param name="IsWithEnd">They are the few files that go with the end of an attempt.</param>
internal sealed record HeldUpload(long Bytes, long LargeBytes, bool IsWithEnd);

/// <summary>The region's answer to a <see cref="HeldAsk"/>.</summary>
internal sealed record HeldAnswer
{
    /// <summary>Why the store has no space, or the task has not recorded the files; null: all is well.</summary>
    public string? Refusal { get; init; }

    public DeletedJob[]? Deleted { get; init; }
}

/// <param name="Words">Who has deleted it, and when.</param>
internal sealed record DeletedJob(JobId Job, string Words);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    IgnoreReadOnlyProperties = true,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(HeldAsk))]
[JsonSerializable(typeof(HeldAnswer))]
internal sealed partial class HeldJson : JsonSerializerContext;
