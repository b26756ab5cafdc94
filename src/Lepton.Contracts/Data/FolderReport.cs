using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>What the agent of a gang member tells the other members about its checkpoint folder.</summary>
/// <param name="FirstNode">The name of the first member's node.</param>
/// <param name="Uploaded">The hash of a file that was uploaded for the first member, which may then name it.</param>
internal sealed record FolderReport(string FirstNode, FolderChanges? Changes = null, string? Uploaded = null)
{
    public const string Route = "data/gangs/{job}/{index:int}/{attempt:int}";

    public static string PathOf(AttemptId attempt) => $"data/gangs/{DataRoutes.PathOf(attempt)}";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(FolderReport))]
internal sealed partial class FolderJson : JsonSerializerContext;
