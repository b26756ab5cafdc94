using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Agent.Environments;

/// <summary>Says what the end of an attempt has to do with its environment.</summary>
internal static partial class SetupEnd
{
    /// <param name="isBuilt">The environment is there now, so the build is not what has failed.</param>
    public static AttemptEnd Of(RunSpec run, AttemptEnd end, bool isBuilt)
    {
        var hasFailed = end.Cause is AttemptEndCause.ExitNonZero or AttemptEndCause.OutOfMemory;
        if (run.Template is { Setup: not null, CopyTarget: null } && (run.IsSetupOnly || !isBuilt) && hasFailed)
        {
            return end with { Cause = AttemptEndCause.SetupFailed, Message = $"the set-up failed: {end.Message}" };
        }

        if (run.IsSetupOnly && end.Cause == AttemptEndCause.Completed)
        {
            return end with { Cause = CauseOf(run), Message = "The environment was built." };
        }

        return end.Cause == AttemptEndCause.ExitNonZero && MissingModule().IsMatch(end.Message)
            ? end with { Message = $"{end.Message}. {Remedy(run.Template)}" }
            : end;
    }

    /// <summary>The cause of a set-up that has succeeded. A copy has nothing else to do, so it is complete.</summary>
    public static AttemptEndCause CauseOf(RunSpec run) =>
        run.Template.CopyTarget is null ? AttemptEndCause.SetUp : AttemptEndCause.Completed;

    private static string Remedy(TaskTemplate template) => template switch
    {
        { Setup.Kind: SetupKind.UvLock } => "Add its package with `uv add`.",
        { Setup: { } setup } => $"Add its package to {setup.File ?? "setup.script"}.",
        _ => $"The Python of the {(template.Image is null ? "node" : "image")} lacks it. List your packages in "
            + "requirements.txt, and use `lepton run --setup`, or `setup: auto` in a spec.",
    };

    [GeneratedRegex(@"No module named '?[\w.]+'?\z")]
    private static partial Regex MissingModule();
}
