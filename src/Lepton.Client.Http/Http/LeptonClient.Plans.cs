using Lepton.Client.Http;
using Lepton.Client.Wire;

namespace Lepton.Client;

public abstract partial class LeptonClient
{
    public Task<RebalancingDetail> GetRebalancingAsync(CancellationToken cancel = default) =>
        Get("api/v1/rebalancing", LeptonJson.Default.RebalancingDetail, cancel);

    public Task<PassResult> RebalanceAsync(bool apply, CancellationToken cancel = default)
    {
        var path = new Query("api/v1/rebalancing:run").With("apply", apply).ToString();
        return Read(() => Post(path, "{}", null), LeptonJson.Default.PassResult, cancel);
    }

    public Task<Page<PlanDetail>> ListPlansAsync(CancellationToken cancel = default) =>
        Get("api/v1/plans", LeptonJson.Default.PagePlanDetail, cancel);

    public Task<PlanDetail> GetPlanAsync(string? number = null, CancellationToken cancel = default) =>
        Get(PlanPath(number), LeptonJson.Default.PlanDetail, cancel);

    public Task<PlanInputs> GetPlanInputsAsync(string? number = null, CancellationToken cancel = default) =>
        Get($"{PlanPath(number)}/inputs", LeptonJson.Default.PlanInputs, cancel);

    public Task<PlanDetail> DecidePlanAsync(string? number, PlanAction action, CancellationToken cancel = default)
    {
        var word = action switch { PlanAction.Apply => "apply", PlanAction.Reject => "reject", _ => "rollback" };
        return Read(() => Post($"{PlanPath(number)}:{word}", "{}", null), LeptonJson.Default.PlanDetail, cancel);
    }

    private static string PlanPath(string? number) => $"api/v1/plans/{Uri.EscapeDataString(number ?? "last")}";
}
