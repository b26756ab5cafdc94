using System.Globalization;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Draws schedules for people. Times are those of the schedule's time zone.</summary>
internal static class ScheduleView
{
    public static Grid List(IEnumerable<ScheduleDetail> schedules)
    {
        var grid = new Grid("NAME", "TEAM", "STATE", "CRON", "ZONE", "NEXT", "LAST") { Spare = ["TEAM", "CRON"] };
        foreach (var one in schedules)
        {
            var next = one.NextTimes is [var due, ..] ? FormattableString.Invariant($"{due:yyyy-MM-dd HH:mm}") : null;
            var last = one.Runs.Select(State).FirstOrDefault();
            grid.Add(one.Name, one.Team, one.State, one.Cron, one.TimeZone, next, last);
        }

        return grid.WithUsers(schedules.Select(one => one.User));
    }

    public static void Summary(Printer print, ScheduleDetail schedule, DateTimeOffset now)
    {
        print.Line($"schedule {schedule.Name}  {schedule.State}  {schedule.Cron}  {schedule.TimeZone}");
        foreach (var (i, due) in schedule.NextTimes.Index())
        {
            var when = due > now ? $"in {Words.Span(due - now)}" : "due";
            print.Line($"{(i == 0 ? "next" : ""),-9}{Time(due)}  {when}");
        }

        if (schedule.Message is { } message) print.Line($"{schedule.Failure ?? "waiting",-9}{message}");
    }

    public static void Status(Printer print, ScheduleDetail schedule, DateTimeOffset now)
    {
        Summary(print, schedule, now);
        print.Line($"rules    overlap {schedule.Overlap}, missed {schedule.Missed}, durability {schedule.Durability}");
        if (Words.IsUser(schedule.User)) print.Line($"user     {schedule.User}");
        print.Line($"changed  {Words.Span(now - schedule.ChangedAt)} ago by {schedule.ChangedBy}");
        print.Line($"id       {schedule.Id}");
        if (!schedule.Runs.IsEmpty) print.Line("");
        foreach (var run in schedule.Runs)
        {
            print.Line($"{Time(run.DueAt)}  {State(run),-10}  {run.Job}".TrimEnd());
            if (run.Message is { } message) print.Line($"  {message}");
        }
    }

    private static string State(ScheduleRun run) => run.JobState ?? run.Outcome;

    public static string Time(DateTimeOffset at) =>
        at.ToString("ddd yyyy-MM-dd HH:mm zzz", CultureInfo.InvariantCulture);
}
