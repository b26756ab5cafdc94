namespace Lepton.Hosting;

/// <summary>Where a region keeps the logs of attempts, and how much of each.</summary>
public sealed class LogOptions
{
    /// <summary>Data folder of the region; logs lie in <c>logs/</c> under it. No default.</summary>
    public string Root { get; set; } = "";

    /// <summary>
    /// Bytes kept of one attempt's log: beyond, the middle is dropped. Default 2 GiB; at least two segments, and four
    /// to keep its beginning.
    /// </summary>
    public long MaxBytesPerAttempt { get; set; } = 2L << 30;

    /// <summary>Bytes in the first file of a log; later ones grow. Default 1 MiB; 1 KiB to 1 GiB.</summary>
    public long SegmentBytes { get; set; } = 1L << 20;

    /// <summary>The same with a limit of 8 MiB, or less.</summary>
    internal LogOptions Short => new()
    {
        Root = Root,
        SegmentBytes = SegmentBytes,
        MaxBytesPerAttempt = Math.Min(MaxBytesPerAttempt, Math.Max(8L << 20, 2 * SegmentBytes)),
    };

    /// <summary>Every error in these options; empty = fine.</summary>
    public IReadOnlyList<string> Errors()
    {
        var errors = new OptionErrors("Logs");
        errors.Check(!string.IsNullOrWhiteSpace(Root), nameof(Root), Root, "a folder");
        errors.Check(SegmentBytes is >= 1 << 10 and <= 1 << 30, nameof(SegmentBytes), SegmentBytes, "1 KiB to 1 GiB");
        errors.Check(
            MaxBytesPerAttempt >= 2 * SegmentBytes, nameof(MaxBytesPerAttempt), MaxBytesPerAttempt, $"at least two segments ({2 * SegmentBytes} bytes)");
        return errors.All;
    }
}
