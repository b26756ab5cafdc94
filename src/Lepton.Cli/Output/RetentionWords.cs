using System.Globalization;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Says when retention removes a job with its outputs.</summary>
internal static class RetentionWords
{
    /// <summary>Null: the job is not over, or its region does not say.</summary>
    public static string? Of(JobDetail job, DateTimeOffset now) => job switch
    {
        { Kept: true } => "kept: retention leaves its outputs alone",
        { ExpiresAt: { } at } when at <= now => "expired: retention removes it at its next sweep",
        { ExpiresAt: { } at } => string.Create(
            CultureInfo.InvariantCulture, $"expires {at.UtcDateTime:yyyy-MM-dd HH:mm} UTC, in {Words.Span(at - now)}"),
        _ => null,
    };

    public static void Note(CommandContext context, JobDetail job)
    {
        if (Of(job, context.Now) is not { } said) return;
        context.Print.Note(job.Kept == true ? said : $"{said}; to protect it: lepton keep {job.Id}");
    }
}
