namespace Lepton.Client;

/// <summary>How many equal tasks.</summary>
public sealed record SpecArray(int Count)
{
    /// <summary>The index of the first one. Default: 0.</summary>
    public int? First { get; init; }

    /// <summary>Tasks that run at one time, at most.</summary>
    public int? Parallelism { get; init; }

    public static implicit operator SpecArray(int count) => new(count);
}

/// <summary>How many members start together.</summary>
public sealed record SpecGang(int Size)
{
    public bool? SameRegion { get; init; }

    /// <summary>Members that are enough to start.</summary>
    public int? MinAvailable { get; init; }

    /// <summary>Members may run on different GPU models.</summary>
    public bool? MixedModels { get; init; }

    /// <summary>Members with different programs or resources. Their counts add up to the size.</summary>
    public IReadOnlyList<SpecRole>? Roles { get; init; }

    /// <summary>A role, or <c>first</c>. When it has succeeded, the other members are stopped.</summary>
    public string? EndsWith { get; init; }

    /// <summary>All roles share one rendezvous, one count of ranks and one checkpoint.</summary>
    public bool? SharedWorld { get; init; }

    /// <summary>Only the first member runs the command, and its mpirun starts ranks on the others.</summary>
    public bool? Mpi { get; init; }

    /// <summary>A gang with these roles, in the order of their ranks.</summary>
    public static SpecGang Of(params IReadOnlyList<SpecRole> roles) =>
        new(roles.Sum(role => role.Count)) { Roles = roles };

    public static implicit operator SpecGang(int size) => new(size);
}

/// <summary>Equal members of a gang. They inherit from the gang what they leave out.</summary>
public sealed record SpecRole(string Name, int Count = 1)
{
    /// <summary>A member whose program fails is restarted while the others keep running.</summary>
    public bool? RestartAlone { get; init; }

    public SpecRun? Run { get; init; }

    public SpecSetup? Setup { get; init; }

    public SpecResources? Resources { get; init; }

    /// <summary>Only its node selector, constraints and tolerations may be set.</summary>
    public SpecPlacement? Placement { get; init; }
}

/// <summary>How many copies of a task run, and which of them counts.</summary>
public sealed record SpecRedundancy(int Copies)
{
    /// <summary><c>node</c>, <c>rack</c>, <c>zone</c> or <c>region</c>: no two copies run in the same one.</summary>
    public string? Spread { get; init; }

    /// <summary><c>first</c> or <c>majority</c>.</summary>
    public string? Accept { get; init; }

    /// <summary>The output on which a majority has to agree.</summary>
    public string? Result { get; init; }

    /// <summary>Says whether two results are equal; null: they are when their SHA-256 is.</summary>
    public SpecCompare? Compare { get; init; }

    public static implicit operator SpecRedundancy(int copies) => new(copies);
}

/// <summary>How many tasks run at a time.</summary>
/// <param name="Min">The minimum, which is scheduled like any other work.</param>
/// <param name="Max">The most that run while no other work waits for the capacity. Null means all tasks.</param>
public sealed record SpecElastic(int Min, int? Max = null)
{
    /// <summary>The only sizes at which a gang runs. They include its minimum and its size.</summary>
    public IReadOnlyList<int>? Sizes { get; init; }

    /// <summary>Which batch size stays when a gang is resized: <c>perMember</c> (default) or <c>global</c>.</summary>
    public string? Batch { get; init; }
}

/// <summary>How a task becomes many.</summary>
public sealed record SpecSplit
{
    /// <summary><c>count</c>, or <c>inputs</c>: one task for each.</summary>
    public required string By { get; init; }

    /// <summary>Name of the list of inputs.</summary>
    public string? Of { get; init; }

    public int? Count { get; init; }

    /// <summary>Globs such as <c>*.csv</c>. Only the objects of a prefix that match one get a task.</summary>
    public IReadOnlyList<string>? Include { get; init; }

    /// <summary>Globs such as <c>_SUCCESS</c>. The objects of a prefix that match one get no task.</summary>
    public IReadOnlyList<string>? Exclude { get; init; }

    public static SpecSplit ByCount(int count) => new() { By = "count", Count = count };

    public static SpecSplit ByInputs(string list) => new() { By = "inputs", Of = list };
}

/// <summary>A file, an object or a prefix that tasks read.</summary>
/// <param name="Uri">A URI of a store, <c>file://</c> and an absolute path, or <c>artifact:</c> and a SHA-256.</param>
/// <param name="Region">Where it lies.</param>
public sealed record SpecInput(string Uri, string? Region = null)
{
    /// <summary>Globs such as <c>*.safetensors</c>, which choose the files of an <c>hf://</c> folder.</summary>
    public IReadOnlyList<string>? Include { get; init; }
}
