using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Isolation;
using Lepton.Model;

namespace Lepton.Agent.Devices;

/// <summary>Names GPUs by index in CUDA_VISIBLE_DEVICES, because vLLM and DeepSpeed read only numbers.</summary>
/// <remarks>CUDA counts the GPUs that a process can open, in bus order. UUIDs stay where that is uncertain.</remarks>
internal sealed class DeviceIndexHook(
    Assignment assignment, NodeId node, IAttemptDevices devices, Confinement? confinement) : IAttemptHook
{
    /// <summary>Images run with Apptainer, whose containers see what a process task sees.</summary>
    public bool HasApptainer { get; init; }

    /// <summary>Under WSL2, all GPUs are behind this one file. No container or filter can hide one of them.</summary>
    public string WslDevice { get; init; } = "/dev/dxg";

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        // A client of MPS counts the GPUs of its daemon.
        if (!draft.Variables.ContainsKey("CUDA_MPS_PIPE_DIRECTORY") && Indexes() is { } indexes)
        {
            draft.Variables["CUDA_VISIBLE_DEVICES"] = string.Join(',', indexes);
        }

        return Task.CompletedTask;
    }

    private List<int>? Indexes()
    {
        var (grants, gpus) = (assignment.Devices.OrEmpty(), devices.BusOrder);
        if (grants.IsEmpty || !grants.All(grant => gpus.Uuids.Contains(grant.Uuid))) return null;
        var own = grants.Select(grant => grant.Uuid).ToHashSet();
        var canHide = !File.Exists(WslDevice);
        var isContained = canHide && assignment.Run.Template.Image is not null && !HasApptainer;
        var isFiltered = canHide && !isContained && confinement?.HidesOtherGpus(own) == true;

        // The filter keeps the GPUs of a gang's other members open. Indexes need all of them to be known.
        if (isFiltered && assignment.GangNodes.OrEmpty().Count(other => other == node) > 1)
        {
            var ofGang = assignment.GangDevices.OrEmpty();
            if (ofGang.IsEmpty || !ofGang.All(gpus.Uuids.Contains)) return null;
            own.UnionWith(ofGang);
        }

        if (!isContained && !isFiltered && !gpus.IsComplete) return null;
        var open = isContained || isFiltered ? gpus.Uuids.RemoveAll(uuid => !own.Contains(uuid)) : gpus.Uuids;
        return [.. grants.Select(grant => open.IndexOf(grant.Uuid))];
    }
}
