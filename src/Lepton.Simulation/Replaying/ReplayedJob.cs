using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>Stands in for the machine of a job: it releases each group when the groups before it have ended.</summary>
internal sealed class ReplayedJob(JobId id, RecordedJob recorded)
{
    private readonly HashSet<string> _released = [];
    private readonly Dictionary<string, int> _open = recorded.Spec.Groups.ToDictionary(g => g.Name, g => g.Count);

    public ReplayedTask[] Tasks { get; } =
    [
        .. recorded.Runs.Select(
            (run, index) => new ReplayedTask(new TaskId(id, index), run, recorded.Spec.GroupOf(index).Template)),
    ];

    public JobSpec Spec => recorded.Spec;

    public bool IsOver => _open.Count == 0;

    /// <summary>The tasks, of which a gang has only its first member.</summary>
    public IEnumerable<ReplayedTask> Leaders => Tasks.Where((_, i) => Spec.GroupOf(i).GangOf(i).First == i);

    /// <summary>The time from when a job that is over could first start to its end.</summary>
    public double CompletionSeconds =>
        (Tasks.Max(task => task.EndedAt!.Value) - Tasks.Min(task => task.ReadyAt)).TotalSeconds;

    /// <summary>Null: no further group may start.</summary>
    public JobReady? Release(DateTimeOffset now)
    {
        var ready = Spec.Groups.Where(g => !g.DependsOn.Any(_open.ContainsKey) && _released.Add(g.Name)).ToList();
        foreach (var task in ready.SelectMany(group => Tasks[group.First..group.End]))
        {
            task.ReadyAt = task.Template.StartAfter is { } later && later > now ? later : now;
        }

        var ranges = ready.Select(group => new ReadyRange(group.Name, group.First, group.Count));
        return ready.Count == 0 ? null : new JobReady(id, Spec, recorded.ArrivedAt, [.. ranges], []);
    }

    /// <returns>Whether it was the last task of its group.</returns>
    public bool End(ReplayedAttempt last)
    {
        var (task, group) = (last.Task, Spec.GroupOf(last.Id.Task.Index));

        // The members that an elastic gang did not use end with its first one.
        var unused = task.Template.IsElasticGang && last.Gang is { } gang && gang.Members[0] == task.Id.Index
            ? Tasks[(gang.Members[^1] + 1)..(gang.First + task.Template.GangSize)]
            : [];
        foreach (var ended in unused.Append(task))
        {
            ended.Follow(task);
            ended.EndedAt = last.EndsAt;
        }

        return (_open[group.Name] -= unused.Length + 1) == 0 && _open.Remove(group.Name);
    }
}
