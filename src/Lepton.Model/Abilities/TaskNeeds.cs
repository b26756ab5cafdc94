using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>
/// Derives the abilities that a task needs. An older agent or silo skips the fields that it does not know, so each
/// field that one of them must act on has a line here.
/// </summary>
internal static class TaskNeeds
{
    private static readonly ImmutableArray<Need> Needs =
    [
        new(Ability.Apptainer, task => TaskImages.IsFile(task.Image)),
        new(Ability.BatchScript, BatchScripts.IsOne),
        new(Ability.Buddy, task => task.HasBuddy, OfAgent: false),
        new(Ability.CheckpointFolder, task => task.CheckpointFolder is not null),
        new(Ability.Copy, task => task.CopyTarget is not null),
        new(Ability.DisconnectPause, task => task.Disconnect?.Then == DisconnectAction.Pause),
        new(Ability.DisconnectRun, task => task.Disconnect?.Then == DisconnectAction.Run),
        new(Ability.EarlyStopping, task => task.EarlyStopping is not null),
        new(Ability.EntryPoint, task => task.UsesEntryPoint),
        new(Ability.Files, task => task.Files is not null),
        new(Ability.FirstIndex, task => task.FirstIndex != 0),
        new(Ability.GangAddress, task => task.IsGang && !task.InAgentNoOp),
        new(Ability.GangRoles, task => task.Gang is { Roles.IsEmpty: false } or { EndsWith: not null }),
        new(Ability.Hub, task => task.ReadsHub),
        new(Ability.Inputs, task => task.ReadsStores),
        new(Ability.JobOutputs, task => task.Inputs.OrEmpty().Any(input => OutputUri.Parse(input.Uri) is not null)),
        new(Ability.Map, task => task.Map is not null || task.ReadsMaps is not null),
        new(Ability.MapTables, task => task.Map is { IsTable: true }),
        new(Ability.MapTablesV2, task => task.Map?.Table is not null),
        new(Ability.MaxEgress, task => task.MaxEgressUsdMicros is not null, OfAgent: false),
        new(Ability.MaxMoves, task => task.MaxMoves is not null, OfAgent: false),
        new(Ability.MemoryGrowth, task => task.MemoryGrowth is not null),
        new(Ability.Progress, task => task.Progress is not null),
        new(Ability.ProgressPattern, task => task.ProgressPattern is not null),
        new(Ability.Requeue, task => task.MaxRequeues > 0),
        new(Ability.Results, task => task.ReadsResults),
        new(Ability.ResumeArgs, task => task.ResumeArgs is not null),
        new(Ability.Script, task => task.Script is not null),
        new(Ability.Secrets, task => task.Secrets is { Count: > 0 }),
        new(Ability.Service, task => task.Replica is not null),
        new(
            Ability.ServiceProbe,
            task => task.Replica is not (null or { ReadyHeaders: null, ReadyBody: null, FailAfter: null })),
        new(Ability.Setup, task => task.Setup is not null),
        new(Ability.SetupExtras, task => task.Setup is { Extras.IsDefaultOrEmpty: false }),
        new(Ability.SharedCheckpoints, task => task.CheckpointShared == true),
        new(Ability.Speed, task => task.Speed is { OptimizesCost: true }, OfAgent: false),
        new(Ability.SplitKey, task => task.UsesSplitKey),
        new(Ability.Spot, task => task.Spot != SpotChoice.Never, OfAgent: false),
        new(Ability.StopSignal, task => task.StopSignal is not null),
        new(Ability.Volumes, task => task.Volumes is not null),
        new(Ability.WholeNode, task => task.TakesWholeNode, OfAgent: false),
        new(Ability.Workspace, task => task.IsWorkspace()),
        // An image brings its own tools.
        new(Ability.SetupMicromamba, task => task is { Image: null, Setup.Kind: SetupKind.Conda }),
        new(Ability.SetupUv, task => task is { Image: null, Setup.Kind: SetupKind.UvLock or SetupKind.Requirements }),
    ];

    /// <summary>The abilities of a silo of this version: it keeps these fields and places tasks by them.</summary>
    public static ImmutableArray<string> All { get; } = [.. Needs.Select(need => need.Name)];

    /// <summary>Every ability that a task can need of an agent.</summary>
    public static ImmutableArray<string> AllOfAgents { get; } =
        [.. Needs.Where(need => need.OfAgent).Select(need => need.Name)];

    /// <summary>What the agent that runs the task must be able to do.</summary>
    public static ImmutableArray<string> OfAgent(TaskTemplate task) =>
        Of(task, agentOnly: true).AddRange(VolumeAbilities.Needed(task));

    /// <summary>What the silo of a region must know to take the task. It knows any volume by one name.</summary>
    public static ImmutableArray<string> OfSilo(TaskTemplate task) => Of(task, agentOnly: false);

    private static ImmutableArray<string> Of(TaskTemplate task, bool agentOnly)
    {
        ImmutableArray<string> names = [];
        foreach (var need in Needs)
        {
            if ((need.OfAgent || !agentOnly) && need.Applies(task)) names = names.Add(need.Name);
        }

        return names;
    }

    /// <param name="OfAgent">False if only the silo acts on the field.</param>
    private sealed record Need(string Name, Func<TaskTemplate, bool> Applies, bool OfAgent = true);
}
