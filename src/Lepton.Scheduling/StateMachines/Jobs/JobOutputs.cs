using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>Has the outputs of a job's accepted tasks published. The job ends only when that is over.</summary>
/// <remarks>Each task stores its publication, so the task rows tell after a restart what is left.</remarks>
internal sealed class JobOutputs(JobId job, JobSpec spec)
{
    private const int AtATime = 16;

    private readonly HashSet<int> _met = [];

    /// <summary>Tasks that have succeeded, of which the job has not said yet whether they count.</summary>
    private readonly List<int> _undecided = [];
    private readonly Queue<int> _due = [];
    private readonly HashSet<int> _asked = [];
    private (int Index, string Words)? _failure;

    public int Open => _due.Count + _asked.Count;

    public string? Failure => _failure?.Words;

    public string? Progress => Open == 0 ? null : $"publishing the outputs of {Counted.Of(Open, "task")}";

    /// <summary>Returns null for a job that publishes nothing.</summary>
    public static JobOutputs? Of(JobId job, JobSpec spec) =>
        spec.Groups.Any(group => group.Template.OutputsTo is not null) ? new JobOutputs(job, spec) : null;

    /// <summary>Null when the region lists a store for each prefix, in which the team may write.</summary>
    public static Refused? Unlisted(JobId job, JobSpec spec, RegionSettings settings)
    {
        // A key may lead into a store that is nested in the prefix.
        var places = from step in spec.Groups
                     from input in (step.Template.UsesSplitKey ? step.Inputs : []).DefaultIfEmpty()
                     select (step.Template, input);
        foreach (var (template, input) in places)
        {
            if (OutputPlaces.Of(job, template, 0, input) is not { } prefix) continue;
            var stores = settings.Stores.OrEmpty();
            var store = ObjectUri.Parse(prefix) is { IsPrefix: true } uri ? StoreName.Of(stores, uri) : null;
            if (store?.IsWritable != true || !store.Takes(spec.Tenant))
            {
                var open = stores.Where(one => one.IsWritable && one.Takes(spec.Tenant)).Select(one => one.Prefix);
                return new Refused(
                    RefusalCode.Invalid,
                    $"outputsTo: team {spec.Tenant} may not write to {template.OutputsTo} in region {settings.Region}.",
                    open.Any()
                        ? $"Use a prefix below one of: {string.Join(", ", open)}."
                        : "An operator lists writable stores in the region file: see data-outputs.md.");
            }

            if (spec.Residency is { } residency && !residency.Allows(store.Region))
            {
                return new Refused(
                    RefusalCode.Invalid,
                    $"outputsTo: {store.Prefix} lies in {store.Region}, and the job may be in {residency} only.",
                    "Name a store within its residency.");
            }
        }

        return null;
    }

    /// <summary>What was owed before the restart is asked anew.</summary>
    public void Restore(IEnumerable<TaskRow> rows, Effects effects)
    {
        effects.Drop(static (_, message) => message is PublishOutputs);
        foreach (var row in rows.Where(row => row.Phase == TaskPhase.Succeeded))
        {
            if (row.Publication is { } over) Answered(row.Task.Index, over);
            else Succeeded(row.Task.Index);
        }
    }

    public void Succeeded(int index)
    {
        var publishes = spec.GroupOf(index).Template is { OutputsTo: not null, Map: null };
        if (publishes && _met.Add(index)) _undecided.Add(index);
    }

    public void Answered(int index, Reply reply)
    {
        _met.Add(index);
        _asked.Remove(index);
        var why = reply is Publication over ? over.Failure : Replies.TextOf(Address.Of(new TaskId(job, index)), reply);
        if (why is null || _failure?.Index < index) return;
        var group = spec.GroupOf(index);
        var what = group.Template.Map is null ? $"outputs of task {index}" : $"results of {group.Name}";
        _failure = (index, $"the {what} were not published: {why}");
    }

    /// <summary>Asks the next tasks. One of them is always owed, so a restart of the region wakes the job.</summary>
    public void Go(JobProgress progress, ImmutableArray<MapState> maps, Effects effects)
    {
        foreach (var map in maps.OrEmpty().Where(map => map is { IsOver: true, Aborted: null }))
        {
            var step = spec.Groups.First(group => group.Name == map.Step);
            if (step.Template.OutputsTo is null || !_met.Add(step.First)) continue;
            if (map.Publication is { } over) Answered(step.First, over);
            else _due.Enqueue(step.First);
        }

        foreach (var index in _undecided.Where(index => progress.MarkOf(index) == TaskMark.Succeeded))
        {
            if (spec.GroupOf(index).Publishes(index, progress.Accepted)) _due.Enqueue(index);
        }

        _undecided.RemoveAll(index => progress.MarkOf(index) != TaskMark.Open);
        while (_asked.Count < AtATime && _due.TryDequeue(out var index))
        {
            var (task, group) = (new TaskId(job, index), spec.GroupOf(index));
            var prefix = OutputPlaces.Of(job, group.Template, group.PlaceOf(index), group.InputOf(index))!;
            _asked.Add(index);
            var publisher = group.Template.Map is null ? Address.Of(task) : Address.Of(job);
            effects.Send(publisher, new PublishOutputs(task, prefix), SendMode.Owed);
        }
    }

    public void GiveUp(Effects effects)
    {
        effects.Drop(static (_, message) => message is PublishOutputs);
        _due.Clear();
        _asked.Clear();
    }
}
