using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Serving;

/// <summary>Compares silo and agent with two nginx that have TLS between them. The rounds take turns.</summary>
internal static class ProxyCost
{
    private const int Rounds = 5, Callers = 64;

    private static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(25), s_round = TimeSpan.FromSeconds(3);

    public static async Task Measure(BenchService service)
    {
        var (fleet, port) = (service.Fleet, ReservedPorts.Block(3));
        var replica = Tools.NginxReplica(fleet.PathOf("replica.conf"));
        await service.Deploy(replica, BenchService.Small, BenchService.InFirstRegion, "requests: {limit: 1000}");
        var tls = $"ssl; ssl_certificate {Certificate(fleet)}; ssl_certificate_key {fleet.PathOf("key.pem")}";
        Process[] nginx =
        [
            Tools.Start(Tools.Nginx(fleet.PathOf("first.conf"), Proxy($"{port}", "https", port + 1))),
            Tools.Start(Tools.Nginx(fleet.PathOf("second.conf"), Proxy($"{port + 1} {tls}", "http", port + 2))),
            Tools.Start(replica, port + 2),
        ];
        try
        {
            await Wrk.Run(service, service.Address(), Callers, s_warmUp);
            await Compare(service, port, () => nginx[..2].Sum(proxy => ProcessTimes.CpuMs(proxy.Id)));
        }
        finally
        {
            foreach (var process in nginx) process.Kill();
        }
    }

    private static async Task Compare(BenchService service, int port, Func<double> nginxCpuMs)
    {
        var ours = service.Address();
        Uri theirs = new($"http://127.0.0.1:{port}"), bare = new($"http://127.0.0.1:{port + 2}");
        List<(double Ours, double Theirs)> cpu = [], added = [];
        for (var round = 0; round < Rounds; round++)
        {
            cpu.Add((await Cpu(ours, () => service.Fleet.CpuMs), await Cpu(theirs, nginxCpuMs)));
            var direct = (await Run(bare, 1)).MedianMs;
            added.Add(((await Run(ours, 1)).MedianMs - direct, (await Run(theirs, 1)).MedianMs - direct));
        }

        service.Print(
            "cpu_ratio", cpu.Select(round => round.Ours / round.Theirs).Median(), "ratio", ("callers", Callers),
            ("lepton_us", Math.Round(cpu.Select(round => round.Ours).Median())),
            ("nginx_us", Math.Round(cpu.Select(round => round.Theirs).Median())), ("load", ProcessTimes.Load()));
        service.Print(
            "added_latency_p50_ms", added.Select(round => round.Ours).Median(), "ms",
            ("nginx_ms", Math.Round(added.Select(round => round.Theirs).Median(), 3)));

        async Task<double> Cpu(Uri address, Func<double> cpuMs)
        {
            var before = cpuMs();
            var run = await Run(address, Callers);
            return (cpuMs() - before) * 1000 / run.Requests;
        }

        async Task<Wrk> Run(Uri address, int callers) =>
            await Wrk.Run(service, address, callers, s_round) is { Failed: 0 } run
                ? run
                : throw new InvalidOperationException($"Requests to {address} have failed.");
    }

    private static string Proxy(string listen, string scheme, int to) => $$"""
        upstream next { server 127.0.0.1:{{to}}; keepalive 128; keepalive_requests 10000000; }
        server {
          listen 127.0.0.1:{{listen}};
          location / { proxy_pass {{scheme}}://next; proxy_http_version 1.1; proxy_set_header Connection ""; }
        }
        """;

    private static string Certificate(ServingFleet fleet)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(fleet.PathOf("key.pem"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(fleet.PathOf("certificate.pem"), certificate.ExportCertificatePem());
        return fleet.PathOf("certificate.pem");
    }
}
