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

    private bool Accepts(X509Certificate2 signer, int daysLeft, SslPolicyErrors errors)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var server = new CertificateRequest("CN=silo", key, HashAlgorithmName.SHA256)
            .Create(signer, s_now.AddDays(-2), s_now.AddDays(daysLeft), [1]);
        return TrustedAuthorities.In(_file).RemoteCertificateValidationCallback!(this, server, null, errors);
    }
}
