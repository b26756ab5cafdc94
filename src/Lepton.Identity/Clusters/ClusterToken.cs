using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Lepton.Identity;

/// <summary>
/// A secret that a region and a bridge are both given before either has started. It stands for an invitation: the
/// region proves its authority with it, and only then does the bridge send it.
/// </summary>
internal static class ClusterToken
{
    /// <summary>The header of the answer to <see cref="JoinRoutes.Authority"/>: <c>REGION.PROOF</c>.</summary>
    public const string Header = "Lepton-Proof";

    /// <summary>Everybody may ask for the proof, so a short token could be guessed from it.</summary>
    private const int Shortest = 32;

    /// <exception cref="InvalidDataException">The file cannot be read, or holds too little.</exception>
    public static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file).Trim() is { Length: >= Shortest } token
                ? token
                : throw new InvalidDataException(
                $"The token in '{file}' has fewer than {Shortest} characters. Make one: openssl rand -hex 24.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new InvalidDataException($"The token in '{file}' cannot be read: {failure.Message}", failure);
        }
    }

    public static string Proof(string token, string region, string fingerprint) =>
        $"{region}." + Base64Url.EncodeToString(
        HMACSHA256.HashData(Encoding.UTF8.GetBytes(token), Encoding.UTF8.GetBytes($"{region}.{fingerprint}")));

    public static bool AreEqual(string one, string other) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(one), Encoding.UTF8.GetBytes(other));
}
