using Lepton.Cloud;
using Lepton.Cloud.Commands;
using Lepton.Cloud.Ec2;
using Lepton.Cloud.Slurm;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting.Pools;

/// <summary>Does the calls of the pools' machine with the providers of the region's file.</summary>
internal sealed class PoolHost(
    RegionConfiguration file,
    RegionIdentity identity,
    Registrar registrar,
    IRegionRelease release,
    TimeProvider time,
    ILogger<PoolHost> log) : IPoolHost, IDisposable
{
    private const int FleetChars = 16;

    private static readonly TimeSpan s_revokeWithin = TimeSpan.FromMinutes(1);

    private static readonly Action<ILogger, ProviderCall, ProviderOutcome, string, Exception?> s_logFailed =
        LoggerMessage.Define<ProviderCall, ProviderOutcome, string>(LogLevel.Warning, 1, "{Call}: {Outcome}. {Why}");

    private readonly ProviderCalls _calls = new(time);
    private readonly PoolInvitations _invitations = new(registrar, time);


    /// <summary>They are made at the first call, because a cloud's SDK loads slowly and may fail.</summary>
    private readonly Lazy<Dictionary<string, IMachineProvider>> _providers = new(
        () => file.Providers.ToDictionary(entry => entry.Pool, entry => ProviderOf(entry, file)),
        LazyThreadSafetyMode.PublicationOnly);

    /// <summary>A fleet is known by its authority, which outlives any of its regions.</summary>
    private readonly string _fleet = identity.Papers.Now.Roots[0]
        .GetCertHashString(System.Security.Cryptography.HashAlgorithmName.SHA256)[..FleetChars].ToLowerInvariant();

    public async Task<Reply> Ask(ProviderCall call, PoolSettings? pool)
    {
        var reply = await Start(call, pool);
        if (reply is ProviderAnswer { Outcome: not ProviderOutcome.Ok } failed)
        {
            s_logFailed(log, call, failed.Outcome, failed.Text, null);
        }

        return reply;
    }

    public void Dispose()
    {
        _calls.Dispose();
        if (!_providers.IsValueCreated) return;
        foreach (var provider in _providers.Value.Values.OfType<IDisposable>()) provider.Dispose();
    }

    private static IMachineProvider ProviderOf(ProviderEntry entry, RegionConfiguration file) => entry switch
    {
        { Ec2: { } ec2 } => new Ec2Provider(ec2.ToAccount()),
        { Slurm: { } slurm } => new SlurmProvider(slurm.ToCluster(entry.Agent, file.FileFolder)),
        _ => new CommandProvider(entry.ToCommand(file.FileFolder)!),
    };

    private static Task<Reply> Unknown(string why) =>
        Task.FromResult<Reply>(new ProviderAnswer(ProviderOutcome.Unknown, why));

    private async Task<Reply> List(
        IMachineProvider provider, PoolScope scope, PoolSettings? pool, CancellationToken cancel)
    {
        var reply = await provider.List(scope, cancel);
        List<string> types = [.. from type in pool?.Types ?? [] where type.SpotUsdMicrosPerHour > 0 select type.Name];
        return reply is MachineList { SpotPrices.IsDefault: true } list && types.Count > 0
            ? list with { SpotPrices = await provider.SpotPrices(types, time.GetUtcNow(), cancel) }
            : reply;
    }

    private Task<Reply> Start(ProviderCall call, PoolSettings? pool)
    {
        if (call is RevokeMachine revoke) return _calls.Ask(call, s_revokeWithin, _ => Revoke(revoke.Name));
        if (PoolSection.ProviderOf(file, call.Pool) is not { } entry)
        {
            return Unknown(
                $"The pool {call.Pool} has left the region file, so its provider is not known. "
                + "Put it back with max: 0, and restart the silo.");
        }

        var (provider, scope) = (_providers.Value[call.Pool], new PoolScope(_fleet, file.Region, call.Pool));
        return _calls.Ask(call, entry.TimeLimit, async cancel => call switch
        {
            LaunchMachine launch => await Launch(launch, pool, entry, scope, cancel),
            TerminateMachine terminate => await provider.Terminate(scope, terminate.Name, cancel),
            ListMachines => WithFailures(await List(provider, scope, pool, cancel)),
            _ => throw new InvalidOperationException($"No provider knows the call {call.GetType().Name}."),
        });
    }

    private async Task<Reply> Launch(
        LaunchMachine launch, PoolSettings? pool, ProviderEntry entry, PoolScope scope, CancellationToken cancel)
    {
        var (name, offer) = (launch.Name, launch.Offer);
        if (pool?.TypeOf(offer.Type) is not { } type)
        {
            // An earlier try may have launched it, so this is no refusal.
            return await Unknown($"The type {offer.Type} of the pool {offer.Pool} has left the region's settings.");
        }

        // An operator may raise maxPending while the job waits, so its invitation lasts for the longest one.
        var life = pool.JoinWithin + (type.Allocation is null ? TimeSpan.Zero : MachineTypeEntry.LongestPending);
        var hashes = entry.Slurm is null ? await release.Hashes() : new Dictionary<string, string>();
        var order = new MachineOrder(scope, name, offer, type.Node, AgentOf(name))
        {
            Allocation = type.Allocation,
            Others = [.. MachineNames.From(name, launch.Others + 1).Skip(1).Select(AgentOf)],
        };
        return await _providers.Value[offer.Pool].Launch(order, cancel);

        AgentStart AgentOf(string machine)
        {
            var invitation = _invitations.For(machine, life);
            var folder = JoinRoutes.ReleaseFolder(invitation.Address, invitation.Ticket);
            var archives = entry.Agent.Download
                .Select(given => new AgentArchive(given.Platform, given.Url, given.Sha256, IsFromRegion: false))
                .Concat(hashes.Select(own => new AgentArchive(own.Key, folder + own.Key, own.Value, true)))
                .DistinctBy(archive => archive.Platform);
            var image = entry.Agent.ToImage() with { Download = new([.. archives], folder + JoinRoutes.Failure) };
            return AgentStart.For(machine, offer, type, $"{invitation}", image, entry.NoticeOfAgents);
        }
    }

    /// <summary>A machine that could not get its agent counts as ended, so its pool terminates it at once.</summary>
    private Reply WithFailures(Reply reply)
    {
        if (reply is not MachineList list || registrar.Failures() is not { Count: > 0 } failed) return reply;
        var ended = failed.Select(
            one => new EndedMachine(one.Key, new(ProviderOutcome.Refused, ProviderText.Line(one.Value))));
        return new MachineList(list.Machines.RemoveAll(machine => failed.ContainsKey(machine.Name)))
        {
            Ended = [.. ended, .. list.Ended.OrEmpty()],
            SpotPrices = list.SpotPrices,
        };
    }

    private Task<Reply> Revoke(string name)
    {
        _invitations.Revoke(name);
        return Task.FromResult<Reply>(Ack.Done);
    }
}
