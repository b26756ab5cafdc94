using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Server;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Lepton.Regions.SignIn;

/// <summary>
/// Programs and people who show a signed token of the issuer itself: an ID token, or an access token that is made out
/// for Lepton. It counts as long as it says, and nothing of it is stored.
/// </summary>
internal sealed class IssuerTokens(IssuerKeys keys, RegionIssuer issuer)
{
    private const string Id = "issuer-token";

    /// <summary>Clocks of issuer and region may differ by so much.</summary>
    private static readonly TimeSpan s_skew = TimeSpan.FromSeconds(60);

    /// <summary>Signatures of the issuer's own key. Not HS256: its key is the client's secret, which others have too.</summary>
    private static readonly string[] s_signatures =
    [
        SecurityAlgorithms.RsaSha256, SecurityAlgorithms.RsaSha384, SecurityAlgorithms.RsaSha512,
        SecurityAlgorithms.RsaSsaPssSha256, SecurityAlgorithms.RsaSsaPssSha384, SecurityAlgorithms.RsaSsaPssSha512,
        SecurityAlgorithms.EcdsaSha256, SecurityAlgorithms.EcdsaSha384, SecurityAlgorithms.EcdsaSha512,
    ];

    /// <summary>What a token says of itself that is meant for callers. Others are signed by the same key: to end sessions, for example.</summary>
    private static readonly string[] s_types = ["JWT", "at+jwt", "application/at+jwt"];

    private readonly JsonWebTokenHandler _reader = new() { MapInboundClaims = false };

    private string Host => new Uri(issuer.Url).Host;

    private IReadOnlyList<string> Audiences => [issuer.ClientId, .. issuer.Audiences];

    /// <summary>Three parts, parted by dots; whether it is any good is another matter.</summary>
    public static bool IsOne(string token) => !token.StartsWith(ApiToken.Prefix, StringComparison.Ordinal) && token.AsSpan().Count('.') is 2 or 4;

    /// <exception cref="LeptonException">It is of somebody else, for somebody else or over, or grants nothing here.</exception>
    public async Task<SignedIn> Find(string token)
    {
        var judged = await Judge(token);
        if (!judged.IsValid) throw Refusal(token, judged.Exception);
        var read = (JsonWebToken)judged.SecurityToken;
        if (read.Typ is { Length: > 0 } type && !s_types.Contains(type, StringComparer.OrdinalIgnoreCase))
        {
            throw NotSignedIn($"is of the type '{type}', and not for callers", "an ID token or an access token");
        }

        var (name, groups, grants) = IssuerPerson.Of(issuer, judged.ClaimsIdentity);
        if (grants.IsEmpty)
        {
            throw LeptonException.Of(
                ProblemCodes.NotAllowed, IssuerPerson.WithoutRights(issuer, name, groups),
                "Ask an admin. The issuer may put no groups into this token.");
        }

        // As with `lepton login`: what a program has in its hands is never an admin's.
        var (team, role) = grants[0];
        return new SignedIn(
            new ApiKey
            {
                Id = Id,
                Name = name,
                Hash = "",
                Kind = ApiKeyKind.Session,
                Role = role < AccessRole.Operator ? role : AccessRole.Operator,
                Team = team,
                CreatedAt = read.IssuedAt,
                CreatedBy = Host,
                ExpiresAt = read.ValidTo,
            },
            token);
    }

    private async Task<TokenValidationResult> Judge(string token)
    {
        try
        {
            var judged = await Judge(token, await keys.Known());

            // The issuer may have begun to sign with a new key.
            var isOfNewKey = judged.Exception is SecurityTokenSignatureKeyNotFoundException;
            return isOfNewKey ? await Judge(token, await keys.Fresh()) : judged;
        }
        catch (IOException away)
        {
            throw Refusal(token, away);
        }
    }

    private Task<TokenValidationResult> Judge(string token, BaseConfiguration known) => _reader.ValidateTokenAsync(
        token,
        new TokenValidationParameters
        {
            ValidIssuer = known.Issuer,
            IssuerSigningKeys = known.SigningKeys,
            ValidAudiences = Audiences,
            ValidAlgorithms = s_signatures,
            ClockSkew = s_skew,
        });

    private LeptonException Refusal(string token, Exception why) => why switch
    {
        SecurityTokenExpiredException over => LeptonException.Of(
            ProblemCodes.SignInEnded, $"The token of {Host} expired at {over.Expires:u}.", "Ask for a new one there."),
        SecurityTokenNotYetValidException early => NotSignedIn($"counts only from {early.NotBefore:u} on", "the clocks"),
        SecurityTokenInvalidAudienceException => NotSignedIn(
            $"is made out for '{string.Join(", ", _reader.ReadJsonWebToken(token).Audiences)}'", $"one with the audience {string.Join(" or ", Audiences)}"),
        SecurityTokenInvalidIssuerException { InvalidIssuer: { } other }
            when other.StartsWith("https://sts.windows.net/", StringComparison.Ordinal) => NotSignedIn(
                $"is a version 1 token of Entra ID, of {other}",
                "version 2: set requestedAccessTokenVersion to 2 in the manifest of the app"),
        SecurityTokenInvalidIssuerException other => NotSignedIn($"is one of {other.InvalidIssuer}", $"one of {issuer.Url}"),
        SecurityTokenNoExpirationException => NotSignedIn("never expires", "one that does"),
        SecurityTokenDecryptionFailedException or SecurityTokenEncryptionKeyNotFoundException => NotSignedIn(
            "is encrypted, so it cannot be checked", "an ID token"),
        SecurityTokenException => NotSignedIn($"is not signed by {Host}", $"one of {issuer.Url}"),
        ArgumentException => NotSignedIn("cannot be read", "the whole of it"),
        _ => LeptonException.Of(
            ProblemCodes.StoreUnavailable,
            $"{Host} does not serve its keys now, so no token of it can be checked: "
            + $"{why.GetBaseException().Message.TrimEnd('.')}.",
            "Ask again in a moment, or use an API key.",
            retryAfter: TimeSpan.FromSeconds(2)),
    };

    private static LeptonException NotSignedIn(string what, string instead) => LeptonException.Of(
        ProblemCodes.NotSignedIn, $"The token that was shown {what}.", $"Use {instead}.");
}
