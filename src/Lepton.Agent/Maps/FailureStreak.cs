using System.Text.RegularExpressions;

namespace Lepton.Agent.Maps;

/// <summary>Decides whether consecutive failures are those of their items, or of a process that has broken.</summary>
/// <param name="attempt">Each restart needs more failures, because a run of bad items looks the same.</param>
internal sealed partial class FailureStreak(int attempt)
{
    private const int FewRestarts = 8;

    private int _length;

    /// <summary>The failures that count once the process has answered another item, or has none left.</summary>
    public List<MapAnswer> Held { get; } = [];

    /// <summary>The first request that has failed since failures last counted.</summary>
    public ItemRequest? First { get; set; }

    /// <summary>How many requests the process has answered with results.</summary>
    public long Successes { get; private set; }

    public bool IsLong => _length >= (Successes > 0 ? Math.Min(3 * attempt, 100) : 100L * attempt * attempt);

    /// <summary>An item that was suspected and fails again has probably broken this process too.</summary>
    public bool DistrustsSuspects => attempt <= FewRestarts;

    /// <summary>After these errors, every later call of CUDA in the process fails.</summary>
    /// <remarks>Source: the descriptions of <c>cudaError_t</c> in the CUDA Runtime API.</remarks>
    public static bool IsSticky(string error) => Sticky().IsMatch(error);

    public void Fail(MapAnswer answer)
    {
        _length++;
        Held.Add(answer);
    }

    public void Succeed() => (_length, Successes) = (0, Successes + 1);

    [GeneratedRegex(
        "device-side assert|illegal (memory access|instruction) was encountered|unspecified launch failure"
        + "|CUDA error: misaligned address|uncorrectable ECC error|launch timed out and was terminated"
        + "|CUDA_ERROR_(ASSERT|ILLEGAL_(ADDRESS|INSTRUCTION)|LAUNCH_FAILED|MISALIGNED_ADDRESS)|EngineDeadError")]
    private static partial Regex Sticky();
}
