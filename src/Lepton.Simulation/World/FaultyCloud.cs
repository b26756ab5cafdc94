using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Traces;

namespace Lepton.Simulation.World;

/// <summary>
/// The cloud of the fault simulator. Until the quiet phase it acts late, loses answers, runs out of machines, lists
/// what was true a while ago, delivers machines that never boot, and takes spot machines back.
/// </summary>
internal sealed class FaultyCloud(VirtualWorld world) : VirtualCloud(world.Queue)
{
    private const long Second = TimeSpan.TicksPerSecond;
    private static readonly TimeSpan s_notice = TimeSpan.FromSeconds(4);

    private readonly Dictionary<(RegionId, MachineOffer), long> _soldOutUntil = [];
    private SeedStream _chance = SeedStream.For(world.Seed, "cloud");

    public bool IsCalm { get; set; }

    /// <summary>A call takes effect when it arrives, whether or not its sender still lives.</summary>
    public void Call(Silo from, ProviderCall sent, Action<Reply> complete)
    {
        var call = (ProviderCall)world.Sabotage.Arriving(Address.Pools(from.Region), sent)!;
        var (life, isLate) = (from.Life, Strikes(0.1, FaultKind.ProviderLate));
        var unknown = new ProviderAnswer(ProviderOutcome.Unknown, "the call timed out");
        if (isLate) world.After(from, Second, () => complete(unknown));
        world.Queue.After(isLate ? Between(1, 6) : Between(0.01, 0.5), () =>
        {
            var reply = Strikes(0.05, FaultKind.ProviderFailed) ? unknown : Answer(from.Region, call);
            if (Strikes(0.1, FaultKind.ProviderAnswerLost)) reply = unknown;
            world.Trace.Add(TraceKind.Note, "cloud", from.Name, $"{call}: {reply}");
            reply = world.Sabotage.Answering(Address.Pools(from.Region), sent, reply);
            if (!isLate && from.Life == life) world.After(from, 1000, () => complete(reply));
        });
    }

    /// <summary>The providers of some pools without budgets report spot prices that change all the time.</summary>
    protected override ImmutableArray<SpotPrice> PricesOf(RegionId region, string pool)
    {
        var pools = world.SiloOf(region).Files.Select(file => file.Pool(pool)).OfType<PoolSettings>().ToList();
        var hasBudget = pools.Exists(one => (one.Budget.HourlyUsdMicros ?? one.Budget.MonthlyUsdMicros) is not null);
        if (hasBudget || pools is [] || SeedStream.For(world.Seed, $"{region} {pool}").Chance(0.5)) return default;
        var chance = SeedStream.For(world.Seed, $"prices {region} {pool} {world.Queue.Now / (20 * Second)}");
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

    protected override ProviderOutcome? RefusalOf(RegionId region, MachineOffer offer)
    {
        if (Strikes(0.15, FaultKind.StockOut)) _soldOutUntil[(region, offer)] = world.Queue.Now + Between(1, 20);
        if (IsCalm || _soldOutUntil.GetValueOrDefault((region, offer)) <= world.Queue.Now) return null;
        return _chance.Chance(0.2) ? ProviderOutcome.Quota : ProviderOutcome.NoCapacity;
    }

    protected override MachineType TypeOf(RegionId region, MachineOffer offer) =>
        PoolOf(region, offer).TypeOf(offer.Type)!;

    protected override void Launched(CloudMachine machine)
    {
        var (node, offer) = (machine.Node, machine.Offer);
        var listEvery = PoolOf(node.Region, offer).ListEvery;
        machine.Lag = Strikes(0.3, FaultKind.ListLate) ? Between(1, listEvery.TotalSeconds * 1.5) : 0;
        world.Count(FaultKind.MachineRented);
        world.Emit(new MachineLaunched(node, offer, machine.Type.PriceIn(offer.Market)!.Value));
        if (!Strikes(0.05, FaultKind.MachineNeverBoots)) BootAfter(Between(0.5, 6), machine);
        if (offer.Market != Market.Spot || !_chance.Chance(0.5)) return;
        world.Queue.After(Between(2, 20), () =>
        {
            if (machine.EndedAt is not null || !Strikes(1, FaultKind.SpotNotice)) return;
            Reclaim(machine, s_notice, hasNotice: _chance.Chance(0.9));
        });
    }

    protected override (Action<TimeSpan> Notice, Action PowerOff) StartAgent(NodeId node, NodeSpec spec)
    {
        var host = world.AddHost(node, spec);
        return (host.Notice, () => world.RemoveHost(host));
    }

    protected override void Ended(CloudMachine machine, bool byPool) =>
        world.Emit(new MachineTerminated(machine.Node, byPool));

    private PoolSettings PoolOf(RegionId region, MachineOffer offer) => world.SiloOf(region).Files
        .SelectMany(file => file.Pools.OrEmpty())
        .Last(one => one.Name == offer.Pool && one.TypeOf(offer.Type)?.PriceIn(offer.Market) is not null);

    private bool Strikes(double chance, FaultKind kind)
    {
        if (IsCalm || !_chance.Chance(chance)) return false;
        world.Count(kind);
        return true;
    }

    private long Between(double least, double most) =>
        (long)((least + (_chance.NextDouble() * (most - least))) * Second);
}
