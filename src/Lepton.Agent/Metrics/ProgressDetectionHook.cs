using Lepton.Agent.Attempts;
using Lepton.Agent.Bars;
using Lepton.Model;

namespace Lepton.Agent.Metrics;

/// <summary>Puts Lightning's callback where Python finds it, or turns the reading of bars off.</summary>
internal sealed class ProgressDetectionHook(Assignment assignment, AttemptFolder folder) : IAttemptHook
{
    /// <summary>The callback reports its total and its step under this name.</summary>
    public const string MetricName = "lepton.progress";

    public const string Module = "lepton_lightning";

    private const string EntryPoints = $"""
        [lightning.pytorch.callbacks_factory]
        lepton = {Module}:LeptonProgress
        [pytorch_lightning.callbacks_factory]
        lepton = {Module}:LeptonProgressPL

        """;

    /// <summary>Only a task that runs one program to its end has progress.</summary>
    public static bool Applies(TaskTemplate task) =>
        task is { SkipsProgressDetection: false, Replica: null, Map: null } && !task.IsInteractive();

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        var task = assignment.Run.Template;
        if (task.SkipsProgressDetection) BarFilter.TurnOff(folder.Path);
        if (!Applies(task) || assignment.Run.IsSetupOnly || !MayTrain(task)) return Task.CompletedTask;
        var hasPath = draft.Variables.TryGetValue("PYTHONPATH", out var path) && path.Length > 0;
        if (hasPath || task.Image is null)
        {
            var own = Path.Combine(folder.Inputs, ".lepton-python");
            Install(own);
            draft.Variables["PYTHONPATH"] = hasPath ? $"{path}:{own}" : own;
        }
        else if (!folder.Confine(folder.Work).Entries(depth: 0)
            .Any(entry => entry.Name.StartsWith(Module, StringComparison.Ordinal)))
        {
            // The variable would replace that of the image. Python also searches the folder of its script.
            Install(folder.Work);
        }

        return Task.CompletedTask;
    }

    /// <summary>Plain commands are left out, because the files cost as much as their start.</summary>
    private static bool MayTrain(TaskTemplate task) =>
        task is not { Files: null, Setup: null, CheckpointEvery: null, IsGang: false, Demand.NeedsDevices: false }
        || (SpecWords.Of(task) is var words
            && (words.Contains("python", StringComparison.Ordinal) || words.Contains(".py", StringComparison.Ordinal)));

    private void Install(string path)
    {
        var (target, package) = (folder.Confine(path), $"{Module}-1.dist-info");
        target.Write($"{package}/METADATA", "Metadata-Version: 2.1\nName: lepton-lightning\nVersion: 1\n");
        target.Write($"{package}/entry_points.txt", EntryPoints);
        using var source = typeof(ProgressDetectionHook).Assembly.GetManifestResourceStream($"{Module}.py")!;
        using var file = target.Create($"{Module}.py");
        source.CopyTo(file);
    }
}
