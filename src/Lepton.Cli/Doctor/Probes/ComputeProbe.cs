using System.Text.Json.Nodes;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor.Probes;

/// <summary>Has a node's agent run its compute check on each free GPU, and judges the verdicts.</summary>
internal static class ComputeProbe
{
    /// <summary>The agent checks its free GPUs before it starts a task with this variable.</summary>
    private const string Variable = "DOCTOR_CHECK_GPUS";

    public static async Task<IEnumerable<Finding>> Run(ProbeJobs jobs, NodeDetail node, string check)
    {
        if (node.DriverVersion is null || !Gpus(node.Devices).Any()) return [];
        var before = (await jobs.Devices(node.Id, _ => true)).ToDictionary(gpu => gpu.Uuid, gpu => gpu.Check?.At);
        var spec = jobs.Spec("gpu-compute", "true", node);
        spec["run"]!["env"] = new JsonObject { [Variable] = "1" };
        if ((await jobs.Run(spec)).Unfinished(check, "Read the agent's log.") is { } unfinished) return [unfinished];

        // The region may hear of the verdicts a moment after the job's end.
        bool IsNew(DeviceDetail gpu) => gpu.Check is { } made && made.At != before.GetValueOrDefault(gpu.Uuid);
        var after = await jobs.Devices(node.Id, now => Gpus(now).All(gpu => IsNew(gpu) || gpu.Granted > 0));
        return Judge(check, [.. Gpus(after)], IsNew);
    }

    /// <summary>GPUs with the same verdict share a finding.</summary>
    public static IEnumerable<Finding> Judge(string check, List<DeviceDetail> gpus, Func<DeviceDetail, bool> isNew) =>
        from gpu in gpus
        let verdict = isNew(gpu) || IsFailure(gpu.Check?.Outcome) ? gpu.Check : null
        group gpu.Uuid by (verdict?.Outcome, verdict?.Message) into same
        let which = same.Count() == gpus.Count && gpus.Count > 1 ? $"all {gpus.Count} GPUs" : string.Join(", ", same)
        select same.Key switch
        {
            (null, _) or (_, null) =>
                Finding.Skip(check, $"a task holds {which}", "Repeat it on a free GPU."),
            ("Passed", _) => Finding.Ok(check, $"the test kernel gives the right result on {which}"),
            ("InUse", var why) => Finding.Skip(check, $"another program uses {which}", why),
            var (outcome, why) when IsFailure(outcome) => Finding.Fail(check, $"the check has closed {which}", why),
            var (_, why) => Finding.Warn(check, $"no test kernel has run on {which}", why),
        };

    private static bool IsFailure(string? outcome) => outcome is "WrongResult" or "Failed" or "DriverFailed";

    /// <summary>A GPU in MIG mode is checked through its instances.</summary>
    private static IEnumerable<DeviceDetail> Gpus(IReadOnlyList<DeviceDetail> all) => all.Where(device =>
        device is { Kind: "Gpu", Emulated: false } && all.All(other => other.Parent != device.Uuid));
}
