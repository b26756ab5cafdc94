using System.Text.Json.Serialization;

namespace Lepton.Identity;

/// <summary>All that a bridge may ask of its region, beside a new certificate.</summary>
internal static class ClusterRoutes
{
    public const string All = "machines/cluster";

    /// <summary>POST <see cref="AdmitRequest"/>; answers <see cref="Admission"/>.</summary>
    public const string Admit = All + "/admit";

    /// <summary>POST the nodes that have changed, as a message.</summary>
    public const string Report = All + "/report";
}

/// <param name="Node">Lepton's name for it.</param>
/// <param name="Key">Fingerprint of the key that its agent has; null: it has none.</param>
internal sealed record AdmitRequest([property: JsonRequired] string Node, string? Key);

/// <param name="Invitation">For that node alone; null: the key that it has still counts.</param>
internal sealed record Admission(string? Invitation);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(AdmitRequest))]
[JsonSerializable(typeof(Admission))]
internal sealed partial class ClusterJson : JsonSerializerContext;
