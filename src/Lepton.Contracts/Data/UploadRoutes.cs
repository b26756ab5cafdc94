using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>The data endpoints by which a node moves large files to and from a bucket itself.</summary>
internal static class UploadRoutes
{
    public const string Uploads = "data/uploads";
    public const string Upload = Uploads + "/{id}";
    public const string Parts = Upload + "/parts";

    /// <summary>Takes an artifact whose hash the sender does not know yet.</summary>
    public const string Unnamed = "data/artifacts";

    /// <summary>On a request for an artifact: a signed URL will do. On the answer: the body is one.</summary>
    public const string DirectHeader = "Lepton-Direct";

    /// <summary>As the value of <see cref="DirectHeader"/>: the last URL gave other content.</summary>
    public const string Doubted = "doubted";
}

/// <param name="Attempt">The attempt, if the file is an output that its spec sends to a store.</param>
internal sealed record UploadAsk(long SizeBytes, string Name, string? Attempt);

/// <param name="Id">Null: the file goes through the silo.</param>
/// <param name="IsOutput">It goes to the task's own store, even if the region has the content.</param>
/// <param name="TakesRanges">The silo takes the file by <see cref="RangeRoutes.Upload"/>.</param>
internal sealed record UploadPlan(string? Id, bool IsOutput = false, bool TakesRanges = false);

internal sealed record PartAsk(int Number, string Md5);

internal sealed record SignedObject(string Url, long SizeBytes);

/// <param name="Tags">The ETag of each part.</param>
internal sealed record UploadEnd(ContentProof Proof, string[] Tags);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(UploadAsk))]
[JsonSerializable(typeof(UploadPlan))]
[JsonSerializable(typeof(PartAsk))]
[JsonSerializable(typeof(SignedObject))]
[JsonSerializable(typeof(UploadEnd))]
[JsonSerializable(typeof(RangeUpload))]
internal sealed partial class UploadJson : JsonSerializerContext;
