using System.Text.Json.Serialization;

namespace Lepton.Identity;

/// <summary>Where machines and their region talk about certificates.</summary>
public static class JoinRoutes
{
    /// <summary>GET: the authority's certificate as PEM. Everybody may read it.</summary>
    public const string Authority = "machines/authority";

    /// <summary>POST <see cref="JoinRequest"/>, without a certificate.</summary>
    public const string Join = "machines/join";

    /// <summary>GET <c>TICKET/FILE</c> below it, without a certificate: the installer and its archives.</summary>
    internal const string Release = "machines/release";

    /// <summary>POST to <c>TICKET/failure</c> below <see cref="Release"/>: why the machine could not install.</summary>
    internal const string Failure = "failure";

    internal static string ReleaseFolder(Uri region, string ticket) =>
        $"https://{region.Authority}/{Release}/{ticket}/";

    /// <summary>GET: <see cref="SignedRemovals"/> behind the number <c>after</c>, or 204.</summary>
    public const string Removed = "machines/removed";

    /// <summary>POST <see cref="RenewRequest"/>, with the old certificate, which may have ended.</summary>
    public const string Renew = "machines/renew";
}

/// <param name="Name">Of the node, region or witness that joins.</param>
/// <param name="Request">PKCS #10.</param>
public sealed record JoinRequest(
    [property: JsonRequired] string Secret,
    MachineRole Role,
    [property: JsonRequired] string Name,
    [property: JsonRequired] byte[] Request)
{
    /// <summary>How a region or witness stands in the fleet; null: a node.</summary>
    public FleetEntry? Entry { get; init; }
}

/// <param name="Request">PKCS #10, for a new key.</param>
public sealed record RenewRequest([property: JsonRequired] byte[] Request);

/// <param name="Certificate">PEM.</param>
/// <param name="Roots">PEM of every authority that the machine trusts from now on.</param>
public sealed record SignedAnswer(string Certificate, IReadOnlyList<string> Roots)
{
    /// <summary>Who belongs to the fleet; null: a version that did not say so.</summary>
    public SignedFleet? Fleet { get; init; }

    /// <summary>People sign in to the region.</summary>
    public bool HasSignIn { get; init; }

    /// <summary>The fleet's settings, for a region that joins.</summary>
    [JsonInclude]
    internal string? Settings { get; init; }
}

/// <summary>What went wrong, in the form of RFC 9457.</summary>
public sealed record JoinProblem(string? Title, string? Detail, string? Hint);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(JoinRequest))]
[JsonSerializable(typeof(RenewRequest))]
[JsonSerializable(typeof(SignedAnswer))]
[JsonSerializable(typeof(JoinProblem))]
public sealed partial class JoinJson : JsonSerializerContext;
