namespace Lepton.Identity;

/// <summary>An authority as two files of a region's identity folder: <c>NAME.pem</c> and <c>NAME.key</c>.</summary>
internal static class AuthorityFiles
{
    /// <summary>The authority that signs regions.</summary>
    public const string Organisation = "authority";

    /// <summary>The authority that signs the nodes of one region.</summary>
    public const string Nodes = "nodes";

    /// <summary>Returns null if the folder has no such key.</summary>
    /// <exception cref="InvalidDataException">The files are damaged, or others can read the key.</exception>
    public static Authority? Read(string folder, string name)
    {
        var (certificate, key) = (Path.Combine(folder, $"{name}.pem"), Path.Combine(folder, $"{name}.key"));
        if (PrivateFile.Read(key) is not { } secret) return null;
        if (!File.Exists(certificate))
        {
            throw new InvalidDataException(
                $"{key} is there and {certificate} is not. Put the certificate beside its key.");
        }

        try
        {
            return Authority.Open(File.ReadAllText(certificate), secret);
        }
        catch (InvalidDataException wrong)
        {
            throw new InvalidDataException($"{certificate}: {wrong.Message}", wrong);
        }
    }

    /// <summary>The key is written last, because without it the pair counts as absent.</summary>
    public static Authority Write(string folder, string name, Authority authority)
    {
        PrivateFile.Write(Path.Combine(folder, $"{name}.pem"), authority.Certificate.ExportCertificatePem());
        PrivateFile.Write(Path.Combine(folder, $"{name}.key"), authority.ExportKey());
        return authority;
    }
}
