using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>
/// Derives the abilities that a task needs: what only some machines offer, and each field that an agent or silo of the
/// previous release must act on, but would skip.
/// </summary>
internal static class TaskNeeds
{
    private static readonly ImmutableArray<Need> Needs =
    [
        new(Ability.Apptainer, task => TaskImages.IsFile(task.Image)),
        new(Ability.EntryPoint, task => task.UsesEntryPoint),
        new(Ability.SharedCheckpoints, task => task.CheckpointShared == true),
        new(Ability.Volumes, task => task.Volumes is not null),
        // An image brings its own tools.
        new(Ability.SetupMicromamba, task => task is { Image: null, Setup.Kind: SetupKind.Conda }),
        new(Ability.SetupUv, task => task is { Image: null, Setup.Kind: SetupKind.UvLock or SetupKind.Requirements }),
    ];

    /// <summary>The abilities of a silo of this version: it keeps these fields and places tasks by them.</summary>
    public static ImmutableArray<string> All { get; } = [.. Needs.Select(need => need.Name)];

    /// <summary>Every ability that a region can ask of an agent for a task.</summary>
    public static ImmutableArray<string> AllOfAgents { get; } =
        [.. Needs.Where(need => need.OfAgent).Select(need => need.Name), .. Ability.OfEveryAgent];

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
