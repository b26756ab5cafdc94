using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Server;

/// <summary>Shows the state of a grain to operators.</summary>
internal sealed class GrainTopic(
    Caller caller,
    RegionDirectory directory,
    IGrainFactory grainFactory,
    PeerAsker peers,
    MachineAsker asker,
    ServedTasks served,
    GrainNames names)
{
    /// <summary>A view may itself wait for a silo and a seat that are lost.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    public async Task<GrainDetail> GetGrainAsync(string kind, string key, string? region, CancellationToken cancel)
    {
        var at = await Find(KindOf(kind), key, region, cancel);
        return at.Region == directory.Self
            ? GrainMap.Of(await Own(() => grainFactory.GetGrain<IInspectorGrain>(0).Inspect(at.Kind, at.Key)))
            : await peers.Ask(at.Region, (peer, c) => peer.GetGrainAsync(kind, at.Key, at.Region.Value, c), cancel);
    }

    public async Task<GrainDetail> InspectGrainAsync(
        string kind, string key, GrainQuery query, CancellationToken cancel)
    {
        var known = KindOf(kind);
        if (query is not { Limit: > 0 and <= ListLimits.Longest } or { Offset: < 0 } or { Offset: > 0, Table: null })
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                "The page of the grain's tables is not valid.",
                $"Use a limit of 1 to {ListLimits.Longest}. An offset needs a table, and cannot be negative.");
        }

        var at = await Find(known, await names.KeyOf(known, key, cancel), query.Region, cancel);
        if (at.Region != directory.Self)
        {
            query = query with { Region = at.Region.Value };
            return await peers.Ask(
                at.Region, (peer, c) => peer.InspectGrainAsync(kind, at.Key, query, c), cancel, s_patience);
        }

        var page = new ViewPage(query.Limit, query.Table, query.Offset);
        var (state, view) = await Own(() => grainFactory.GetGrain<IViewGrain>(0).Show(at.Kind, at.Key, page));
        return query.Table is null || view.Tables.Any(table => table.Name == query.Table)
            ? GrainViewMap.Of(state, view)
            : throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"This grain has no table '{query.Table}'.",
                $"Use one of: {string.Join(", ", view.Tables.Select(table => table.Name))}.");
    }

    /// <summary>Every call begins here, so only operators get further.</summary>
    private ActorKind KindOf(string kind)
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

        return known;
    }

    private async Task<Address> Find(ActorKind known, string key, string? region, CancellationToken cancel)
    {
        if (known is ActorKind.Job or ActorKind.Task
            && JobId.TryParse(key.Split('/')[0], out var id) && id.Owner != directory.Self
            && await asker.Try<JobDescription>(Address.Of(id), new DescribeJob(id), cancel) is { } job)
        {
            served.RequireServedHere(job, new(id, 0), "records", $"lepton status {id}");
        }

        // Keys begin with their region: us-east, us-east/n01, us-east.01J.../0. A service is in every region.
        if (known == ActorKind.Service) region ??= directory.Self.Value;
        if (region is null && await AtHolder(known, key) is { } held) (region, key) = (held.Region.Value, held.Key);
        return new(directory.RegionNamed(region ?? key.Split('/', '.')[0], region ?? key), known, key);
    }

    private async Task<T> Own<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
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
