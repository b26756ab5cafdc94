using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What the spec of a gang says beyond its size.</summary>
[GenerateSerializer, Immutable, Alias("GangSpec")]
internal sealed record GangSpec
{
    /// <summary>The roles, in the order of their ranks. Empty if the spec names none.</summary>
    [Id(0)] public ImmutableArray<GangRole> Roles { get; init; } = [];

    /// <summary>The position of the role that the template describes. The template of a group has the first.</summary>
    [Id(1)] public int Role { get; init; }

    /// <summary>The ranks whose success ends the gang; null if all members must succeed.</summary>
    [Id(2)] public TaskRange? EndsWith { get; init; }

    /// <summary>The first member's mpirun starts processes on the other members of its world.</summary>
    [Id(3)] public bool RunsMpi { get; init; }

    /// <summary>A member gets only the checkpoint files that it has written itself.</summary>
    [Id(4)] public bool RestoresOwnFiles { get; init; }

    /// <summary>All roles train together, with one rendezvous and one checkpoint.</summary>
    [Id(5)] public bool SharesWorld { get; init; }
}

/// <summary>Equal members of a gang, with the fields of a template in which roles may differ.</summary>
[GenerateSerializer, Immutable, Alias("GangRole")]
internal sealed record GangRole(
    [property: Id(0)] string Name,
    [property: Id(1)] TaskRange Ranks,
    [property: Id(2)] bool RestartsAlone,
    [property: Id(3)] Demand Demand,
    [property: Id(4)] bool GetsCpuShare,
    [property: Id(5)] bool GetsMemoryShare,
    [property: Id(6)] ImmutableArray<string> Command,
    [property: Id(7)] string? Script,
    [property: Id(8)] string? Image,
    [property: Id(9)] bool UsesEntryPoint,
    [property: Id(10)] string? Workdir,
    [property: Id(11)] ImmutableSortedDictionary<string, string> Env,
    [property: Id(12)] ImmutableSortedDictionary<string, string>? Secrets,
    [property: Id(13)] TaskSetup? Setup,
    [property: Id(14)] ImmutableSortedDictionary<string, string> NodeSelector,
    [property: Id(15)] ImmutableArray<NodeRule> Constraints,
    [property: Id(16)] ImmutableArray<Toleration> Tolerations)
{
    public static GangRole Of(string name, TaskRange ranks, TaskTemplate task, bool restartsAlone = false) => new(
        name, ranks, restartsAlone, task.Demand, task.GetsCpuShare, task.GetsMemoryShare, task.Command, task.Script,
        task.Image, task.UsesEntryPoint, task.Workdir, task.Env, task.Secrets, task.Setup, task.NodeSelector,
        task.Constraints, task.Tolerations);

    public TaskTemplate ApplyTo(TaskTemplate task) => task with
    {
        Demand = Demand,
        GetsCpuShare = GetsCpuShare,
        GetsMemoryShare = GetsMemoryShare,
        Command = Command,
        Script = Script,
        Image = Image,
        UsesEntryPoint = UsesEntryPoint,
        Workdir = Workdir,
        Env = Env,
        Secrets = Secrets,
        Setup = Setup,
        NodeSelector = NodeSelector,
        Constraints = Constraints,
        Tolerations = Tolerations,
    };
}
