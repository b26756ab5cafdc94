using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Agent;

/// <summary>The abilities that this agent reports. It gets only tasks whose needs are all in this list.</summary>
internal static class AgentAbilities
{
    public static ImmutableArray<string> All { get; } =
    [
        Ability.Apptainer,
        Ability.BatchScript,
        Ability.CheckpointFolder,
        Ability.Copy,
        Ability.DisconnectPause,
        Ability.DisconnectRun,
        Ability.EarlyStopping,
        Ability.EntryPoint,
        Ability.Files,
        Ability.FirstIndex,
        Ability.GangAddress,
        Ability.GangKey,
        Ability.GangRoles,
        Ability.Hub,
        Ability.Inputs,
        Ability.JobOutputs,
        Ability.Map,
        Ability.MapTables,
        Ability.MapTablesV2,
        Ability.MemoryGrowth,
        Ability.Prefetch,
        Ability.Progress,
        Ability.ProgressPattern,
        Ability.Requeue,
        Ability.Results,
        Ability.ResumeArgs,
        Ability.Script,
        Ability.Secrets,
        Ability.Service,
        Ability.ServiceProbe,
        Ability.Setup,
        Ability.SetupExtras,
        Ability.SetupMicromamba,
        Ability.SetupUv,
        Ability.SplitKey,
        Ability.StopSignal,
        Ability.Volumes,
        Ability.Workspace,
    ];

    /// <summary>The guard replaces a pod's entry point, and Kubernetes does not tell what that was.</summary>
    public static ImmutableArray<string> OfPods { get; } = All.Remove(Ability.EntryPoint).Remove(Ability.Apptainer);

    /// <summary>Without those whose program the machine lacks.</summary>
    public static ImmutableArray<string> With(Func<string, bool> hasProgram) => All.RemoveAll(ability =>
        (ability == Ability.Apptainer && !hasProgram(TaskImages.Apptainer))
        || (ability == Ability.SetupUv && !hasProgram("uv"))
        || (ability == Ability.SetupMicromamba && !hasProgram("micromamba")));
}
