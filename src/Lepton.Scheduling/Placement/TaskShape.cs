using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Placement.Rules;

namespace Lepton.Scheduling.Placement;

/// <summary>
/// What placement looks at of a task, shared by all tasks that look the same: equal shapes fit the same places, so what one was refused the
/// next need not try.
/// </summary>
internal sealed class TaskShape : IEquatable<TaskShape>
{
    private readonly string _key;
    private readonly TaskShape? _plain;
    private TaskShape[]? _alone;
    private int? _hash;

    private TaskShape(Demand demand, ImmutableArray<RegionId> allowed, ImmutableArray<NodeId> avoided, NodeRules rules, RegionId? pinned, DataShares data, bool ordered = false, Residency? residency = null)
    {
        Demand = demand;
        Ways = AskedWays = DeviceWay.Of(demand);
        Allowed = allowed;
        AvoidedNodes = avoided;
        Rules = rules;
        IsOrdered = ordered && allowed.Length > 1;
        PinnedTo = pinned;
        Data = data;
        Residency = residency;
        _key = string.Create(
            System.Globalization.CultureInfo.InvariantCulture,
            $"{demand.Capacity.MilliCpu}/{demand.Capacity.MemoryBytes}/{string.Join(demand.Ordered ? ">" : "+", demand.DeviceAsks())}|{string.Join(IsOrdered ? '>' : ',', allowed)}|{string.Join(',', avoided)}|{pinned}|{data}{rules.Key()}{(residency is null ? "" : $"|in {residency}")}");
    }

    private TaskShape(TaskShape other, string key)
    {
        (Demand, Ways, AskedWays) = (other.Demand, other.Ways, other.AskedWays);
        (Allowed, AvoidedNodes, Rules, IsOrdered) = (other.Allowed, other.AvoidedNodes, other.Rules, other.IsOrdered);
        (PinnedTo, Data, Residency, IsBoundToData) = (other.PinnedTo, other.Data, other.Residency, other.IsBoundToData);
        (Team, IsFirm, Environment, Image) = (other.Team, other.IsFirm, other.Environment, other.Image);
        (Pinned, CacheBytes) = (other.Pinned, other.CacheBytes);
        Routes = other.Routes;
        Risk = other.Risk;
        CheckpointNodes = other.CheckpointNodes;
        TimeNeeded = other.TimeNeeded;
        RoleTemplates = other.RoleTemplates;
        (Spot, Offers, MixesModels, IsReplica) = (other.Spot, other.Offers, other.MixesModels, other.IsReplica);
        _key = $"{other._key}|{key}";
    }

    private TaskShape(TaskShape plain, NeighbourRules neighbours)
        : this(plain, neighbours.Key) => (Amounts, Neighbours, _plain) = (plain.Amounts, neighbours, plain);

    private TaskShape(TaskShape plain, ImmutableArray<DeviceWay> ways)
        : this(plain, $"only {string.Join('+', ways.Select(way => (way.Order, way.Ask)))}") => Ways = ways;

    private TaskShape(TaskShape gang, TaskTemplate role)
        : this(gang, $"role {role.Gang!.Role}")
    {
        (Demand, Environment, RoleTemplates) = (role.Demand, role.Setup?.Key, null);
        Ways = AskedWays = DeviceWay.Of(Demand);
        Image = ImageKeyOf(role);
        Rules = Team == TenantId.Default ? NodeRules.Of(role) : NodeRules.Of(role).OfTeam(Team);
    }

    public Demand Demand { get; }

    /// <summary>The members of its gang differ. All other properties describe one member.</summary>
    public bool HasRoles => RoleTemplates is not null;

    private TaskTemplate[]? RoleTemplates { get; init; }

    private RoleShape[] Roles => field ??= Neighbours is null
        ? Array.ConvertAll(RoleTemplates!, role => new RoleShape(new(this, role), role.RoleRanks(), role.Role()!.Name))
        : Array.ConvertAll(Plain.Roles, role => role with { Shape = role.Shape.Among(Neighbours) });

