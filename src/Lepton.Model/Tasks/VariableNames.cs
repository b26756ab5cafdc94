namespace Lepton.Model;

/// <summary>Environment variables that have a meaning here, told apart by who decides about their value.</summary>
public static class VariableNames
{
    /// <summary>What begins so is set by the agent alone.</summary>
    public const string OwnPrefix = "LEPTON_";

    /// <summary>Folder whose files are kept as checkpoints. A spec may say otherwise; <see cref="OwnCheckpointFolder"/> has it in any case.</summary>
    public const string CheckpointFolder = "CHECKPOINT_DIR";

    /// <summary>Folder with the checkpoint to begin from, where there is one. As <see cref="CheckpointFolder"/>.</summary>
    public const string RestoreFolder = "RESTORE_FROM";

    public const string OwnCheckpointFolder = OwnPrefix + CheckpointFolder;

    public const string OwnRestoreFolder = OwnPrefix + RestoreFolder;

    /// <summary>Set for every task: they show it the devices that it was granted, and no others.</summary>
    private static readonly HashSet<string> s_devices = new(StringComparer.Ordinal)
    {
        "CUDA_VISIBLE_DEVICES", "NVIDIA_VISIBLE_DEVICES", "CUDA_DEVICE_ORDER",
        "CUDA_MPS_PIPE_DIRECTORY", "CUDA_MPS_ACTIVE_THREAD_PERCENTAGE", "CUDA_MPS_PINNED_DEVICE_MEM_LIMIT",
    };

    /// <summary>What other vendors' libraries read for the same purpose; inventories of declared devices set them.</summary>
    private static readonly HashSet<string> s_declared = new(StringComparer.Ordinal)
    {
        "TPU_VISIBLE_CHIPS", "TPU_VISIBLE_DEVICES", "ROCR_VISIBLE_DEVICES", "HIP_VISIBLE_DEVICES", "GPU_DEVICE_ORDINAL", "ZE_AFFINITY_MASK", "ONEAPI_DEVICE_SELECTOR",
        "NEURON_RT_VISIBLE_CORES", "HABANA_VISIBLE_DEVICES", "HABANA_VISIBLE_MODULES", "ASCEND_VISIBLE_DEVICES", "ASCEND_RT_VISIBLE_DEVICES",
    };

    /// <summary>How the name of a parameter or group is written in the name of a variable.</summary>
    internal static string PartOf(string name) => name.Replace('-', '_').Replace('.', '_').ToUpperInvariant();

    /// <summary>True for a variable that the agent sets for every task, also for those without devices.</summary>
    public static bool IsOfDevices(string name) => s_devices.Contains(name);

    /// <summary>True for a variable that a node may set for a task with devices.</summary>
    public static bool IsOfDeclaredDevices(string name) => s_declared.Contains(name);
}
