using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Lepton.Identity;

/// <summary>A root that signs machines. Its certificates are signed by it directly, so that no machine needs to know anything in between.</summary>
public sealed class Authority : IDisposable
{
    /// <summary>Machines whose clocks run behind accept a new certificate all the same.</summary>
    public static readonly TimeSpan ClockMargin = TimeSpan.FromHours(1);

    private static readonly TimeSpan Life = TimeSpan.FromDays(365.25 * 20);

    private static readonly OidCollection Uses = [new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")];      // server and client

    private readonly X509Certificate2 _root;

    private Authority(X509Certificate2 root)
    {
        _root = root;
        Certificate = X509CertificateLoader.LoadCertificate(root.RawData);
    }

    /// <summary>What machines trust; without the key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>A new root with a key of its own.</summary>
    public static Authority Make(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Subject(name), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        return new Authority(request.CreateSelfSigned(now - TimeSpan.FromDays(1), now + Life));
    }

    /// <summary>A root that exists, made here or given.</summary>
    /// <exception cref="InvalidDataException">It cannot sign machines; the message says why.</exception>
    public static Authority Open(string certificatePem, string keyPem)
    {
        X509Certificate2 root;
        try
        {
            root = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException($"Certificate and key of the authority do not go together: {e.Message.TrimEnd('.')}.", e);
        }

        var mayAct = root.Extensions.OfType<X509BasicConstraintsExtension>().Any(e => e.CertificateAuthority);
        if (mayAct && root.SubjectName.RawData.AsSpan().SequenceEqual(root.IssuerName.RawData)) return new Authority(root);
        var name = root.Subject;
        root.Dispose();
        throw new InvalidDataException(
            $"'{name}' is {(mayAct ? "signed by another authority" : "no authority")}. Use a root certificate: "
            + "machines trust it directly.");
    }

    /// <summary>The key as PEM, for a file that only its owner reads.</summary>
    public string ExportKey()
    {
        using var ecdsa = _root.GetECDsaPrivateKey();
        using var rsa = _root.GetRSAPrivateKey();
        return ecdsa?.ExportPkcs8PrivateKeyPem() ?? rsa!.ExportPkcs8PrivateKeyPem();
    }

    /// <summary>A certificate for the key of a request. Of the request nothing else counts: who it is for, the authority says.</summary>
    /// <param name="request">PKCS #10, signed with the machine's own key.</param>
    /// <param name="name">Who the machine is.</param>
    /// <param name="hosts">Names and addresses by which people reach it.</param>
    /// <param name="now">Begin of its life.</param>
    /// <param name="life">It never outlives the authority.</param>
    /// <exception cref="InvalidDataException">It is no request, or its signature or key is wrong.</exception>
    public X509Certificate2 Sign(byte[] request, MachineName name, IEnumerable<string> hosts, DateTimeOffset now, TimeSpan life) =>
        Sign(request, name, hosts, now, life, generation: 0);

    internal X509Certificate2 Sign(
        byte[] request, MachineName name, IEnumerable<string> hosts, DateTimeOffset now, TimeSpan life, int generation)
    {
        var leaf = new CertificateRequest(Subject(name.ToString(), generation), KeyOf(request), HashAlgorithmName.SHA256);
        leaf.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        leaf.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        leaf.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(Uses, false));
        leaf.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(leaf.PublicKey, false));
        var known = _root.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Any();
        leaf.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_root, known, !known));
        leaf.CertificateExtensions.Add(Names(name, hosts));

        var (from, until) = (now - ClockMargin, now + life);
        if (from < _root.NotBefore) from = _root.NotBefore;
        if (until > _root.NotAfter) until = _root.NotAfter;
        using var ecdsa = _root.GetECDsaPrivateKey();
        using var rsa = _root.GetRSAPrivateKey();
        var signer = ecdsa is not null ? X509SignatureGenerator.CreateForECDsa(ecdsa) : X509SignatureGenerator.CreateForRSA(rsa!, RSASignaturePadding.Pkcs1);
        return leaf.Create(_root.SubjectName, signer, from, until, Serial());
    }

    /// <summary>Checks that machines would trust a certificate that this authority has signed.</summary>
    /// <exception cref="InvalidDataException">They would not, for example because of name constraints.</exception>
    internal void RequireTrusted(X509Certificate2 signed)
    {
        using var chain = new X509Chain { ChainPolicy = Papers.Trusting([Certificate]) };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        if (chain.Build(signed)) return;
        var why = string.Join(", ", chain.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct());
        throw new InvalidDataException(
            $"Machines would not trust the certificates that '{Certificate.Subject}' signs: {why}. If it has name "
            + "constraints, they must permit the domain .lepton and the addresses of the regions.");
    }

    /// <summary>Signs what regions tell each other in the name of the organisation.</summary>
    public byte[] SignText(string text)
    {
        using var ecdsa = _root.GetECDsaPrivateKey();
        using var rsa = _root.GetRSAPrivateKey();
        var bytes = Encoding.UTF8.GetBytes(text);
        return ecdsa?.SignData(bytes, HashAlgorithmName.SHA256) ?? rsa!.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
    }

    /// <param name="authority">Its certificate.</param>
    /// <param name="text">What <see cref="SignText"/> was given.</param>
    /// <param name="signature">What it gave.</param>
    public static bool HasSigned(X509Certificate2 authority, string text, byte[] signature)
    {
        using var ecdsa = authority.GetECDsaPublicKey();
        using var rsa = authority.GetRSAPublicKey();
        var bytes = Encoding.UTF8.GetBytes(text);
        return ecdsa?.VerifyData(bytes, signature, HashAlgorithmName.SHA256)
            ?? rsa?.VerifyData(bytes, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            ?? false;
    }

    public void Dispose()
    {
        _root.Dispose();
        Certificate.Dispose();
    }

    private static PublicKey KeyOf(byte[] request)
    {
        try
        {
            var asked = CertificateRequest.LoadSigningRequest(request, HashAlgorithmName.SHA256, signerSignaturePadding: RSASignaturePadding.Pkcs1);
            using var key = asked.PublicKey.GetECDsaPublicKey();
            if (key is { KeySize: 256 }) return asked.PublicKey;
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException($"The request for a certificate is damaged: {e.Message.TrimEnd('.')}.", e);
        }

        throw new InvalidDataException(
            "The request for a certificate has a key of another kind. The machine may run another version.");
    }

    private static X509Extension Names(MachineName name, IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name.HostName);
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host.Trim('[', ']'), out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }

        return names.Build();
    }

    private static X500DistinguishedName Subject(string name, int generation = 0)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddOrganizationName("Lepton");
        subject.AddCommonName(name);
        Generation.AddTo(subject, generation);
        return subject.Build();
    }

    private static byte[] Serial()
    {
        var serial = RandomNumberGenerator.GetBytes(16);
        serial[0] = (byte)((serial[0] & 0x7F) | 0x40);      // positive, and never shortened
        return serial;
    }
}
