using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>What a task had written and reported when it saved the checkpoint from which an attempt resumes.</summary>
/// <param name="Outputs">They stay in the region: the attempt's output folder begins empty.</param>
internal sealed record EarlierResults(ImmutableArray<ArtifactRef> Outputs, IReadOnlyList<MetricValue> Metrics)
{
    public static readonly EarlierResults None = new([], []);

    /// <inheritdoc cref="CheckpointIndex.Progress"/>
    public StepProgress? Progress { get; init; }

    public static EarlierResults Read(Assignment assignment, AttemptFolder folder, RegionId region)
    {
        if (assignment.Run.RestoreFrom is null || !File.Exists(folder.RestoreIndex)) return None;
        var index = AgentJson.Read<CheckpointIndex>(File.ReadAllText(folder.RestoreIndex));

        // A member may get the set of another one. A task that is retried alone has a new index.
        if (index?.Task is null || (assignment.Run.Gang is not null && index.Task != assignment.Attempt.Task.Index))
        {
            return None;
        }

        var outputs = (index.Outputs ?? []).Select(file => file.AsOutput(region));
        return new([.. outputs], index.Metrics ?? []) { Progress = index.Progress };
    }

    /// <summary>What stays of the earlier outputs and of the later ones. An empty folder replaces nothing.</summary>
    public (List<ArtifactRef> Earlier, List<LeftEntry> Later) Beside(IReadOnlyList<LeftEntry> later)
    {
        var replacing = later.Where(one => one.State.Kind != FileKind.Folder).Select(one => one.Name);
        var earlier = OutputList.Beside(Outputs, [.. replacing]);
        var taken = earlier.SelectMany(one => CheckpointIndex.Above(one.Name)).ToHashSet();
        var files = earlier.Where(one => !one.IsFolder).Select(one => one.Name).ToHashSet();
        return (earlier, [.. later.Where(one => !taken.Contains(one.Name) && !IsBelowFile(one))]);

        bool IsBelowFile(LeftEntry entry) => CheckpointIndex.Above(entry.Name).Any(files.Contains);
    }
}
