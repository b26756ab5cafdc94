using System.Text.RegularExpressions;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>The table of <c>schedule</c>.</summary>
internal static partial class ScheduleFields
{
    private const string CronHint = "Give minute, hour, day of month, month and day of week, such as \"30 2 * * *\".";
    private const string SomeZone = "Europe/Berlin";

    private static readonly EnumShape<OverlapPolicy> Overlap = new(
        ("skip", OverlapPolicy.Skip), ("wait", OverlapPolicy.Wait), ("replace", OverlapPolicy.Replace),
        ("allow", OverlapPolicy.Allow));

    private static readonly EnumShape<MissedPolicy> Missed =
        new(("latest", MissedPolicy.Latest), ("all", MissedPolicy.All), ("skip", MissedPolicy.Skip));

    public static readonly ObjectShape<ScheduleDocument> Shape = new ObjectShape<ScheduleDocument>(() => new(), "cron")
    {
        Short = new(CronAlone, ["string"], "For example {cron: \"30 2 * * *\"}."),
    }
        .Field("cron", new TextShape("a cron expression", SpecLimits.ShortChars, CheckCron),
            d => d.Cron, (d, v) => d with { Cron = v },
            "Minute, hour, day of month, month and day of week; or `@hourly`, `@daily`, `@weekly`, `@monthly` or "
            + "`@yearly`.")
        .Field("timeZone", new TextShape("a time zone", SpecLimits.ShortChars, CheckZone),
            d => d.TimeZone, (d, v) => d with { TimeZone = v }, "An IANA name, such as Europe/Berlin. Default: UTC.")
        .Field("overlap", Overlap, d => d.Overlap, (d, v) => d with { Overlap = v },
            "What a due time does while an earlier job has not ended. Default `skip`.")
        .Field("missed", Missed, d => d.Missed, (d, v) => d with { Missed = v },
            "Which due times still get a job when they are over 5 minutes late. Default `latest`.");

    private static SpecNode? CronAlone(SpecNode node) =>
        node.Kind == NodeKind.Text ? ShortForm.MapOf(node, ("cron", node)) : null;

    private static TextProblem? CheckCron(string cron, Scope scope)
    {
        if (cron is "@hourly" or "@daily" or "@weekly" or "@monthly" or "@yearly") return null;
        if (DueTimes.FieldsOf(cron) is not [_, _, var day, _, var weekday]) return new("needs five fields.", CronHint);
        try
        {
            var rule = new ScheduleDocument { Cron = cron }.ToRule();
            if (!rule.After(DateTimeOffset.UnixEpoch).Any()) return new("is never due.", "Give a day that exists.");
        }
        catch (Cronos.MissingSeedException)
        {
            return new("has an H, which is not supported.", "Give a number in its place.");
        }
        catch (FormatException error)
        {
            return new($"is not a cron expression. {error.Message}", CronHint);
        }

        // Cronos would want both days to match, where a crontab is content with either.
        return day[0] is '*' or '?' || weekday[0] is '*' or '?' ? null : new(
            "names both a day of the month and a day of the week.",
            "Use a schedule for each, or write MON#1 for the first Monday.");
    }

    private static TextProblem? CheckZone(string name, Scope scope)
    {
        // A computer without the IANA database leaves the check to the silo that keeps the schedule.
        var isKnown = ZoneName().IsMatch(name)
            && (DueTimes.FindZone(name) is not null || DueTimes.FindZone(SomeZone) is null);
        return isKnown ? null : new("is not a time zone.", $"Give an IANA name, such as {SomeZone}.");
    }

    [GeneratedRegex(@"\A[A-Z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+){0,2}\z")]
    private static partial Regex ZoneName();
}