    /// <summary>Whose task it is: some nodes take certain teams only, or one team at a time.</summary>
    public TenantId Team { get; private init; } = TenantId.Default;

    /// <summary>The task cannot be preempted, so it uses no quota that another queue could reclaim.</summary>
    public bool IsFirm { get; private init; }

    public bool IsReplica { get; private init; }

    /// <summary>Whether it takes spot nodes, and others.</summary>
    public SpotChoice Spot { get; private init; }

    /// <summary>See <see cref="TaskTemplate.Offers"/>.</summary>
    public OfferChoice? Offers { get; private init; }

    /// <summary>See <see cref="Filters.EndsInTime.Needed"/>.</summary>
    public TimeSpan? TimeNeeded { get; private init; }

    /// <summary>The spec lets the members of its gang have different models.</summary>
    public bool MixesModels { get; private init; }

    /// <summary>Some of its models are faster or cheaper for it than others.</summary>
    public bool HasTiers => Ways.Any(static way => way.Tier > 0);

    /// <summary>The key of the environment that it runs in; null: it needs none.</summary>
    public string? Environment { get; private init; }

    /// <summary>Its large inputs, which draw it to the nodes that have them.</summary>
    public ImmutableArray<CachedInput> Inputs => field.IsDefault ? field = CachedInput.AllOf(Pinned, Team) : field;

    /// <summary>
    /// The keys of what its node should have before it starts. A task without devices fetches its inputs itself, as it
    /// holds no more than a set-up attempt would.
    /// </summary>
    public ImmutableArray<string> Needs => !field.IsDefault ? field : field =
    [
        .. Environment is null ? [] : new[] { Environment },
        .. NeedsDevices ? Inputs.Select(input => input.Key) : [],
    ];

    /// <summary>The key of its image; null: it has none, or holds no devices while it pulls that.</summary>
    public string? Image { get; private init; }

    /// <summary><see cref="Needs"/>, and its image. Only some nodes pull ahead, so regions do not count that.</summary>
    public ImmutableArray<string> NodeNeeds =>
        !field.IsDefault ? field : field = Image is null ? Needs : Needs.Add(Image);

    /// <summary>The space that its large inputs take in a node's cache.</summary>
    public long CacheBytes { get; private init; }

    private ImmutableArray<PinnedInput> Pinned { get; init; }

    /// <summary>Ways to fill its need for devices in this region, best first; empty: it needs none.</summary>
    public ImmutableArray<DeviceWay> Ways { get; }

    /// <summary>All ways of its demand, also those that <see cref="Only"/> has left out.</summary>
    public ImmutableArray<DeviceWay> AskedWays { get; }

    /// <summary>Its demand without the ways that <see cref="Only"/> has left out.</summary>
    public Demand DemandHere => Ways == AskedWays ? Demand : Demand with { Asks = [.. Ways.Select(way => way.Ask)] };

    public bool NeedsDevices => !Ways.IsEmpty;

    /// <summary>The most devices that it takes by a range; 0 if it asks for none.</summary>
    public int MostOfRange =>
        Ways.IsEmpty ? 0 : Ways.Max(static way => way.Ask.Most > way.Ask.Count ? way.Ask.Most : 0);

    /// <summary>Regions of the fleet it may run in, in the order of their names, or best first. Empty: none, so it waits and says so.</summary>
    public ImmutableArray<RegionId> Allowed { get; private init; }

    /// <summary>A region is taken only while those that stand before it in <see cref="Allowed"/> have no room.</summary>
    public bool IsOrdered { get; }

    public ImmutableArray<NodeId> AvoidedNodes { get; private init; }

    /// <summary>The nodes that have its checkpoint; unset if that does not matter.</summary>
    public ImmutableArray<NodeId> CheckpointNodes { get; private init; }

    /// <summary>The nodes that it takes last; null: none.</summary>
    public NodeRisk? Risk { get; private init; }

