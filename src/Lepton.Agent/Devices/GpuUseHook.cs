using System.Globalization;
using System.Text.RegularExpressions;
using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Devices;

/// <summary>Says at its end that a task has run out of GPU memory, or has succeeded without its GPUs.</summary>
/// <param name="used">Returns what the attempt has used of its devices.</param>
internal sealed partial class GpuUseHook(Assignment assignment, AttemptFolder folder, Func<AttemptUsage?> used)
    : IAttemptHook
{
    /// <summary>A shorter program may do its work between two readings.</summary>
    private const int WatchedSeconds = 10;

    /// <summary>Every context takes more.</summary>
    private const long NoContext = 64L << 20;

    private const string Unused = "It was never seen on its GPU, so it may have computed on the CPU.";

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel) =>
        Task.FromResult(used() is { Emulated: false, PeakMemoryBytes: { } peak } usage ? Noted(end, usage, peak) : end);

    private AttemptEnd Noted(AttemptEnd end, AttemptUsage usage, long peak)
    {
        var grants = assignment.Devices.OrEmpty();
        if (end.Cause == AttemptEndCause.ExitNonZero
            && OutOfMemory().IsMatch($"{end.Message}\n{ExitText.EndOf(folder.Log)}"))
        {
            var held = $"{Gibibytes(peak)} of its {Gibibytes(grants.Sum(grant => grant.MemoryBytes))} GiB";
            return end.Saying($"It ran out of GPU memory, and was seen to hold {held}.");
        }

        // On a share, the agent may be unable to tell whose memory it sees.
        var isUnused = peak < NoContext && usage.BusySeconds == 0 && grants.All(grant => grant.IsWhole)
            && usage.IdleSeconds >= WatchedSeconds * grants.Length;
        if (!isUnused || end.Cause != AttemptEndCause.Completed || assignment.Run.Template.IsInteractive()) return end;
        folder.AddToLog([Unused]);
        return end.Saying(Unused);
    }

    private static string Gibibytes(long bytes) =>
        (bytes / (double)(1L << 30)).ToString("0.#", CultureInfo.InvariantCulture);

    /// <summary>The words of PyTorch, of CUDA's runtime and driver, of JAX and of TensorFlow.</summary>
    [GeneratedRegex(
        "CUDA (?:error: )?out of memory|cudaErrorMemoryAllocation|CUDA_ERROR_OUT_OF_MEMORY"
        + "|RESOURCE_EXHAUSTED:.*Out of memory|OOM when allocating tensor")]
    private static partial Regex OutOfMemory();
}
