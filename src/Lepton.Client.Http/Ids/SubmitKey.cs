using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>
/// A key under which a submit is accepted once. <c>us-east/5f0c...</c> belongs to us-east whoever is asked; a bare key belongs to the region called.
/// </summary>
/// <param name="Region">Null for a bare key.</param>
public readonly record struct SubmitKey(string Text, string? Region)
{
    public const int LongestCharacters = 255;

    /// <summary>A new key of a region.</summary>
    public static string NewFor(string region) => $"{region}/{Guid.NewGuid():D}";

    /// <summary>The header's standard has its value in quotes, and many leave them out: both are the same key.</summary>
    /// <exception cref="LeptonException">Empty, too long, or with characters that a header cannot carry.</exception>
    public static SubmitKey Parse(string text)
    {
        if (text is ['"', .. var inner, '"']) text = inner.Replace("\\\"", "\"", StringComparison.Ordinal).Replace(@"\\", @"\", StringComparison.Ordinal);
        if (text.Length is 0 or > LongestCharacters)
        {
            throw Bad($"Idempotency-Key has {text.Length} characters; allowed are 1 to {LongestCharacters}.");
        }

        if (text.Any(c => c is < '!' or > '~'))
        {
            throw Bad($"Idempotency-Key '{text}' contains a space or a character outside ASCII.");
        }

        var slash = text.IndexOf('/', StringComparison.Ordinal);
        if (slash < 0) return new(text, null);
        return slash > 0 && slash < text.Length - 1
            ? new(text, text[..slash])
            : throw Bad($"Idempotency-Key '{text}' has nothing before or after its '/'.");
    }

    private static LeptonException Bad(string detail) =>
        LeptonException.Of(ProblemCodes.BadParameter, detail, "Write it as <region>/<uuid>, or leave the header out.");
}
