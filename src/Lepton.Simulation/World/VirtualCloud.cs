using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Traces;

namespace Lepton.Simulation.World;

/// <summary>
/// The provider of all pools. Until the quiet phase it acts late, loses answers, runs out of machines, lists what was
/// true a while ago, delivers machines that never boot, and takes spot machines back.
/// </summary>
internal sealed class VirtualCloud(VirtualWorld world)
{
    private const long Second = TimeSpan.TicksPerSecond;
    private static readonly TimeSpan s_notice = TimeSpan.FromSeconds(4);

    private readonly OrderedDictionary<NodeId, Instance> _instances = [];
    private readonly Dictionary<(RegionId, MachineOffer), long> _soldOutUntil = [];
    private readonly HashSet<NodeId> _revoked = [];
    private SeedStream _chance = SeedStream.For(world.Seed, "cloud");

    public bool IsCalm { get; set; }

    public IEnumerable<NodeId> Running => _instances.Values.Where(one => one.EndedAt is null).Select(one => one.Node);

    public IEnumerable<NodeId> Ever => _instances.Keys;

    /// <summary>The door lets no agent in whose certificate is revoked.</summary>
    public bool Admits(Message message) => message is not AgentBeat beat || !_revoked.Contains(beat.Node);

    /// <summary>A call takes effect when it arrives, whether or not its sender still lives.</summary>
    public void Call(Silo from, ProviderCall sent, Action<Reply> complete)
    {
        var call = (ProviderCall)world.Sabotage.Arriving(Address.Pools(from.Region), sent)!;
        var (life, isLate) = (from.Life, Strikes(0.1, FaultKind.ProviderLate));
        var unknown = new ProviderAnswer(ProviderOutcome.Unknown, "the call timed out");
        if (isLate) world.After(from, Second, () => complete(unknown));
        world.Queue.After(isLate ? Between(1, 6) : Between(0.01, 0.5), () =>
        {
            var reply = Strikes(0.05, FaultKind.ProviderFailed) ? unknown : Do(from.Region, call);
            if (Strikes(0.1, FaultKind.ProviderAnswerLost)) reply = unknown;
            world.Trace.Add(TraceKind.Note, "cloud", from.Name, $"{call}: {reply}");
            reply = world.Sabotage.Answering(Address.Pools(from.Region), sent, reply);
            if (!isLate && from.Life == life) world.After(from, 1000, () => complete(reply));
        });
    }

    private Reply Do(RegionId region, ProviderCall call)
    {
        switch (call)
        {
            case LaunchMachine launch:
                return Launch(new NodeId(region, launch.Name), launch.Offer);
            case TerminateMachine order:
                // A machine that is not listed yet is not found by its name either.
                if (_instances.GetValueOrDefault(new NodeId(region, order.Name)) is { EndedAt: null } found
                    && found.LaunchedAt + found.Lag <= world.Queue.Now)
                {
                    End(found, byPool: true);
                }

                return new ProviderAnswer(ProviderOutcome.Ok);
            case RevokeMachine order:
                _revoked.Add(new NodeId(region, order.Name));
                return Ack.Done;
            default:
                var listed = _instances.Values.Where(
                    one => one.Node.Region == region && one.Offer.Pool == call.Pool && one.IsListed(world.Queue.Now));
                return new MachineList([.. listed.Select(one => new ListedMachine(one.Node.Name, null, one.Offer))])
                {
                    SpotPrices = PricesOf(region, call.Pool),
                };
        }
    }

