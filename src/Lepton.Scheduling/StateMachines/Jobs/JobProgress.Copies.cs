using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <content>Tasks with copies: the result of one counts, and the others take no part in what comes of the job.</content>
internal sealed partial class JobProgress
{
    /// <summary>Copies that are named when they made another result.</summary>
    private const int NamedAtMost = 10;

    /// <summary>What copies made that ended well.</summary>
    private readonly SortedDictionary<int, ImmutableArray<ArtifactRef>> _results = [];

    /// <summary>False for whoever only reads along: the job alone chooses.</summary>
    private bool _judges = true;

    /// <summary>Of tasks with copies, the copies that count, in order.</summary>
    public ImmutableArray<int> Accepted { get; private set; } = [];

    /// <summary>Copies that made something else than the one that counts, in words; null: none.</summary>
    public string? Dissent
    {
        get
        {
            var others = _results.Keys.Where(Differs).ToList();
            if (others.Count == 0) return null;
            var more = others.Count > NamedAtMost ? $" and {others.Count - NamedAtMost} more" : "";
            var which = $"{(others.Count == 1 ? "task" : "tasks")} {string.Join(", ", others.Take(NamedAtMost))}{more}";
            return $"{which} produced a different result than most copies; a device or a machine may be faulty"
                + Unable(others);
        }
    }

    /// <summary>True when no copy of the task counts yet; false for a task without copies.</summary>
    public bool IsUndecided(int index)
    {
        var group = GroupAt(index).Group;
        return group.Copies is not null && group.Counting(index, Accepted) is null;
    }

    /// <summary>The copy that counts instead of this one, or without this comparison; null: none does, or it does itself.</summary>
    public int? SupersededBy(int index) =>
        GroupAt(index).Group.Counting(index, Accepted) is { } counts && counts != index ? counts : null;

    /// <summary>
    /// Other copies of a task that have neither an outcome nor a result, and comparisons of its copies that are not over.
    /// </summary>
    public ImmutableArray<int> OpenBeside(int index) => [.. Beside(index).Where(IsOpen), .. OpenComparisons(index)];

    /// <summary>Of several copies, this one counts from now on, whatever comes of the others.</summary>
    public void Accept(int index)
    {
        if (!IsUndecided(index)) return;
        Accepted = Accepted.Insert(~Accepted.BinarySearch(index), index);
        foreach (var other in Beside(index).Where(i => _marks[i] == TaskMark.Cancelled || _results.ContainsKey(i))
            .Concat(ComparisonsOf(index).Where(i => _marks[i] == TaskMark.Cancelled)))
        {
            Mark(GroupAt(other), other, TaskMark.Superseded);
        }
    }

    /// <summary>Chooses among results that were read and not chosen from. Returns the groups that became ready.</summary>
    public ImmutableArray<TaskGroup> Choose()
    {
        _judges = true;
        SettleSizes();
        return [.. Settle(), .. _results.Keys.ToList().Where(IsUndecided).SelectMany(index => Judge(GroupAt(index), index, ""))];
    }

    /// <summary>What the copies of a task that are over make of it.</summary>
    /// <param name="words">What became of the last one, if it was nothing good.</param>
    private ImmutableArray<TaskGroup> Judge(GroupState group, int index, string words)
    {
        var copies = group.Group.CopiesOf(index);
        if (_lost.Contains(copies.First)) return [];
        var all = Enumerable.Range(copies.First, copies.Count);
        var results = all.Where(_results.ContainsKey).ToList();
        if (results.Count > 0 && !_judges) return [];
        var election = ElectionOf(group, copies);
        if (election.Winner() is { } counts)
        {
            Accept(counts);
            return End(counts, TaskPhase.Succeeded, "", _results[counts]);
        }

        if (all.Any(IsOpen) || !election.Wanted().IsEmpty) return [];
        _lost.Add(copies.First);
        foreach (var unused in results) Mark(group, unused, TaskMark.Failed);
        var most = results.Count == 0 ? words
            : $"tasks {copies.First} to {copies.First + copies.Count - 1} are copies, and most of them do not agree on a "
            + $"result{Unable([copies.First])}";
        group.Blame(index, all.Any(i => _marks[i] == TaskMark.Failed), most);
        return Settle();
    }

    private bool Differs(int copy)
    {
        if (SupersededBy(copy) is not { } counts || !_results.TryGetValue(counts, out var counting)) return false;
        var group = GroupAt(copy);
        var made = new KeyValuePair<int, ImmutableArray<ArtifactRef>>(copy, _results[copy]);
        return ElectionOf(group, group.Group.CopiesOf(copy)).AreEqual(made, new(counts, counting)) == false;
    }

    /// <summary>The first comparison of these copies that came to no answer, for people; empty: all did.</summary>
    private string Unable(IEnumerable<int> copies)
    {
        if (_unable.Count == 0) return "";
        var failed = copies.SelectMany(ComparisonsOf).Where(_unable.ContainsKey).Take(1).ToList();
        return failed.Count == 0 ? "" : $". They could not all be compared: {_unable[failed[0]]}";
    }

    private bool IsOpen(int index) => _marks[index] == TaskMark.Open && !_results.ContainsKey(index);

    private IEnumerable<int> Beside(int index)
    {
        var group = GroupAt(index).Group;
        if (group.Template.IsElasticGang) return NotNeeded(group, index);
        if (group.Template.Map is not null) return Enumerable.Range(group.First, group.Count);
        var copies = group.CopiesOf(index);
        return Enumerable.Range(copies.First, copies.Count).Where(i => i != index);
    }

    private int FailedBeside(int index) => GroupAt(index).IsMap
        ? 0
        : Beside(index).Concat(ComparisonsOf(index)).Count(i => _marks[i] == TaskMark.Failed);
}
