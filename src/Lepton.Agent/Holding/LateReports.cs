using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Holding;

/// <summary>
/// Makes sure that a task knows what its attempt has uploaded. The task drops the end of an attempt that it has
/// declared lost, and the agent cannot tell that from an end that has counted.
/// </summary>
internal sealed class LateReports(NodeId node, IRegionData region, HeldOptions options)
{
    /// <summary>Returns whether the task has recorded the end's files, or never will.</summary>
    public async Task<bool> TryTell(AttemptId attempt, AttemptEnd? end)
    {
        var (outputs, checkpoint) = (end?.Artifacts.OrEmpty() ?? [], end?.LeftFiles ?? end?.CheckpointRef);
        if (outputs.IsEmpty && checkpoint is null) return true;
        try
        {
            var ask = new HeldAsk(node.Name) { Attempt = attempt, Outputs = [.. outputs], Checkpoint = checkpoint };
            return (await region.AskHeld(ask, CancellationToken.None)).Refusal is null;
        }
        catch (Exception away) when (HeldUploads.IsFailure(away))
        {
            return false;
        }
    }

    /// <summary>Repeats that after pauses until it has.</summary>
    public async Task Insist(AttemptId attempt, AttemptEnd? end)
    {
        do await Task.Delay(options.Retry, options.Time);
        while (!await TryTell(attempt, end));
    }
}
