using System.Text.Json.Serialization;

namespace Lepton.Identity;

/// <summary>Why a region has a copy of the organisation's authority.</summary>
/// <param name="Owner">The region that made the authority, or into which it was imported.</param>
/// <param name="Home">The copy changes the fleet while its region holds the buddy jobs of this one.</param>
internal sealed record Loan(string Owner, string Home);

/// <summary>Who holds the buddy jobs of a region, and whom its file names as buddies.</summary>
internal sealed record JobHolder(string Home, string Holder, IReadOnlyList<string> Buddies);

/// <summary>A region asks another one what it lends to it.</summary>
/// <param name="Reader">The public key to seal the authority for.</param>
/// <param name="Has">The loans that the region has already.</param>
internal sealed record LoanRequest(byte[] Reader, IReadOnlyList<Loan> Has)
{
    /// <summary>POST, with the certificate of a region. The answer is a <see cref="LoanOffer"/>.</summary>
    public const string Route = "machines/loan";
}

/// <param name="Loans">One whose owner is the region that has asked gives the authority back to it.</param>
/// <param name="IsComplete">The owner itself answers and holds its jobs, so its other loans have ended.</param>
/// <param name="Key">Null: no loan is new.</param>
internal sealed record LoanOffer(IReadOnlyList<Loan> Loans, bool IsComplete, SealedAuthority? Key);

/// <summary>A copy as it lies in its file. Certificate and key are PEM.</summary>
internal sealed record LentText(IReadOnlyList<Loan> Loans, string Certificate, string Key);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LoanRequest))]
[JsonSerializable(typeof(LoanOffer))]
[JsonSerializable(typeof(LentText))]
internal sealed partial class LoanJson : JsonSerializerContext;
