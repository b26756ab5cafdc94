using System.Globalization;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Says what was deleted of a job, and when an operator's rule removes it.</summary>
internal static class RetentionWords
{
    /// <summary>Null: no rule will remove it.</summary>
    public static string? Of(JobDetail job, DateTimeOffset now) => job switch
    {
        { Kept: true } => "kept: neither `lepton delete` nor retention removes it",
        { ExpiresAt: { } at } when at <= now => "expired: retention removes it at its next sweep",
        { ExpiresAt: { } at } => string.Create(
            CultureInfo.InvariantCulture, $"expires {at.UtcDateTime:yyyy-MM-dd HH:mm} UTC, in {Words.Span(at - now)}"),
        _ => null,
    };

    public static IEnumerable<string> Deleted(JobDetail job, bool withLogs) =>
        from one in job.Deleted ?? []
        where withLogs || one.Part != "logs"
        let part = one.Part == "workingFiles" ? "working files" : one.Part
        let region = one.Region is null ? "" : $" of {one.Region}"
        select string.Create(
            CultureInfo.InvariantCulture, $"{part} deleted by {one.By}{region} on {one.At.UtcDateTime:yyyy-MM-dd}");

    public static void Note(CommandContext context, JobDetail job)
    {
        if (Of(job, context.Now) is not { } said) return;
        context.Print.Note(job.Kept == true ? said : $"{said}; to protect it: lepton keep {job.Id}");
    }
}
