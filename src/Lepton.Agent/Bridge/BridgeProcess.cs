using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using k8s;
using Lepton.Agent.Cluster;
using Lepton.Identity;
using Lepton.Kubernetes;
using Lepton.Kubernetes.Bridge;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Bridge;

/// <summary>Puts the parts of a bridge together. It holds no lease, so it may end at any moment.</summary>
internal static partial class BridgeProcess
{
    private const int CannotRun = 1;

    private static readonly TimeSpan s_publishEvery = TimeSpan.FromSeconds(30), s_publishAgain =
        TimeSpan.FromSeconds(1);

    /// <summary>Runs the bridge until a signal stops it; returns the exit code of the process.</summary>
    public static async Task<int> Run(BridgeOptions options)
    {
        using var loggers = ConsoleLogs.Open(isVerbose: false);
        var log = loggers.CreateLogger("bridge");
        using var stop = new CancellationTokenSource();
        using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        try
        {
            using var api = ClusterClient.Open();
            await Serve(options, api, log, stop.Token);
            return 0;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return 0;
        }
        catch (IdentityRefusedException refused)
        {
            LogCannotRun(log, refused.Whole);
            return AgentProcess.BadOptions;
        }
        catch (Exception failure) when (failure is InvalidOperationException or IOException)
        {
            LogCannotRun(log, failure.Message);
            return CannotRun;
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    private static async Task Serve(BridgeOptions options, IKubernetes api, ILogger log, CancellationToken cancel)
    {
        using var certificate = OwnCertificate();
        AgentDesk? open = null;
        ClusterPicture? picture = null;
        var own = new IPEndPoint(IPAddress.Parse(options.Address.IdnHost), options.Address.Port);
        await using var server = PlainServer.Build(kestrel => kestrel.Listen(own, tls => tls.UseHttps(certificate)));
        server.Run(context => Route(context, picture?.IsListed == true ? open : null, cancel));
        await server.StartAsync(cancel);

        var identity = new BridgeIdentity(options, new BridgeSecret(api, options.Namespace, options.Secret), log);
        await identity.Open(cancel);
        using var link = new BridgeLink(() => identity.Now);
        var watch = new ClusterWatch(api, identity.Cluster, options.Namespace, TimeProvider.System);
        var reporter = new Reporter(watch, identity, link, log);
        var tokens = new AgentTokens(api, options.Namespace, options.AgentAccount);
        using var desk = new AgentDesk(tokens, watch.Picture, reporter, link, identity.Cluster, log);
        (open, picture) = (desk, watch.Picture);
        LogBegins(log, identity.Cluster, identity.Now.Name.Region, options.Address);
        var notice = new BridgeNotice(options.Address, Fingerprints.Of(certificate));
        await await Task.WhenAny(watch.Run(cancel), reporter.Run(cancel), Publish(notice, options, api, log, cancel));
    }

    /// <param name="desk">Null: the bridge is not ready.</param>
    private static Task Route(HttpContext context, AgentDesk? desk, CancellationToken stopping)
    {
        if ((context.Request.Method, context.Request.Path.Value)
            is not (("GET", BridgeProtocol.Facts) or ("POST", BridgeProtocol.Admission)))
        {
            return HealthEndpoint.Answer(context, isReady: desk is not null);
        }

        if (desk is not null) return desk.Answer(context, stopping);
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return context.Response.WriteAsync("It has not joined its region and read the cluster yet.\n", stopping);
    }

    /// <summary>Looks again now and then, as a rollback of the chart may empty the ConfigMap.</summary>
    private static async Task Publish(
        BridgeNotice notice, BridgeOptions options, IKubernetes api, ILogger log, CancellationToken cancel)
    {
        var hidden = new Complaint(log, "Agents may not find the bridge.", "Agents find the bridge.");
        while (true)
        {
            try
            {
                await notice.Publish(api, options.Namespace, options.ConfigMap, cancel);
                hidden.Is(null);
                await Task.Delay(s_publishEvery, cancel);
            }
            catch (IOException failure)
            {
                hidden.Is(failure.Message);
                await Task.Delay(s_publishAgain, cancel);
            }
        }
    }

    /// <summary>Agents know it by its fingerprint, so its name and dates say nothing.</summary>
    private static X509Certificate2 OwnCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=lepton-bridge", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddYears(10));
    }

    [LoggerMessage(123, LogLevel.Information, "The bridge of {Cluster} in {Region} serves agents at {Address}")]
    private static partial void LogBegins(ILogger log, string cluster, string region, Uri address);

    [LoggerMessage(124, LogLevel.Error, "The bridge cannot run: {Why}")]
    private static partial void LogCannotRun(ILogger log, string why);
}
