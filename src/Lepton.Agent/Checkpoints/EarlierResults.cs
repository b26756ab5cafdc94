using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Contracts;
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
        if (index?.Task != assignment.Attempt.Task.Index) return None;
        var outputs = (index.Outputs ?? []).Select(
            f => new ArtifactRef(f.Name, region, f.Sha256, f.SizeBytes) { IsExecutable = f.IsExecutable });
        return new([.. outputs], index.Metrics ?? []) { Progress = index.Progress };
    }

    /// <summary>The outputs that no later file replaces, by its name or by a folder on its path.</summary>
    public IReadOnlyList<ArtifactRef> Beside(IReadOnlyList<string> later)
    {
        if (Outputs.IsEmpty) return [];
        var files = later.ToHashSet(StringComparer.Ordinal);
        var paths = later.SelectMany(CheckpointIndex.Above).ToHashSet(StringComparer.Ordinal);
        return [.. Outputs.Where(o => !paths.Contains(o.Name) && !CheckpointIndex.Above(o.Name).Any(files.Contains))];
    }
}
