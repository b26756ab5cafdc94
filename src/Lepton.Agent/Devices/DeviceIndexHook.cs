using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Isolation;
using Lepton.Model;

namespace Lepton.Agent.Devices;

/// <summary>Names whole GPUs by index in CUDA_VISIBLE_DEVICES, because vLLM and DeepSpeed read only numbers.</summary>
/// <remarks>CUDA counts the GPUs that a process can open, in bus order. UUIDs stay where that is uncertain.</remarks>
internal sealed class DeviceIndexHook(
    Assignment assignment, NodeId node, IAttemptDevices devices, Confinement? confinement) : IAttemptHook
{
    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        if (Indexes() is { } indexes) draft.Variables["CUDA_VISIBLE_DEVICES"] = string.Join(',', indexes);
        return Task.CompletedTask;
    }

    private List<int>? Indexes()
    {
        var (grants, gpus) = (assignment.Devices.OrEmpty(), devices.BusOrder);
        if (grants.IsEmpty || !grants.All(grant => grant.IsWhole && gpus.Uuids.Contains(grant.Uuid))) return null;
        var own = grants.Select(grant => grant.Uuid).ToHashSet();
        var isContained = assignment.Run.Template.Image is not null;
        var isFiltered = !isContained && confinement?.HidesOtherGpus(own) == true;

        // The filter opens and closes the GPUs of a gang's other members as those come and go.
        if (isFiltered && assignment.GangNodes.OrEmpty().Count(other => other == node) > 1) return null;
        if (!isContained && !isFiltered && !gpus.IsComplete) return null;
        var open = isContained || isFiltered ? gpus.Uuids.RemoveAll(uuid => !own.Contains(uuid)) : gpus.Uuids;
        return [.. grants.Select(grant => open.IndexOf(grant.Uuid))];
    }
}