    /// <summary>What it asks of the attributes of a node.</summary>
    public NodeRules Rules { get; private init; }

    /// <summary>What its neighbours mean to it; null: nothing. Only shapes that are about to be placed, or explained, have them.</summary>
    public NeighbourRules? Neighbours { get; }

    /// <summary>The same without neighbours.</summary>
    public TaskShape Plain => _plain ?? this;

    /// <summary>The one region where its input file lies.</summary>
    public RegionId? PinnedTo { get; }

    /// <summary>The regions where what it reads lies, when that can be read from elsewhere too.</summary>
    public DataShares Data { get; }

    /// <summary>What bringing its data to each region costs, and where that is not possible.</summary>
    public ImmutableArray<DataRoute> Routes { get; private init; }

    /// <summary>It may run only where all of what it reads lies: <see cref="Allowed"/> says where.</summary>
    public bool IsBoundToData { get; private init; }

    /// <summary>Where its job may be at all; <see cref="Allowed"/> lies within it. Null: anywhere.</summary>
    public Residency? Residency { get; }

    /// <summary>What it counts as for the queues of this region; set by them, once.</summary>
    public long[]? Amounts { get; set; }

    /// <summary>What it costs in the own region by the hour, in USD micros; set before other regions are compared with it. Null: not known, or nobody asks.</summary>
    public long? PriceHere { get; set; }

    /// <summary>This shape and no other, for groups whose tasks all look alike.</summary>
    public TaskShape[] Alone => _alone ??= [this];

    /// <summary>The roles of so many tasks that start together. A single task and equal members are one role.</summary>
    public RoleShape[] RolesOf(int members) => Differ(members) ? Roles : [new(this, new(0, members), "")];

    /// <summary>Whether so many tasks that start together have several roles.</summary>
    public bool Differ(int members) => members > 1 && HasRoles;

    /// <summary>The bytes of its large inputs of which a region has a copy, and not the original.</summary>
    public long CopiedBytes(RegionId region, Func<string, bool> has) =>
        Inputs.Where(input => input.IsFarFrom(region) && has(input.Key)).Sum(input => input.SizeBytes);

    /// <summary>The share of what it reads that a region has, as the original or as a copy.</summary>
    public double DataIn(RegionId region, Func<string, bool> has) =>
        Math.Min(1, Data.In(region) + (Data.Bytes > 0 ? CopiedBytes(region, has) / Data.Bytes : 0));

    public bool Allows(RegionId region) => Allowed.Contains(region);

    /// <summary>Neither avoided nor against a rule: what is wrong with the node for this task stays wrong however empty the node is.</summary>
    public bool Suits(NodeEntry node) => !AvoidedNodes.Contains(node.Id) && Rules.HoldOn(node) && !IsBarredFrom(node);

    /// <summary>Its neighbours, or another team, stand against this node now.</summary>
    public bool IsKeptOff(NodeEntry node) => node.IsClosedTo(Team) || Neighbours?.TurnsDown(this, node) == true;

    /// <summary>Scores the nodes for so many members of its gang, which is tried next.</summary>
    public void Settle(int members) => Neighbours?.Site?.Settle(this, members, Neighbours);

    /// <summary>The same task of a team.</summary>
    public TaskShape OfTeam(TenantId team) =>
        team == Team ? this : new(this, $"team {team}") { Team = team, Rules = Rules.OfTeam(team) };

    /// <summary>The same task, which is firm once it has used up <c>maxMoves</c>.</summary>
    public TaskShape WithMovesLeft(int? moves) =>
        moves <= 0 && !IsFirm ? new(this, "firm") { IsFirm = true } : this;

    /// <summary>The same task with another choice of spot.</summary>
    public TaskShape With(SpotChoice spot) => spot == Spot ? this : new(this, $"spot {spot}") { Spot = spot };

