using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement.Granting;

namespace Lepton.Scheduling.Placement;

/// <summary>A node in a region's ledger: what it last said of itself, and everything counted as taken on it.</summary>
internal sealed class NodeEntry(NodeId id)
{
    private readonly Dictionary<AttemptId, Capacity> _held = [];
    private readonly Dictionary<TaskId, (int After, Capacity Demand)> _offered = [];
    private readonly Dictionary<AttemptId, ImmutableArray<DeviceGrant>> _heldDevices = [];
    private readonly Dictionary<TaskId, ImmutableArray<DeviceGrant>> _offeredDevices = [];

    public NodeId Id => id;

    /// <summary>Its place in the order of names.</summary>
    public int Number { get; set; }

    /// <summary>Grows with each change of the node, and when a task on it is stopped, charged or removed.</summary>
    public long Revision { get; set; }

    /// <summary>Number of the zone that its labels name; -1: none.</summary>
    public int ZoneDomain { get; set; } = -1;

    /// <summary>Number of the rack that its labels name; -1: none.</summary>
    public int RackDomain { get; set; } = -1;

    /// <summary>Its devices: what they are, how they do, what of each is taken.</summary>
    public NodeDevices Devices { get; } = new();

    public Epoch Epoch { get; set; }

    /// <summary>Version of the newest change taken in; null: read from the store, so only a full account can follow.</summary>
    public long? Version { get; set; }

    /// <summary>The last change that the node had sent when it heard of the region's epoch.</summary>
    public (Epoch Epoch, long Version) Fenced { get; set; }

    /// <summary>What its strikes mean for placement; null if it has none.</summary>
    public Quarantine? Quarantine { get; set; }

    public NodePhase Phase { get; set; }

    /// <summary>A person has removed it, and its lease is over: nobody needs to see it.</summary>
    public bool IsGone => IsRemoved && Phase == NodePhase.Lost;

    public bool IsRemoved { get; set; }

    public NodeSpec? Spec { get; private set; }

    /// <summary>The node is a machine of a pool.</summary>
    public bool IsRented { get; private set; }

    public ScheduledDrain? ScheduledDrain { get; set; }

    /// <summary>When its allocation ends or its scheduled drain begins, whichever is first.</summary>
    public DateTimeOffset? DrainsAt =>
        Spec?.DrainsAt < ScheduledDrain?.At ? Spec!.DrainsAt : ScheduledDrain?.At ?? Spec?.DrainsAt;

    /// <summary>The time until it drains, as of the last pass; null: it has no known end.</summary>
    public TimeSpan? TimeLeft { get; set; }

    /// <summary>The task for which the node's pool replaces the machine once it is empty; null: none.</summary>
    public TaskId? ReplacedFor { get; set; }

    public Capacity Total => Spec?.Capacity ?? Capacity.Zero;

    public Capacity Taken { get; private set; }

    public Capacity Free => Total - Taken;

    /// <summary>What its Kubernetes cluster does with it. What other pods have counts as taken.</summary>
    public ClusterLoad? Cluster
    {
        get;
        set
        {
            if (value == field) return;
            Taken += (value?.Taken ?? Capacity.Zero) - (field?.Taken ?? Capacity.Zero);
            Devices.LeaveToOthers(value?.TakenDevices ?? 0);
            field = value;
        }
    }

    public DateTimeOffset LastBeat { get; set; }

    /// <summary>The node as people were last shown it; null: it has changed since.</summary>
    public NodeView? View { get; set; }

    /// <summary>It has held an attempt since its pool last asked.</summary>
    public bool WasUsed { get; set; }

    /// <summary>A repair for which it has to be empty; null: none.</summary>
    public NodeRepair? Repair { get; set; }

    /// <summary>The conditions that its agent reports. Of a lost node, only a refusal is known.</summary>
    public ImmutableArray<NodeCondition> Conditions
    {
        get => field.IsDefault || (Phase == NodePhase.Lost && field is not [{ Kind: NodeConditionKind.Version }])
            ? []
            : field;
        set;
    }

    /// <summary>When it last returned from a repair, a condition or a loss of its own.</summary>
    public DateTimeOffset? RecoveredAt { get; set; }

    /// <summary>It refused or never began what was offered: nothing more is offered before this time.</summary>
    public DateTimeOffset RestsUntil { get; set; }

    /// <summary>Set at the start of a pass from <see cref="RestsUntil"/>.</summary>
    public bool IsResting { get; set; }

    /// <summary>Its room is held for others: for whom, in words. Null: it is anybody's.</summary>
    public string? HeldFor { get; set; }

    /// <summary>It is held for particular work, unlike a node on standby.</summary>
    public bool IsReserved => HeldFor is not (null or OnStandby);

    public const string OnStandby = "on standby";

    /// <summary>The team of its newest attempt. It counts only while the node has attempts.</summary>
    public TenantId? Team { get; set; }

    /// <summary>The team for which a node that runs one team at a time is left to empty in this pass.</summary>
    public TenantId? AwaitedBy { get; set; }

