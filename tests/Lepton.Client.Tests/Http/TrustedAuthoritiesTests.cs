using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Lepton.Client.Http;

namespace Lepton.Client.Tests.Http;

public sealed class TrustedAuthoritiesTests : IDisposable
{
    private const SslPolicyErrors UnknownRoot = SslPolicyErrors.RemoteCertificateChainErrors;

    private static readonly DateTimeOffset s_now = TimeProvider.System.GetUtcNow();

    private readonly string _file = Path.GetTempFileName();
    private readonly X509Certificate2 _own = Authority("own"), _other = Authority("other");

    public void Dispose()
    {
        File.Delete(_file);
        _own.Dispose();
        _other.Dispose();
    }

    /// <summary>A redirection in Windows PowerShell writes UTF-16.</summary>
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void Only_a_valid_certificate_of_the_authority_for_this_name_is_accepted(string encoding)
    {
        var text = _own.ExportCertificatePem().ReplaceLineEndings("\r\n");
        File.WriteAllText(_file, text, Encoding.GetEncoding(encoding));

        Assert.True(Accepts(_own, 1, UnknownRoot));
        Assert.True(Accepts(_other, 1, SslPolicyErrors.None));
        Assert.False(Accepts(_other, 1, UnknownRoot));
        Assert.False(Accepts(_own, -1, UnknownRoot));
        Assert.False(Accepts(_own, 1, UnknownRoot | SslPolicyErrors.RemoteCertificateNameMismatch));
    }

    [Theory]
    [InlineData("10.0.0.1", true, true)]
    [InlineData("10.0.0.2", true, false)]
    [InlineData("10.0.0.1", false, false)]
    public async Task An_address_that_the_system_overlooks_counts_if_the_authority_signed_it(
        string host, bool isOwn, bool isAccepted)
    {
        await File.WriteAllTextAsync(_file, _own.ExportCertificatePem());
        await using var stream = new SslStream(new MemoryStream());
        await Assert.ThrowsAsync<IOException>(() => stream.AuthenticateAsClientAsync(host));

        Assert.Equal(
            isAccepted, Accepts(isOwn ? _own : _other, 1, SslPolicyErrors.RemoteCertificateNameMismatch, stream));
    }

    [Fact]
    public void Without_certificates_the_system_decides()
    {
        Assert.Null(TrustedAuthorities.In(null).RemoteCertificateValidationCallback);
        Assert.Null(TrustedAuthorities.In(_file).RemoteCertificateValidationCallback);
    }

    private static X509Certificate2 Authority(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request.CreateSelfSigned(s_now.AddDays(-9), s_now.AddDays(9));
    }

    private bool Accepts(X509Certificate2 signer, int daysLeft, SslPolicyErrors errors, SslStream? stream = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=silo", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse("10.0.0.1"));
        request.CertificateExtensions.Add(names.Build());
        using var server = request.Create(signer, s_now.AddDays(-2), s_now.AddDays(daysLeft), [1]);
        var accepts = TrustedAuthorities.In(_file).RemoteCertificateValidationCallback!;
        return accepts(stream ?? (object)this, server, null, errors);
    }
}