    /// <summary>The same task with another choice of rented machines.</summary>
    public TaskShape Renting(OfferChoice? offers) =>
        Equals(offers, Offers) ? this : new(this, $"offers {offers}") { Offers = offers };

    /// <summary>The same task, which takes some nodes last.</summary>
    public TaskShape With(NodeRisk risk) => new(this, risk.ToString()) { Risk = risk };

    /// <summary>The same task, which prefers these nodes.</summary>
    public TaskShape WithCheckpointOn(ImmutableArray<NodeId> nodes) => Neighbours is null
        ? new(this, $"checkpoint on {string.Join(',', nodes)}") { CheckpointNodes = nodes }
        : Plain.WithCheckpointOn(nodes).Among(Neighbours);

    /// <summary>The same task, which takes none of these nodes.</summary>
    public TaskShape Avoiding(ImmutableArray<NodeId> nodes) =>
        new(this, $"not {string.Join(',', nodes)}") { AvoidedNodes = AvoidedNodes.AddRange(nodes) };

    /// <summary>The same task, which takes none of these regions.</summary>
    public TaskShape Avoiding(ImmutableArray<RegionId> regions) =>
        new(this, $"not in {string.Join(',', regions)}") { Allowed = Allowed.RemoveAll(regions.Contains) };

    /// <summary>The same task among its neighbours.</summary>
    public TaskShape Among(NeighbourRules neighbours) => new(Plain, neighbours);

    /// <summary>The same task with only these ways to get devices here. Other regions see all that it asks.</summary>
    public TaskShape Only(ImmutableArray<DeviceWay> ways) =>
        Neighbours is null ? new(this, ways) : Plain.Only(ways).Among(Neighbours);

    /// <summary>The same task with at most so many devices, or the least of its range if that is more.</summary>
    public TaskShape WithAtMost(int devices) => MostOfRange <= devices ? this : Only(
    [
        .. Ways.Select(way => way.Ask.Most <= devices ? way
            : way with { Ask = way.Ask with { MaxCount = devices > way.Ask.Count ? devices : 0 } }),
    ]);

    /// <summary>The shape of a task of this region's own jobs.</summary>
    /// <param name="template">What the tasks of its group have in common.</param>
    /// <param name="input">Its own input.</param>
    /// <param name="fleet">All regions.</param>
    /// <param name="outputs">Region where the outputs of others lie that it reads; counts where its own input lies in no region.</param>
    public static TaskShape Of(TaskTemplate template, InputRef? input, ImmutableArray<RegionId> fleet, RegionId? outputs = null)
    {
        var pinned = input?.Region is { } lies && input.IsFile() ? lies : (RegionId?)null;
        var data = DataShares.Of(
            template.Places(), pinned is null ? input?.Region ?? outputs : null, input?.SizeBytes ?? 0);
        var bound = template.DataRequired && !template.Data.IsDefaultOrEmpty;
        var ordered = template.RegionsOrdered && !template.Regions.IsDefaultOrEmpty;
        var allowed = (ordered ? template.Regions.Where(r => fleet.Contains(r)).Distinct() : fleet.Order())
            .Where(r => template.Regions.IsDefaultOrEmpty || template.Regions.Contains(r))
            .Where(r => template.Avoid.IsDefaultOrEmpty || !template.Avoid.Contains(r.Value))
            .Where(r => template.Residency is not { } residency || residency.Allows(r))
            .Where(r => DataRoute.IsOpen(template.Routes, r))
            .Where(r => pinned is null || r == pinned)
            .Where(r => !bound || template.Data.All(d => d.Region == r));
        return new TaskShape(template.Demand, [.. allowed], Avoided(template), NodeRules.Of(template), pinned, data, ordered, template.Residency) { IsBoundToData = bound }
            .Over(template.Routes).Mixing(template).Timed(template).WithRoles(template).WithImage(template)
            .In(template.Setup).Reading(template.Inputs).With(template.Spot).Renting(template.Offers)
            .WithMovesLeft(MovesOf(template)).Serving(template);
    }

