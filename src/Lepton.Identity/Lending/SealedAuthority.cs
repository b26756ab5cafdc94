using System.Security.Cryptography;
using System.Text;

namespace Lepton.Identity;

/// <summary>A key that only one reader can open: ECDH on P-256 with an ephemeral key, and AES-GCM.</summary>
/// <param name="Sender">The ephemeral public key.</param>
internal sealed record SealedAuthority(byte[] Sender, byte[] Cipher, byte[] Tag)
{
    private const int TagBytes = 16;

    private static readonly byte[] s_purpose = "lepton: the authority"u8.ToArray();

    /// <summary>Each AES key is used once, so the nonce may be constant.</summary>
    private static readonly byte[] s_nonce = new byte[12];

    public static ECDiffieHellman NewReader() => ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);

    /// <exception cref="InvalidDataException">The reader is no public key on P-256.</exception>
    public static SealedAuthority For(byte[] reader, string key)
    {
        using var once = NewReader();
        var plain = Encoding.UTF8.GetBytes(key);
        var (cipher, tag) = (new byte[plain.Length], new byte[TagBytes]);
        using var aes = Between(once, reader);
        aes.Encrypt(s_nonce, plain, cipher, tag);
        return new SealedAuthority(once.ExportSubjectPublicKeyInfo(), cipher, tag);
    }

    /// <exception cref="InvalidDataException">It was sealed for another reader, or is damaged.</exception>
    public string Open(ECDiffieHellman reader)
    {
        using var aes = Between(reader, Sender);
        var plain = new byte[Cipher.Length];
        try
        {
            aes.Decrypt(s_nonce, Cipher, Tag, plain);
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException("The key was sealed for another reader, or is damaged.", wrong);
        }

        return Encoding.UTF8.GetString(plain);
    }

    private static AesGcm Between(ECDiffieHellman own, byte[] other)
    {
        try
        {
            using var theirs = ECDiffieHellman.Create();
            theirs.ImportSubjectPublicKeyInfo(other, out _);
            using var known = theirs.PublicKey;
            return new AesGcm(own.DeriveKeyFromHash(known, HashAlgorithmName.SHA256, null, s_purpose), TagBytes);
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException("The public key is damaged, or is not on P-256.", wrong);
        }
    }
}
