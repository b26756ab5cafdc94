using System.Security.Cryptography;
using System.Text;

namespace Lepton.Server;

/// <summary>
/// What a caller shows: <c>lep_ID_SECRET</c>. The id is found in lists of keys; of the whole only a hash is kept.
/// </summary>
public static class ApiToken
{
    public const string Prefix = "lep_";

    private const string Letters = "0123456789abcdefghjkmnpqrstvwxyz";
    private const int IdLength = 10;

    /// <summary>260 bits: a plain hash of it cannot be guessed back.</summary>
    private const int SecretLength = 52;

    private const int Longest = 200;

    public static string NewId() => RandomNumberGenerator.GetString(Letters, IdLength);

    /// <param name="id">Without an underscore.</param>
    public static string New(string id) => $"{Prefix}{id}_{RandomNumberGenerator.GetString(Letters, SecretLength)}";

    public static string HashOf(string token) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    /// <summary>Compares in a time that tells nothing of where they differ.</summary>
    public static bool IsOf(string token, string hash) =>
        CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(HashOf(token)), Encoding.ASCII.GetBytes(hash));

    /// <summary>The id in a token; null: it is none.</summary>
    public static string? IdOf(string token)
    {
        if (token.Length > Longest || !token.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        var end = token.IndexOf('_', Prefix.Length);
        return end > Prefix.Length && end < token.Length - 1 ? token[Prefix.Length..end] : null;
    }
}
