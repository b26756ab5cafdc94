using System.Globalization;
using Lepton.Model;

namespace Lepton.Cuda.Contexts;

/// <summary>A verdict of the compute check, as the child writes it into one line.</summary>
internal sealed record ChildVerdict(ComputeOutcome Outcome, int Code, string Text)
{
    /// <summary>CUDA's error while Fabric Manager has not yet set up the NVSwitches.</summary>
    public const int NotReady = 802;

    public const string Reset = "Read dmesg, and reset the GPU or restart the machine.";

    /// <summary>Follows the name of a library that cannot be loaded.</summary>
    public const string NoLibrary = "is not here. Install the NVIDIA driver, or set the library's path.";

    private const string Mark = "verdict";

    public bool LacksLibrary => Text.EndsWith(NoLibrary, StringComparison.Ordinal);

    /// <summary>The GPU is out of memory, or another process holds it in exclusive mode.</summary>
    public static bool IsInUse(int code) => code is 2 or 46;

    /// <summary>Uncorrectable errors, and faults while a kernel runs. Other errors may be those of a library.</summary>
    public static bool IsOfHardware(int code) => code is 214 or 220 or 700 or (>= 714 and <= 719) or 999;

    /// <summary>Judges the error that CUDA has returned for a step.</summary>
    public static ChildVerdict Of(string step, int code)
    {
        var (outcome, meaning) = code switch
        {
            803 or 804 => (
                ComputeOutcome.DriverFailed,
                "CUDA's library does not match the loaded driver, as after an update. Restart the machine."),
            NotReady => (
                ComputeOutcome.DriverFailed, "CUDA does not work yet. With NVSwitches, check nvidia-fabricmanager."),
            999 when step == "cuInit" => (
                ComputeOutcome.Failed, "Reload the module nvidia_uvm, as after a suspend, or restart the machine."),
            34 => (ComputeOutcome.NotChecked, "The agent has found the toolkit's stub. Set --cuda-library."),
            _ when IsInUse(code) => (ComputeOutcome.InUse, "Another program has the GPU or its memory."),
            _ => (ComputeOutcome.Failed, Reset),
        };
        return new(outcome, code, $"{step} answered {code}. {meaning}");
    }

    /// <summary>The last verdict in a child's output; null: there is none.</summary>
    public static ChildVerdict? LastIn(string output) => output.Split('\n').Select(Parse).LastOrDefault(v => v != null);

    public void Write(TextWriter output) =>
        output.WriteLine(FormattableString.Invariant($"{Mark}\t{Outcome}\t{Code}\t{Text.ReplaceLineEndings(" ")}"));

    private static ChildVerdict? Parse(string line) =>
        line.Split('\t', 4) is [Mark, var outcome, var code, var text]
        && Enum.TryParse<ComputeOutcome>(outcome, out var known)
        && int.TryParse(code, CultureInfo.InvariantCulture, out var number)
            ? new(known, number, text)
            : null;
}
