using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Tells the identity of a region who holds whose buddy jobs.</summary>
internal sealed class JobHolders(
    RegionIdentity identity, Registrar registrar, HolderGateway gateway, RegionDirectory directory, TimeProvider time)
{
    private const int Tries = 10;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    /// <summary>As the seat of the region knows them.</summary>
    public async Task<IReadOnlyList<JobHolder>> Known() => Of(await gateway.Known());

    /// <summary>Brings the registrar up to date before it changes the fleet.</summary>
    /// <remarks>The mirror knows of a forced takeover before the seat does.</remarks>
    public async Task TellRegistrar(CancellationToken cancel)
    {
        identity.FindImported();
        if (identity.Loans is not { Count: > 0 } loans) return;
        var known = await gateway.Known();
        foreach (var home in loans.Select(loan => new RegionId(loan.Home)).Distinct())
        {
            if (await AskMirror(home, cancel) is { } holding) known = known.With([holding]);
        }

        registrar.TakeHolders(Of(known));
    }

    private static List<JobHolder> Of(ImmutableArray<Holding> holdings) =>
    [
        .. holdings.Select(holding => new JobHolder(
            holding.Home.Value, holding.Holder.Value, [.. holding.Buddies.OrEmpty().Select(buddy => buddy.Value)])),
    ];

    /// <summary>A mirror restarts with each change of the fleet, and is busy for a moment.</summary>
    private async Task<Holding?> AskMirror(RegionId home, CancellationToken cancel)
    {
        var mirror = BuddyRoutes.Mirror(directory.Self, home);
        for (var tries = 1; ; tries++)
        {
            var reply = await gateway.Direct.Ask(mirror, new DescribeMirror(), cancel);
            if (reply is not Busy || tries == Tries) return (reply as MirrorView)?.Holding;
            await Task.Delay(s_pause, time, cancel);
        }
    }
}
