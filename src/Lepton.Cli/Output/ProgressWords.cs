using Lepton.Client.Wire;
using static System.FormattableString;

namespace Lepton.Cli.Output;

/// <summary>Formats steps, rates and estimated ends.</summary>
internal static class ProgressWords
{
    /// <summary>An older step is shown with its age.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(1);

    /// <summary>"step 400 of 1,000 (40%), 2.5 steps/s, ends in 4m (14:20 UTC)".</summary>
    public static string Line(WorkProgress progress, DateTimeOffset now, bool hasEnded)
    {
        var total = progress.TotalSteps is { } all ? Invariant($" of {all:N0} ({Done(progress)})") : "";
        var age = hasEnded ? null : now - progress.LastStepAt;
        var unit = progress.Unit ?? "step";
        string?[] parts =
        [
            progress.Step is { } step ? Invariant($"{unit} {step:N0}{total}") : null,
            Rate(progress, $" {unit}s/s", $" s/{unit}"),
            progress.StalledSince is { } since ? $"stalled: no progress for {Words.Span(now - since)}"
                : age > s_recent ? $"reported {Words.Span(age.Value)} ago" : null,
            progress.EstimatedEnd is { } end ? $"ends in {Left(progress, now)} ({Time(end.UtcDateTime, now)})" : null,
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    /// <summary>"checkpoint upload: 1.2 GiB of 2 GiB, 95 MiB/s, 8s left".</summary>
    public static string Line(CheckpointTransfer transfer)
    {
        var (done, all) = (transfer.Bytes, transfer.TotalBytes);
        var rest = transfer.BytesPerSecond is >= 1024 and var rate
            ? $", {Words.Bytes((long)rate)}/s, {Words.Span(TimeSpan.FromSeconds((all - done) / rate))} left"
            : "";
        return $"checkpoint {transfer.Direction.ToLowerInvariant()}: {Words.Bytes(done)} of {Words.Bytes(all)}{rest}";
    }

    /// <summary>The cells PROGRESS, RATE and LEFT.</summary>
    public static string?[] Cells(WorkProgress? progress, DateTimeOffset now) => progress is null
        ? new string?[3]
        : [Done(progress), Rate(progress, "/s", $"s/{progress.Unit ?? "step"}"), Left(progress, now)];

    private static string? Done(WorkProgress progress) => progress switch
    {
        { Step: { } step, TotalSteps: > 0 and var total } => Invariant($"{Math.Floor(100.0 * step / total):0}%"),
        { Step: { } step } => Invariant($"{step:N0}"),
        _ => null,
    };

    private static string? Rate(WorkProgress progress, string fast, string slow) => progress.StepsPerSecond switch
    {
        >= 100 and var rate => Invariant($"{rate:N0}{fast}"),
        >= 1 and var rate => Invariant($"{rate:0.#}{fast}"),
        > 0 and var rate => Invariant($"{1 / rate:0.#}{slow}"),
        _ => null,
    };

    private static string? Left(WorkProgress progress, DateTimeOffset now) =>
        progress.StalledSince is not null ? "stalled" : progress.EstimatedEnd is { } end ? Words.Span(end - now) : null;

    private static string Time(DateTime end, DateTimeOffset now) =>
        end.Date == now.UtcDateTime.Date ? Invariant($"{end:HH:mm} UTC") : Invariant($"{end:yyyy-MM-dd HH:mm} UTC");
}
