using Lepton.Agent.Data;
using Lepton.Agent.Options;
using Lepton.Agent.Tunnels;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Link;

/// <summary>How the agent reaches its region: over HTTPS with a certificate, or on the same machine without.</summary>
internal sealed class RegionWay : IAsyncDisposable
{
    private readonly IAsyncDisposable _link;
    private readonly CertificateRenewal? _renewal;
    private readonly Func<bool, RegionData> _data;

    private RegionWay(INodeLink link, IAsyncDisposable owned, Func<bool, RegionData> data, CertificateRenewal? renewal = null) =>
        (Link, _link, _data, _renewal) = (link, owned, data, renewal);

    public INodeLink Link { get; }

    public required TunnelTarget Tunnels { get; init; }

    /// <summary>The region had sign-in when this machine joined it. Each lease says whether it has now.</summary>
    public bool JoinedWithSignIn { get; private init; }

    /// <summary>Joins first where that is still to be done, for as long as it takes.</summary>
    /// <exception cref="IdentityRefusedException">The region does not let this machine in.</exception>
    public static async Task<RegionWay> Open(AgentOptions options, ILoggerFactory loggers, CancellationToken cancel)
    {
        if (options.Membership is not { } membership)
        {
            var orleans = new OrleansNodeLink(options.Node, options.Gateway!, loggers);
            return new RegionWay(
                orleans, orleans, ofSeries => new RegionData(options.Node.Region, options.Data!, orleans.Key, ofSeries))
            {
                Tunnels = new TunnelTarget(options.Data!, plain => new KeyedHandler(orleans.Key, plain)),
            };
        }

        var log = loggers.CreateLogger("agent");
        var name = new MachineName(MachineRole.Node, options.Node.Region.Value, options.Node.Name);
        var first = membership.Invitation is { } invitation
            ? await Joining.PapersBy(invitation, name, membership.Papers, TimeProvider.System, silent => LinkEvents.Waits(log, silent), cancel)
            : membership.Papers!;
        if (first.Name != name) throw new IdentityRefusedException($"This machine has joined as {first.Name}, not as {name}.", "To change that, join by a new invitation.");
        var papers = new PapersFile(Membership.FileIn(options.StateFolder), first);
        var (address, region) = (first.Address!, new MachineName(MachineRole.Region, options.Node.Region.Value));
        var http = new MachineHttp(() => papers.Now, _ => region);
        var link = new HttpsNodeLink(address, papers, http, log);
        return new RegionWay(link, link, ofSeries => new RegionData(options.Node.Region, address, http, ofSeries), new CertificateRenewal(papers, http, address, log))
        {
            JoinedWithSignIn = first.Text.JoinedWithSignIn,
            Tunnels = new TunnelTarget(address, http.Over, papers),
        };
    }

    /// <param name="ofSeries">For what attempts have reported; else for their logs and files.</param>
    public RegionData OpenData(bool ofSeries = false) => _data(ofSeries);

    public async ValueTask DisposeAsync()
    {
        if (_renewal is not null) await _renewal.DisposeAsync();
        await _link.DisposeAsync();
    }
}