    /// <summary>The shape of another region's task: it was sent here and goes nowhere else.</summary>
    public static TaskShape OfGuest(RunSpec run, RegionId here) => OfGuest(run.Template, here).OfTeam(run.Tenant);

    public static TaskShape OfGuest(TaskTemplate template, RegionId here) => new TaskShape(
        template.Demand, template.Residency is { } residency && !residency.Allows(here) ? [] : [here], Avoided(template), NodeRules.Of(template), null, DataShares.None, residency: template.Residency)
        .Mixing(template).Timed(template).WithRoles(template).WithImage(template)
        .In(template.Setup).Reading(template.Inputs).With(template.Spot).Renting(template.Offers)
        .WithMovesLeft(MovesOf(template)).Serving(template);

    public bool Equals(TaskShape? other) => other is not null && _key == other._key;

    public override bool Equals(object? obj) => Equals(obj as TaskShape);

    public override int GetHashCode() => _hash ??= _key.GetHashCode(StringComparison.Ordinal);

    private static int? MovesOf(TaskTemplate template) => template.Preemptible ? template.MaxMoves : 0;

    private TaskShape Over(ImmutableArray<DataRoute> routes) => routes.IsDefaultOrEmpty
        ? this
        : new(this, string.Join(',', routes.Select(r => $"{r.Region} {r.UsdMicros} {r.Bar}"))) { Routes = routes };

    private TaskShape Mixing(TaskTemplate template) =>
        template.Speed is { MixesModels: true } ? new(this, "mixed") { MixesModels = true } : this;

    private TaskShape Serving(TaskTemplate template) =>
        template.Replica is null ? this : new(this, "replica") { IsReplica = true };

    private TaskShape WithRoles(TaskTemplate template)
    {
        if (!template.HasRoles()) return this;
        TaskTemplate[] roles = [.. template.OfRoles()];
        var keys = roles.Select(role => (role.Role()!.Name, role.RoleRanks().Count, role.Setup?.Key + ImageKeyOf(role),
            new TaskShape(role.Demand, [], [], NodeRules.Of(role), null, DataShares.None)._key));
        return new(this, string.Join(' ', keys)) { RoleTemplates = roles };
    }

    private TaskShape Timed(TaskTemplate template) =>
        Filters.EndsInTime.Needed(template) is { } time ? new(this, $"for {time}") { TimeNeeded = time } : this;

    private static string? ImageKeyOf(TaskTemplate template) =>
        template is { Image: { } image, Demand.NeedsDevices: true } ? TaskImages.KeyOf(image) : null;

    private TaskShape WithImage(TaskTemplate template) =>
        ImageKeyOf(template) is { } key ? new(this, key) { Image = key } : this;

    private TaskShape In(TaskSetup? setup) =>
        setup is null ? this : new(this, $"environment {setup.Key}") { Environment = setup.Key };

    private TaskShape Reading(ImmutableArray<PinnedInput> inputs) =>
        CachedInput.AllOf(inputs, Team) is [_, ..] large
            ? new(this, $"inputs {string.Join(',', large.Select(input => input.Key))}")
            {
                Pinned = inputs,
                CacheBytes = inputs.Where(CachedInput.IsKept).DistinctBy(input => input.ContentKey)
                    .Sum(CachedInput.SpaceOf),
            }
            : this;

    private bool IsBarredFrom(NodeEntry node)
    {
        foreach (var filter in PlacementPolicies.LastingFilters)
        {
            if (filter.TurnsDown(this, node)) return true;
        }

        return false;
    }

    private static ImmutableArray<NodeId> Avoided(TaskTemplate template)
    {
        if (template.Avoid.IsDefaultOrEmpty) return [];
        var nodes = ImmutableArray.CreateBuilder<NodeId>();
        foreach (var name in template.Avoid)
        {
            if (NodeId.TryParse(name, out var node)) nodes.Add(node);
        }

        return nodes.ToImmutable();
    }
}
