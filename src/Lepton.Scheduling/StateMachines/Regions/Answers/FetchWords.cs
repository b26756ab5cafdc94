using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Says what a task's inputs and checkpoint have to do with where it is.</summary>
internal static class FetchWords
{
    /// <summary>Null: the attempt is not known to fetch.</summary>
    public static Verdict? OfPlaced(PlacedTask placed) =>
        placed is { Fetch: { Refusal: null } progress, StartedAt: null, Delegation.TakenBack: false }
        ? new(PendingReason.DataNotReady, $"fetching its {What(progress)}: {progress}", "wait for the download")
        : null;

    /// <summary>Null: no set-up attempt fetches what the task needs.</summary>
    public static Verdict? OfWaiting(ICopyView region, TaskId task, WaitingTask? waiting)
    {
        if (region.Prefetches.Find(task) is { } own
            && region.Prefetches.StateOf(own.Leader) is { Phase: PrefetchPhase.Downloading } state)
        {
            var words = $"its checkpoint is being downloaded to {own.Node}: {state.Progress}".TrimEnd(' ', ':');
            return new(PendingReason.DataNotReady, words, "wait for the download; the task keeps its turn");
        }

        var shape = waiting?.Shape ?? region.Queue.Find(task.Job)?.ShapeOf(task.Index);
        if (shape is not { NeedsDevices: true }) return null;
        foreach (var (key, _) in shape.Inputs)
        {
            foreach (var (fetcher, node) in region.Ledger.Environments.BuildsOf(key))
            {
                if (node.Has(key)) continue;
                var progress = region.Placed.Find(fetcher)?.Fetch is { } told ? $": {told}" : "";
                var evidence = $"its inputs are being fetched to {node.Id}{progress}";
                return new(PendingReason.DataNotReady, evidence, "wait for the download");
            }
        }

        var pulls = shape.Image is { } image
            ? region.Ledger.Environments.BuildsOf(image).Values.FirstOrDefault(node => !node.Has(image))
            : null;
        return pulls is null
            ? null
            : new(PendingReason.DataNotReady, $"its image is being pulled to {pulls.Id}", "wait for the download");
    }

    /// <summary>What is added to the words on an attempt.</summary>
    public static string Beside(PlacedTask placed)
    {
        if (placed.Fetch?.Refusal is { } why) return $"; its upload waits: {why.TrimEnd('.')}";
        if (placed.Quota.IsReleased) return "; its program has exited, and it holds no devices while it uploads";
        if (placed.Stop.StopsBy is { } by)
        {
            return $"; it is stopped at its next save, by {Wording.Time(by)} at the latest";
        }

        if (placed.Move.CopyAhead is { } ahead) return $"; its checkpoint is copied ahead of its move ({ahead})";
        if (placed.Move.MoveFailure is { } failure) return $". {failure.TrimEnd('.')}";
        var progress = placed is { Fetch: { } told, StartedAt: null } ? $" ({told})" : "";
        var fetches = $"fetches its {What(placed.Fetch)}{progress}";
        if (!placed.IsSetup)
        {
            return progress != "" ? $"; it {fetches}"
                : placed.FoundInputs ? "; the node was preferred, as it had the inputs in its cache"
                : "";
        }

        var onlyPulls = placed is { Template.Image: not null, Shape.Inputs.IsEmpty: true, FetchesObject: false };
        var work = placed.Shape.Environment is null ? onlyPulls && progress == "" ? "pulls its image" : fetches
            : placed.Shape.Inputs.IsEmpty || placed.FoundInputs ? "builds the environment"
            : $"{fetches}, builds the environment";
        return $"; it {work} and holds no devices";
    }

    private static string What(FetchProgress? progress) =>
        progress?.Kind == TransferKind.CheckpointDownload ? "checkpoint" : "inputs";
}