    /// <summary>It runs one team at a time, and has attempts.</summary>
    public bool IsOfOneTeam => Spec is { TeamIsolation: TeamIsolation.Exclusive } && Attempts > 0 && Team is not null;

    /// <summary>Another team has the node now or gets it next, or the node is quarantined.</summary>
    public bool IsClosedTo(TenantId team) => IsOtherTeamsTurn(team) || Quarantine?.Excludes(team) == true;

    public bool IsOtherTeamsTurn(TenantId team) => IsOfOneTeam && (Team != team || AwaitedBy is not null);

    /// <summary>The keys of the environments and inputs that set-up attempts are bringing to it.</summary>
    public ImmutableArray<string> Building { get; set; } = [];

    /// <summary>Whether it has the environment, input or image of this key. Only Apptainer lists its images.</summary>
    public bool Has(string key) => Spec is not null
        && (Spec.Environments.AsSpan().Contains(key) || Spec.CachedInputs.AsSpan().Contains(key)
            || (TaskImages.IsKey(key) && !Spec.Abilities.AsSpan().Contains(Ability.Apptainer)));

    /// <summary>Whether a set-up attempt is bringing something that it lacks for such a task.</summary>
    public bool IsBeingSetUpFor(TaskShape shape) =>
        !Building.IsEmpty && shape.NodeNeeds.Any(key => Building.Contains(key) && !Has(key));

    /// <summary>Tasks on their way to it.</summary>
    public Dictionary<TaskId, (int After, Capacity Demand)>.KeyCollection Offered => _offered.Keys;

    /// <summary>Attempts granted or on their way.</summary>
    public int Attempts => _held.Count + _offered.Count;

    /// <summary>The resources of each attempt that is held or offered.</summary>
    internal IEnumerable<(Capacity Demand, ImmutableArray<DeviceGrant> Devices)> Allocations =>
        _held.Select(held => (held.Value, DevicesOf(held.Key)))
            .Concat(_offered.Select(offer => (offer.Value.Demand, _offeredDevices.GetValueOrDefault(offer.Key, []))));

    public IReadOnlyDictionary<AttemptId, Capacity> Held => _held;

    /// <summary>The attempts it holds, to go through them without a cost.</summary>
    public Dictionary<AttemptId, Capacity>.KeyCollection HeldAttempts => _held.Keys;

    /// <summary>The devices that an attempt holds here.</summary>
    public ImmutableArray<DeviceGrant> DevicesOf(AttemptId attempt) =>
        _heldDevices.TryGetValue(attempt, out var devices) ? devices : [];

    /// <summary>The failure domain it stands in; -1: its labels name none.</summary>
    public int DomainAt(DomainLevel level) => level switch
    {
        DomainLevel.Node => Number,
        DomainLevel.Rack => RackDomain,
        DomainLevel.Zone => ZoneDomain,
        _ => 0,
    };

    /// <returns>True when it is another than before.</returns>
    public bool Respecify(NodeSpec? spec)
    {
        if (spec is null || ReferenceEquals(spec, Spec)) return false;
        Spec = spec;
        TimeLeft = spec.UsableFor;
        IsRented = MachineOffer.Of(spec) is not null;
        if (!Devices.IsEmpty || !spec.Devices.IsDefaultOrEmpty) Devices.Respecify(spec.Devices);
        return true;
    }

    /// <summary>Counts a task as placed here before the node knows. <paramref name="after"/>: number of the newest attempt known then.</summary>
    public void Offer(TaskId task, int after, Capacity demand, ImmutableArray<DeviceGrant> devices = default)
    {
        Unoffer(task);
        _offered[task] = (after, demand);
        Taken += demand;
        if (devices.IsDefaultOrEmpty) return;
        _offeredDevices[task] = devices;
        Devices.Take(devices);
    }

    public bool Unoffer(TaskId task)
    {
        if (!_offered.Remove(task, out var offer)) return false;
        Taken -= offer.Demand;
        if (_offeredDevices.Remove(task, out var devices)) Devices.GiveBack(devices);
        return true;
    }

    /// <summary>Takes the offer back if it was for this attempt, not for a later one.</summary>
    public bool Unoffer(AttemptId attempt) =>
        _offered.TryGetValue(attempt.Task, out var offer) && attempt.Number > offer.After && Unoffer(attempt.Task);

    /// <summary>The node holds this.</summary>
    public void Hold(AttemptId attempt, Capacity demand, ImmutableArray<DeviceGrant> devices = default)
    {
        Release(attempt);
        _held[attempt] = demand;
        WasUsed = true;
        Taken += demand;
        if (devices.IsDefaultOrEmpty) return;
        _heldDevices[attempt] = devices;
        Devices.Take(devices);
    }

    public bool Release(AttemptId attempt)
    {
        if (!_held.Remove(attempt, out var demand)) return false;
        Taken -= demand;
        if (_heldDevices.Remove(attempt, out var devices)) Devices.GiveBack(devices);
        return true;
    }
}
