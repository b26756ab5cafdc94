namespace Lepton.Client.Wire;

/// <summary>The members of a gang that have one role.</summary>
public sealed record JobRole
{
    public required string Name { get; init; }

    /// <summary>The index of its first member in the job. The others follow it.</summary>
    public required int FirstTask { get; init; }

    public required int Count { get; init; }

    /// <summary>What each member requests.</summary>
    public required TaskDemand Demand { get; init; }

    /// <summary>A member whose program fails is restarted while the others keep running.</summary>
    public required bool RestartAlone { get; init; }

    /// <summary>The gang ends with this role, or with its first member.</summary>
    public required bool EndsGang { get; init; }
}
