using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Client.Cluster;

/// <summary>Shows the state of a grain to operators.</summary>
internal sealed class GrainTopic(
    Caller caller,
    RegionDirectory directory,
    IGrainFactory grainFactory,
    PeerAsker peers,
    MachineAsker asker,
    ServedTasks served)
{
    public async Task<GrainDetail> GetGrainAsync(string kind, string key, string? region, CancellationToken cancel)
    {
        if (!caller.IsOperator)
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"{caller.Name} of team {caller.Team} may not inspect grains.",
                "Ask an operator.");
        }

        if (!Enum.TryParse<ActorKind>(kind, ignoreCase: true, out var known) || !Enum.IsDefined(known)
            || char.IsAsciiDigit(kind[0]))
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"There is no kind of grain '{kind}'.",
                $"Use one of: {string.Join(", ", Enum.GetNames<ActorKind>())}.");
        }

        if (known is ActorKind.Job or ActorKind.Task
            && JobId.TryParse(key.Split('/')[0], out var id) && id.Owner != directory.Self
            && await asker.Try<JobDescription>(Address.Of(id), new DescribeJob(id), cancel) is { } job)
        {
            served.RequireServedHere(job, new(id, 0), "records", $"lepton status {id}");
        }

        // Keys begin with their region: us-east, us-east/n01, us-east.01J.../0. A service is in every region.
        if (known == ActorKind.Service) region ??= directory.Self.Value;
        if (region is null && await AtHolder(known, key) is { } held) (region, key) = (held.Region.Value, held.Key);
        var of = directory.RegionNamed(region ?? key.Split('/', '.')[0], region ?? key);
        if (of != directory.Self)
        {
            return await peers.Ask(of, (peer, c) => peer.GetGrainAsync(kind, key, of.Value, c), cancel);
        }

        try
        {
            return GrainMap.Of(await grainFactory.GetGrain<IInspectorGrain>(0).Inspect(known, key));
        }
        catch (ArgumentException e)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                e.Message,
                "Keys: us-east, us-east/n01, us-east.01J..., us-east.01J.../0.",
                inner: e);
        }
        catch (StoreUnavailableException e)
        {
            throw OwnGrains.StoreFailure(e);
        }
        catch (Exception e) when (e is TimeoutException or OrleansException)
        {
            throw MachineAsker.Unreachable(directory.Self, e.Message);
        }
    }

    /// <summary>The mirror of a home and the machines of its buddy jobs are found at their holder.</summary>
    private async Task<Address?> AtHolder(ActorKind kind, string key)
    {
        if (kind == ActorKind.Mirror)
        {
            var of = new RegionId(key);
            return BuddyRoutes.Mirror((await asker.Holdings()).HolderOf(of), of);
        }

        return BuddyRoutes.IsMirrored(kind) && BuddyJobs.HomeIn(key) is { } home
            ? BuddyRoutes.At((await asker.Holdings()).HolderOf(home), new Address(home, kind, key))
            : null;
    }
}
