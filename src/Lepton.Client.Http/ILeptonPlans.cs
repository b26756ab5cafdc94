using Lepton.Client.Wire;

namespace Lepton.Client;

/// <summary>What is to become of a plan.</summary>
public enum PlanAction
{
    /// <summary>Have it carried out.</summary>
    Apply,

    Reject,

    /// <summary>Let what it moved go on where it was before.</summary>
    RollBack,
}

/// <summary>Moves of running work between regions, as the coordinator plans them.</summary>
public interface ILeptonPlans
{
    /// <summary>Who coordinates, and by which rules.</summary>
    Task<RebalancingDetail> GetRebalancingAsync(CancellationToken cancel = default);

    /// <summary>
    /// Looks at the world now. Without <paramref name="apply"/> the plan waits for somebody to decide.
    /// </summary>
    Task<PassResult> RebalanceAsync(bool apply, CancellationToken cancel = default);

    /// <summary>Plans of all regions that have ever led, the newest first.</summary>
    Task<Page<PlanDetail>> ListPlansAsync(CancellationToken cancel = default);

    /// <param name="number">As lists show it; null: the newest.</param>
    /// <param name="cancel">Ends the wait.</param>
    Task<PlanDetail> GetPlanAsync(string? number = null, CancellationToken cancel = default);

    /// <summary>What a plan was made from, to find it again elsewhere. Kept for the newest plans only.</summary>
    Task<PlanInputs> GetPlanInputsAsync(string? number = null, CancellationToken cancel = default);

    /// <param name="number">Null: the newest one that this can be done with.</param>
    /// <param name="action">What is to become of it.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>The plan as it stands then; of a rollback the one that takes it back.</returns>
    Task<PlanDetail> DecidePlanAsync(string? number, PlanAction action, CancellationToken cancel = default);
}