    /// <summary>The providers of some pools without budgets report spot prices that change all the time.</summary>
    private ImmutableArray<SpotPrice> PricesOf(RegionId region, string name)
    {
        var pools = world.SiloOf(region).Files.Select(file => file.Pool(name)).OfType<PoolSettings>().ToList();
        var hasBudget = pools.Exists(pool => (pool.Budget.HourlyUsdMicros ?? pool.Budget.MonthlyUsdMicros) is not null);
        if (hasBudget || pools is [] || SeedStream.For(world.Seed, $"{region} {name}").Chance(0.5)) return default;
        var chance = SeedStream.For(world.Seed, $"prices {region} {name} {world.Queue.Now / (20 * Second)}");
        var prices = new List<SpotPrice>();
        foreach (var type in pools[^1].Types.Where(type => type.SpotUsdMicrosPerHour > 0))
        {
            foreach (var zone in type.Zones.OrEmpty().DefaultIfEmpty(""))
            {
                prices.Add(new(type.Name, zone, type.SpotUsdMicrosPerHour!.Value * (2 + chance.Next(6)) / 4));
            }
        }

        return [.. prices];
    }

    private ProviderAnswer Launch(NodeId node, MachineOffer offer)
    {
        if (_instances.ContainsKey(node)) return new ProviderAnswer(ProviderOutcome.Ok);
        var key = (node.Region, offer);
        if (Strikes(0.15, FaultKind.StockOut)) _soldOutUntil[key] = world.Queue.Now + Between(1, 20);
        if (!IsCalm && _soldOutUntil.GetValueOrDefault(key) > world.Queue.Now)
        {
            return new ProviderAnswer(_chance.Chance(0.2) ? ProviderOutcome.Quota : ProviderOutcome.NoCapacity);
        }

        var pool = world.SiloOf(node.Region).Files.SelectMany(file => file.Pools.OrEmpty())
            .Last(one => one.Name == offer.Pool && one.TypeOf(offer.Type)?.PriceIn(offer.Market) is not null);
        var type = pool.TypeOf(offer.Type)!;
        var lag = Strikes(0.3, FaultKind.ListLate) ? Between(1, pool.ListEvery.TotalSeconds * 1.5) : 0;
        var instance = new Instance(node, offer, world.Queue.Now, lag);
        _instances.Add(node, instance);
        world.Count(FaultKind.MachineRented);
        world.Emit(new MachineLaunched(node, offer, type.PriceIn(offer.Market)!.Value));
        if (!Strikes(0.05, FaultKind.MachineNeverBoots)) world.Queue.After(Between(0.5, 6), () => Boot(instance, type));
        if (offer.Market == Market.Spot && _chance.Chance(0.5))
        {
            world.Queue.After(Between(2, 20), () => TakeBack(instance));
        }

        return new ProviderAnswer(ProviderOutcome.Ok);
    }

    private void Boot(Instance instance, MachineType type)
    {
        if (instance.EndedAt is not null) return;
        var (node, offer) = (instance.Node, instance.Offer);
        instance.Host = world.AddHost(node, type.Node with
        {
            Devices = [.. type.Node.Devices.Select(device => device with { Uuid = $"{node.Name}-{device.Index}" })],
            Labels = offer.LabelsOf(type),
            IsSpot = offer.Market == Market.Spot,
        });
    }

    private void TakeBack(Instance instance)
    {
        if (instance.EndedAt is not null || !Strikes(1, FaultKind.SpotNotice)) return;
        if (_chance.Chance(0.9)) instance.Host?.Notice(s_notice);
        world.Queue.After(s_notice.Ticks, () => End(instance, byPool: false));
    }

    private void End(Instance instance, bool byPool)
    {
        if (instance.EndedAt is not null) return;
        instance.EndedAt = world.Queue.Now;
        world.Emit(new MachineTerminated(instance.Node, byPool));
        if (instance.Host is { } host) world.RemoveHost(host);
    }

    private bool Strikes(double chance, FaultKind kind)
    {
        if (IsCalm || !_chance.Chance(chance)) return false;
        world.Count(kind);
        return true;
    }

    private long Between(double least, double most) =>
        (long)((least + (_chance.NextDouble() * (most - least))) * Second);

    /// <param name="Lag">How long after its launch and its end the list follows.</param>
    private sealed record Instance(NodeId Node, MachineOffer Offer, long LaunchedAt, long Lag)
    {
        public Host? Host { get; set; }

        public long? EndedAt { get; set; }

        public bool IsListed(long now) => LaunchedAt + Lag <= now && !(EndedAt + Lag <= now);
    }
}
