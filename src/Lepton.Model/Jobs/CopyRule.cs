using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Which of several results of one task counts.</summary>
[GenerateSerializer, Alias("CopyChoice")]
public enum CopyChoice
{
    /// <summary>The first good one.</summary>
    First,

    /// <summary>One that more than half of the copies agree on.</summary>
    Majority,
}

/// <summary>So many copies of each task run, each a task of its own, and the result of one counts.</summary>
[GenerateSerializer, Immutable, Alias("CopyRule")]
public sealed record CopyRule([property: Id(0)] int Count, [property: Id(1)] CopyChoice Choice)
{
    /// <summary>The output by which copies agree; null: they are not compared.</summary>
    [Id(2)] public string? Result { get; init; }

    /// <summary>
    /// Results whose SHA-256 differ may be equal all the same: a program compares them, in the group that
    /// <see cref="Comparison"/> ties to this one.
    /// </summary>
    [Id(3)] public bool ByProgram { get; init; }
}

/// <summary>
/// The tasks of a group compare what copies of another one's tasks made, two at a time: one task for each pair.
/// </summary>
/// <param name="Group">The group whose copies are compared.</param>
/// <param name="First">Index of its first task.</param>
/// <param name="Copies">Copies of each of its tasks.</param>
/// <param name="Result">The output that is compared.</param>
[GenerateSerializer, Immutable, Alias("Comparison")]
public sealed record Comparison(
    [property: Id(0)] string Group,
    [property: Id(1)] int First,
    [property: Id(2)] int Copies,
    [property: Id(3)] string Result)
{
    /// <summary>Exit code by which the program says that two results are different. 0: they are equal.</summary>
    public const int Different = 1;

    /// <summary>Tasks that compare the copies of one task.</summary>
    public int Pairs => PairsOf(Copies);

    public static int PairsOf(int copies) => copies * (copies - 1) / 2;

    /// <summary>Place, among those of one task, of the comparison of two copies: 0 with 1, 0 with 2, 1 with 2, and so on.</summary>
    public static int NumberOf(int one, int other) => PairsOf(Math.Max(one, other)) + Math.Min(one, other);

    /// <summary>The two copies of a task that a comparison is about, the lower one first.</summary>
    public static (int One, int Other) PairAt(int number)
    {
        var other = 1;
        while (PairsOf(other + 1) <= number) other++;
        return (number - PairsOf(other), other);
    }
}

/// <summary>What the record of a copy means, once its job has said which copies count.</summary>
public static class Copies
{
    /// <param name="group">Of the task.</param>
    /// <param name="index">Of the task in its job.</param>
    /// <param name="accepted">Indexes of the copies that count, in order, as the row of the job has them.</param>
    /// <returns>
    /// The copy that counts, also for a comparison of copies; null: none does yet, or the task has no copies.
    /// For a worker of a map that is over, it is the end of the group: no worker is needed any more.
    /// </returns>
    public static int? Counting(this TaskGroup group, int index, ImmutableArray<int> accepted)
    {
        if (group.Template.Map is not null) return accepted.OrEmpty().Contains(group.First) ? group.End : null;
        if (group.LastNeeded(index, accepted) is { } last) return Math.Min(index, last);
        if ((group.Copies is null && group.Compares is null) || accepted.IsDefaultOrEmpty) return null;
        var copies = group.CopiesOf(index);
        var at = accepted.BinarySearch(copies.First);
        if (at < 0) at = ~at;
        return at < accepted.Length && accepted[at] < copies.First + copies.Count ? accepted[at] : null;
    }

    /// <summary>
    /// What a superseded task says of itself: a copy, a comparison that was not needed any more, or a member of an elastic gang.
    /// </summary>
    /// <param name="counts">The copy that counts; of an elastic gang, the last member that was needed.</param>
    public static string WhySuperseded(this TaskGroup group, int counts) => group.Template.IsElasticGang
        ? group.WhyNotNeeded(counts)
        : group.Template.Map is not null
        ? "Not needed: its map is over."
        : group.Compares is null
        ? $"The result of task {counts}, another copy of it, was accepted."
        : $"The result of task {counts} was accepted without it.";

    /// <summary>What people are told of a copy whose state is not that of its own record; null: what the record says.</summary>
    /// <param name="phase">As its own record says.</param>
    /// <param name="seen">As <see cref="Seen"/> says.</param>
    public static string? Why(this TaskGroup group, int index, TaskPhase phase, TaskPhase seen, ImmutableArray<int> accepted) =>
        phase == seen || phase is not (TaskPhase.Succeeded or TaskPhase.Cancelled) ? null
        : group.Counting(index, accepted) is { } counts ? group.WhySuperseded(counts)
        : seen == TaskPhase.Failed ? "Most copies of it do not agree on a result."
        : "Its result waits for those of other copies.";

    /// <summary>Whether the outputs of a task are those of its job: of several copies, only the one that counts.</summary>
    public static bool Publishes(this TaskGroup group, int index, ImmutableArray<int> accepted) =>
        group.Compares is null && (group.Copies is null || group.Counting(index, accepted) == index);

    /// <summary>
    /// The state of a task as people see it. A copy that has its result is over when the job has chosen; one that had to
    /// give way, or whose result came too late, is superseded.
    /// </summary>
    /// <param name="phase">As its own record says.</param>
    /// <param name="isJobOver">Nothing will be chosen any more.</param>
    public static TaskPhase Seen(
        this TaskGroup group, int index, TaskPhase phase, ImmutableArray<int> accepted, bool isJobOver)
    {
        var isNeedless = group.LastNeeded(index, accepted) < index
            || (group.Template.Map is not null && group.Counting(index, accepted) is not null);
        if (isNeedless && phase == TaskPhase.Cancelled) return TaskPhase.Superseded;
        if (phase is not (TaskPhase.Succeeded or TaskPhase.Cancelled)) return phase;
        if (group.Compares is not null && phase == TaskPhase.Succeeded) return phase;
        if (group.Copies is null && group.Compares is null) return phase;
        if (group.Counting(index, accepted) is { } counts) return counts == index ? phase : TaskPhase.Superseded;
        if (phase == TaskPhase.Cancelled) return phase;
        return isJobOver ? TaskPhase.Failed : TaskPhase.Stopping;
    }
}
