using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Lepton.Door;
using Lepton.Hosting;

namespace Lepton.Regions.Serving;

/// <summary>
/// The certificate for the hosts of services. A file that was renewed counts from the next connection on.
/// </summary>
internal sealed class ServiceCertificate
{
    private readonly RegionServices _settings;
    private readonly Lock _gate = new();
    private SslStreamCertificateContext _context;
    private DateTime _writtenAt;

    /// <exception cref="InvalidDataException">The files hold no certificate with its key.</exception>
    public ServiceCertificate(RegionServices settings)
    {
        _settings = settings;
        _writtenAt = WrittenAt();
        _context = Read();
    }

    /// <summary>Returns null for a host that is not a service's.</summary>
    public SslServerAuthenticationOptions? For(string? host)
    {
        if (host is null || ServiceAddress.OfHost(host, _settings.Domain) is null) return null;
        lock (_gate)
        {
            if (WrittenAt() is var writtenAt && writtenAt != _writtenAt) Renew(writtenAt);
            return new SslServerAuthenticationOptions { ServerCertificateContext = _context };
        }
    }

    private void Renew(DateTime writtenAt)
    {
        _writtenAt = writtenAt;
        try
        {
            _context = Read();
        }
        catch (InvalidDataException broken)
        {
            Console.Error.WriteLine($"{broken.Message} The certificate before it stays in use.");
        }
    }

    private DateTime WrittenAt() =>
        new[] { _settings.Certificate, _settings.Key }.OfType<string>().Max(TargetWrittenAt);

    /// <summary>Tools that renew certificates often turn a link to a new file.</summary>
    private static DateTime TargetWrittenAt(string path) => File.Exists(path)
        ? (File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path)).LastWriteTimeUtc
        : default;

    private SslStreamCertificateContext Read()
    {
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(_settings.Certificate!);
            var own = X509Certificate2.CreateFromPemFile(_settings.Certificate!, _settings.Key);
            return SslStreamCertificateContext.Create(own, chain, offline: true);
        }
        catch (Exception broken) when (broken
            is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new InvalidDataException(
                $"services.certificate '{_settings.Certificate}' cannot be used: {broken.Message}", broken);
        }
    }
}
