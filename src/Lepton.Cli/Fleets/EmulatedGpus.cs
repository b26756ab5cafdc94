using System.Text.RegularExpressions;
using Lepton.Cuda.Emulated;

namespace Lepton.Cli.Fleets;

/// <summary>Emulated GPUs of a local fleet's agents, only when that is said.</summary>
internal static partial class EmulatedGpus
{
    private const string UsualModel = "H100";
    private const int Most = 64;

    /// <summary>The agent's words for what was asked; null: no devices.</summary>
    /// <exception cref="UsageException">No list, or the two options contradict each other.</exception>
    public static string? Of(string? gpus, bool emulated)
    {
        if (gpus is null)
            return emulated
                ? throw new UsageException(
                    "--emulated says how GPUs are to be had, and none are asked for.", "Add --gpus 8.")
                : null;
        var match = Form().Match(gpus);
        if (!match.Success)
        {
            throw new UsageException($"--gpus is '{gpus}', which is neither a number nor a list of numbers and models.",
                "For example 8, or 8xH100,2xA100.");
        }

        var wanted = gpus.Split(',').Sum(part => long.Parse(Digits().Match(part).ValueSpan, System.Globalization.CultureInfo.InvariantCulture));
        if (wanted is < 1 or > Most)
            throw new UsageException(
                $"--gpus {gpus} asks for {wanted} GPUs of each agent; 1 to {Most} can be had.",
                "Use 8, and more --nodes.");
        var models = gpus.Split(',').Where(part => part.Contains('x', StringComparison.Ordinal)).Select(part => part.Split('x', 2)[1]);
        if (models.FirstOrDefault(model => !EmulatedModel.All.ContainsKey(model)) is { } unknown)
        {
            throw new UsageException(
                $"--gpus {gpus} names the model '{unknown}', which cannot be emulated.",
                $"Use one of {string.Join(", ", EmulatedModel.All.Keys)}.");
        }

        if (!emulated)
        {
            throw new UsageException(
                $"--gpus {gpus}: these GPUs would be emulated, and that must be asked for.",
                "Add --emulated, or leave --gpus out: the real GPUs of this machine are offered then.");
        }

        return "emulated:" + (gpus.All(char.IsAsciiDigit) ? $"{gpus}x{UsualModel}" : gpus);
    }

    [GeneratedRegex(@"\A(\d{1,6}|\d{1,6}x[A-Za-z0-9-]{1,20}(,\d{1,6}x[A-Za-z0-9-]{1,20})*)\z")]
    private static partial Regex Form();

    [GeneratedRegex(@"\A\d+")]
    private static partial Regex Digits();
}
