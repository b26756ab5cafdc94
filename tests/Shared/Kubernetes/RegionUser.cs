using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using k8s;

namespace Lepton.Tests.Shared;

/// <summary>An admin who reaches a release's region by its Service, and needs no API server for that.</summary>
/// <param name="Authority">The file with the certificate of the region's authority.</param>
internal sealed record RegionUser(ChartRelease Release, Uri Server, IPAddress Service, string Key, string Authority)
{
    public static async Task<RegionUser> SignIn(ChartRelease release)
    {
        string[] inPod = ["exec", "lepton-region-0", "--"];
        var key = await release.Kubectl([.. inPod, "lepton", "key", "create", "--role", "admin"]);
        var authority = Path.Combine(release.Lab.NewFolder(), "authority.pem");
        var certificate = await release.Kubectl([.. inPod, "cat", "/data/region/identity/authority.pem"]);
        await File.WriteAllTextAsync(authority, certificate);
        var service = await release.Lab.Client.CoreV1.ReadNamespacedServiceAsync("lepton-region", release.Namespace);
        var server = new Uri($"https://lepton-region.{release.Namespace}.svc:{service.Spec.Ports[0].Port}/");
        return new RegionUser(release, server, IPAddress.Parse(service.Spec.ClusterIP), key, authority);
    }

    /// <summary>Runs <c>lepton</c>, in the folder of the repository.</summary>
    public Task<CommandResult> Try(IEnumerable<string> arguments, string input = "")
    {
        var folder = Environment.GetEnvironmentVariable("LEPTON_TEST_PROGRAMS")
            ?? RepositoryRoot.PathOf("src/Lepton.Cli/bin", RepositoryRoot.Configuration, "net11.0");
        string[] variables = [$"LEPTON_SERVER={Server}", $"LEPTON_TOKEN={Key}", $"SSL_CERT_FILE={Authority}"];
        return Release.Lab.Try(["env", .. variables, "dotnet", $"{folder}/lepton.dll", .. arguments], input);
    }

    /// <summary>As <see cref="Try"/>, but it must succeed. Returns its output.</summary>
    public async Task<string> Run(params string[] arguments) => await Release.Explain(await Try(arguments));

    /// <summary>A client of the REST API for this process, with the key.</summary>
    public HttpClient NewHttpClient()
    {
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.ImportFromPemFile(Authority);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { CertificateChainPolicy = trust },
            ConnectCallback = (_, cancel) => Connect(cancel),
        };
        var client = new HttpClient(handler) { BaseAddress = Server, Timeout = Timeout.InfiniteTimeSpan };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Key);
        return client;
    }

    private async ValueTask<Stream> Connect(CancellationToken cancel)
    {
        var socket = Release.Lab.Network.NewSocket();
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(Service, Server.Port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
