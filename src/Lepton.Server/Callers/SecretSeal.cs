using System.Security.Cryptography;
using System.Text;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// Encrypts a secret once, and the key to it for each region (ECDH on P-256, AES-256-GCM). A value is bound to team and
/// name: put under another one it does not open.
/// </summary>
public static class SecretSeal
{
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>What a region is known by as a reader.</summary>
    public static SecretReader ReaderOf(RegionId region, ECDiffieHellman key, DateTimeOffset now)
    {
        var open = key.ExportSubjectPublicKeyInfo();
        return new SecretReader(region, Convert.ToHexStringLower(SHA256.HashData(open))[..32], open, now);
    }

    public static SealedValue Seal(string value, TenantId team, string name, IEnumerable<SecretReader> readers)
    {
        var key = RandomNumberGenerator.GetBytes(KeyBytes);
        var cipher = Encrypt(key, Encoding.UTF8.GetBytes(value), Secret.IdOf(team, name));
        return new SealedValue(cipher, [.. readers.Select(reader => KeyFor(reader, key))]);
    }

    /// <summary>Null: this region has no key to it.</summary>
    /// <exception cref="CryptographicException">It was changed since, or belongs to another name.</exception>
    public static string? Open(Secret secret, string reader, ECDiffieHellman own) =>
        KeyOf(secret, reader, own) is { } key ? Encoding.UTF8.GetString(Decrypt(key, secret.Value!.Cipher.Span, secret.Id)) : null;

    /// <summary>The same secret, for further regions too. The secret itself where there is nothing to add.</summary>
    public static Secret WithKeysFor(Secret secret, IEnumerable<SecretReader> readers, string reader, ECDiffieHellman own)
    {
        if (secret.Value is not { } value) return secret;
        var without = readers.Where(r => !value.HasKeyFor(r.Id)).ToList();
        if (without.Count == 0 || KeyOf(secret, reader, own) is not { } key) return secret;
        return secret with { Value = value with { Keys = [.. value.Keys, .. without.Select(r => KeyFor(r, key))] } };
    }

    /// <summary>Encrypts a text that only this region reads. The result is base64.</summary>
    internal static string SealOwn(string text, string purpose, ECDiffieHellman own) =>
        Convert.ToBase64String(Encrypt(OwnKey(purpose, own), Encoding.UTF8.GetBytes(text), purpose));

    /// <exception cref="CryptographicException">The text was encrypted with another key.</exception>
    internal static string OpenOwn(string cipher, string purpose, ECDiffieHellman own) =>
        Encoding.UTF8.GetString(Decrypt(OwnKey(purpose, own), Convert.FromBase64String(cipher), purpose));

    private static byte[] OwnKey(string purpose, ECDiffieHellman own) => HKDF.DeriveKey(
        HashAlgorithmName.SHA256, own.ExportParameters(true).D!, KeyBytes, info: Encoding.UTF8.GetBytes(purpose));

    private static byte[]? KeyOf(Secret secret, string reader, ECDiffieHellman own)
    {
        if (secret.Value?.Keys.FirstOrDefault(k => k.Reader == reader) is not { } wrapped) return null;
        using var theirs = ECDiffieHellman.Create();
        theirs.ImportSubjectPublicKeyInfo(wrapped.Bytes.Span, out var length);
        return Decrypt(own.DeriveKeyFromHash(theirs.PublicKey, HashAlgorithmName.SHA256), wrapped.Bytes.Span[length..], reader);
    }

    /// <summary>Under a key pair that is used once.</summary>
    private static SealedKey KeyFor(SecretReader reader, byte[] key)
    {
        using var once = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var theirs = ECDiffieHellman.Create();
        theirs.ImportSubjectPublicKeyInfo(reader.PublicKey.Span, out _);
        var shared = once.DeriveKeyFromHash(theirs.PublicKey, HashAlgorithmName.SHA256);
        return new SealedKey(reader.Id, (byte[])[.. once.ExportSubjectPublicKeyInfo(), .. Encrypt(shared, key, reader.Id)]);
    }

    private static byte[] Encrypt(byte[] key, ReadOnlySpan<byte> text, string about)
    {
        var sealedText = new byte[NonceBytes + TagBytes + text.Length];
        var nonce = sealedText.AsSpan(0, NonceBytes);
        var tag = sealedText.AsSpan(NonceBytes, TagBytes);
        RandomNumberGenerator.Fill(nonce);
        using var aes = new AesGcm(key, TagBytes);
        aes.Encrypt(nonce, text, sealedText.AsSpan(NonceBytes + TagBytes), tag, Encoding.UTF8.GetBytes(about));
        return sealedText;
    }

    private static byte[] Decrypt(byte[] key, ReadOnlySpan<byte> sealedText, string about)
    {
        var text = new byte[sealedText.Length - NonceBytes - TagBytes];
        using var aes = new AesGcm(key, TagBytes);
        aes.Decrypt(
            sealedText[..NonceBytes], sealedText[(NonceBytes + TagBytes)..], sealedText.Slice(NonceBytes, TagBytes), text, Encoding.UTF8.GetBytes(about));
        return text;
    }
}
