using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// A run of consecutive task indexes of a job with one template: what splitting makes of a named task.
/// Index <c>First + k</c> takes input <c>k / Combinations</c> and grid row <c>k % Combinations</c>, so tasks of one input lie side by side.
/// </summary>
[GenerateSerializer, Immutable, Alias("TaskGroup")]
public sealed record TaskGroup(
    [property: Id(0)] string Name,
    [property: Id(1)] int First,
    [property: Id(2)] int Count,
    [property: Id(3)] TaskTemplate Template,
    [property: Id(4)] ImmutableArray<InputRef> Inputs,
    [property: Id(5)] ImmutableArray<ImmutableSortedDictionary<string, string>> GridRows,
    [property: Id(6)] ImmutableArray<string> DependsOn)
{
    /// <summary>
    /// Each task is there several times; its copies lie side by side. Null: once.
    /// </summary>
    [Id(7)] public CopyRule? Copies { get; init; }

    /// <summary>Its tasks compare copies of another group's tasks; null: they are work of their own.</summary>
    [Id(8)] public Comparison? Compares { get; init; }

    /// <summary>The group has succeeded when all its tasks are over and this many succeeded; 0: all must.</summary>
    [Id(9)] public int MinSucceeded { get; init; }

    public int End => First + Count;

    /// <summary>Tasks of the group, copies counted once.</summary>
    public int Distinct => Count / Each;

    /// <summary>Tasks that lie side by side for one place in the group: its copies, or what compares these.</summary>
    private int Each => Compares?.Pairs ?? Copies?.Count ?? 1;

    public int Combinations => Math.Max(1, GridRows.Length);

    public bool Contains(int index) => index >= First && index < End;

    /// <summary>Place of a task in its group, from 0: what it reads as its index. Copies of one task have the same.</summary>
    public int PlaceOf(int index) => (index - First) / Each;

    /// <summary>A task and its copies; a task without copies is alone. Of a comparison: the copies that it is about.</summary>
    public TaskRange CopiesOf(int index)
    {
        if (Compares is { } of) return new TaskRange(of.First + (PlaceOf(index) * of.Copies), of.Copies);
        var count = Copies?.Count ?? 1;
        return new TaskRange(index - ((index - First) % count), count);
    }

    /// <summary>The template of a task, which in a gang depends on its role.</summary>
    internal TaskTemplate TemplateOf(int index) => Template.OfRank(index - First);

    public InputRef? InputOf(int index) => Inputs.IsDefaultOrEmpty ? null : Inputs[PlaceOf(index) / Combinations % Inputs.Length];

    public ImmutableSortedDictionary<string, string> GridOf(int index) =>
        GridRows.IsDefaultOrEmpty ? ImmutableSortedDictionary<string, string>.Empty : GridRows[PlaceOf(index) % Combinations];

    /// <summary>What makes this task differ from the others by its spec: its grid values and its input.</summary>
    public ImmutableSortedDictionary<string, string> ParametersOf(int index)
    {
        var grid = GridOf(index);
        if (Template.FirstIndex != 0)
        {
            grid = grid.SetItem("index", FormattableString.Invariant($"{Template.FirstIndex + PlaceOf(index)}"));
        }

        return InputOf(index) is { } input && !grid.ContainsKey("input") ? grid.Add("input", input.Uri) : grid;
    }
}
