using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Finds out, for one answer, what has become of the nodes on which records name working files.</summary>
internal sealed class HeldPlaces(MachineAsker asker)
{
    /// <summary>A silent region must not hold up the status of a task that has ended.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    private readonly Dictionary<NodeId, NodeRow?> _nodes = [];
    private readonly HashSet<RegionId> _silent = [];

    public async ValueTask<TaskRow?> Of(TaskRow? row, CancellationToken cancel)
    {
        if (row is null) return null;
        for (var i = 0; i < row.Attempts.OrEmpty().Length; i++)
        {
            if (row.Attempts[i] is not { End: { } end } attempt) continue;
            if (end is { WorkingFiles: null, Withheld: null }) continue;
            if (end.WorkingFiles is { } files) end = end with { WorkingFiles = await Of(row.Task, files, cancel) };
            end = end with { Withheld = await Of(end.Withheld, cancel) };
            row = row with { Attempts = row.Attempts.SetItem(i, attempt with { End = end }) };
        }

        return row with { EarlierWorkingFiles = await Of(row.Task, row.EarlierWorkingFiles, cancel) };
    }

    public async ValueTask<ImmutableArray<ArtifactRef>> Of(
        TaskId task, ImmutableArray<ArtifactRef> files, CancellationToken cancel)
    {
        if (!files.OrEmpty().Any(file => file.Held is not null)) return files;
        var (all, reused) = (new List<ArtifactRef>(), new Dictionary<AttemptId, bool>());
        foreach (var file in files)
        {
            // A retry has copied the record, and the node reports only to the task that ran.
            if (file.Held is { Attempt: var ran } && ran.Task != task)
            {
                if (!reused.TryGetValue(ran, out var isKnown))
                {
                    var first = await asker.Try<TaskDescription>(
                        Address.Of(ran.Task), new DescribeTask(ran.Task), cancel);
                    var now = first?.Row?.Attempts.FirstOrDefault(one => one.Number == ran.Number)?.End?.WorkingFiles;
                    all.AddRange(await Of(ran.Task, now ?? [], cancel));
                    reused[ran] = isKnown = now is not null;
                }

                if (isKnown) continue;
            }

            all.Add(file with { Held = await Of(file.Held, cancel) });
        }

        return [.. all];
    }

    public async ValueTask<HeldPlace?> Of(HeldPlace? place, CancellationToken cancel)
    {
        if (place is null or { IsLost: true }) return place;
        var node = place.Node;
        if (!_nodes.ContainsKey(node) && !_silent.Contains(node.Region))
        {
            try
            {
                var asked = asker.Find<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel);
                _nodes[node] = (await asked.WaitAsync(s_patience, cancel))?.Row;
            }
            catch (Exception silent) when (silent is LeptonException or TimeoutException)
            {
                _silent.Add(node.Region);
            }
        }

        return _nodes.TryGetValue(node, out var row) ? place.By(row) : place with { IsSilent = true };
    }

    /// <summary>Says which working files cannot be downloaded, and why; null: all can.</summary>
    /// <param name="note">What the agent has said of the files that it withholds.</param>
    public static string? Note(ImmutableArray<ArtifactRef> files, string? note, HeldPlace? withheld)
    {
        if (note is not null && withheld is { Node: var node })
        {
            note += withheld.IsLost ? $"; they were lost with {node}" : "; nothing copies them from there";
        }

        var away = files.Where(file => file.Held is { IsLost: true } or { IsSilent: true })
            .GroupBy(file => (file.Held!.Node, file.Held.IsLost))
            .Select(same => same.Key.IsLost
                ? $"lost with {same.Key.Node}: {Named([.. same])}"
                : $"only on {same.Key.Node}, which does not answer: {Named([.. same])}");
        return string.Join("; ", away.Append(note).OfType<string>()) is [_, ..] all ? all : null;
    }

    public static TaskArtifact Shown(TaskArtifact shown, HeldPlace? place) => place is null ? shown : shown with
    {
        Node = place.Node.ToString(),
        Lost = place.IsLost ? true : null,
        StaysBecause = place.IsLost ? null : place.IsSilent ? "the node does not answer" : place.Why,
    };

    private static string Named(List<ArtifactRef> files) =>
        string.Join(", ", files.OrderByDescending(file => file.SizeBytes).Take(3).Select(file => file.Name))
        + (files.Count > 3 ? $" and {files.Count - 3} more" : "");
}
