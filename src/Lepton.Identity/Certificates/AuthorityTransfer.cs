using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Lepton.Identity;

/// <summary>
/// Moves the organisation's authority between regions as PEM: its certificate, and its key as encrypted PKCS #8.
/// </summary>
internal static class AuthorityTransfer
{
    public const int ShortestPassphrase = 12;

    private static readonly PbeParameters s_encryption =
        new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, iterationCount: 600_000);

    /// <param name="folder">The identity folder of a region.</param>
    /// <exception cref="InvalidDataException">The region does not hold the authority.</exception>
    public static string Export(string folder, Func<string> passphrase)
    {
        var region = PapersIn(folder).Name;
        using var authority = AuthorityFiles.Read(folder, AuthorityFiles.Organisation)
            ?? new LentAuthority(folder).Authority
            ?? throw new InvalidDataException(
                $"{region} does not hold the organisation's authority. `lepton doctor` names the regions that do.");
        var secret = passphrase();
        if (secret.Length < ShortestPassphrase)
        {
            throw new InvalidDataException($"The passphrase is too short: it needs {ShortestPassphrase} characters.");
        }

        using var curve = authority.Certificate.GetECDsaPublicKey();
        using AsymmetricAlgorithm key = curve is null ? RSA.Create() : ECDsa.Create();
        key.ImportFromPem(authority.ExportKey());
        var sealedKey = key.ExportEncryptedPkcs8PrivateKeyPem(secret, s_encryption);
        return $"{authority.Certificate.ExportCertificatePem()}\n{sealedKey}\n";
    }

    /// <summary>Gives a region the authority, and returns the region's name. A running silo finds it there.</summary>
    /// <exception cref="InvalidDataException">The text, its organisation or the passphrase is wrong.</exception>
    public static MachineName Import(string folder, string exported, Func<string> passphrase)
    {
        var papers = PapersIn(folder);
        using var certificate = CertificateIn(exported);
        if (!papers.Roots.Any(root => Fingerprints.Of(root) == Fingerprints.Of(certificate)))
        {
            throw new InvalidDataException($"{papers.Name} belongs to another organisation than this authority.");
        }

        using var curve = certificate.GetECDsaPublicKey();
        using AsymmetricAlgorithm key = curve is null ? RSA.Create() : ECDsa.Create();
        try
        {
            key.ImportFromEncryptedPem(exported, passphrase());
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException("The passphrase is wrong, or the key in the file is damaged.", wrong);
        }

        using var authority = Authority.Open(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        AuthorityFiles.Write(folder, AuthorityFiles.Organisation, authority);
        return papers.Name;
    }

    private static X509Certificate2 CertificateIn(string exported)
    {
        try
        {
            return X509Certificate2.CreateFromPem(exported);
        }
        catch (CryptographicException wrong)
        {
            throw new InvalidDataException("The file was not written by `lepton authority export`.", wrong);
        }
    }

    private static Papers PapersIn(string folder) =>
        Papers.Load(Path.Combine(folder, "papers.json")) is { Name.IsLocal: false } papers
            ? papers
            : throw new InvalidDataException(
                $"'{folder}' has no certificate of a region. Name the dataFolder of a region that has an https "
                + "address and has run.");
}
