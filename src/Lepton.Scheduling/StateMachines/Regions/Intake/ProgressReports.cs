using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Intake;

/// <summary>Records the progress of running tasks, and learns each run's speed once.</summary>
internal static class ProgressReports
{
    public static Reply Take(RegionBooks books, TaskProgressed news, Moment now, Effects effects)
    {
        var member = books.Flights.Find(news.Attempt.Task);
        if (member is null || news.Attempt.Number != member.Attempt) return Ack.Done;
        books.LeaderOf(member).StalledSince = news.StalledSince;
        Record(books, member, news.Progress, now, effects);
        return books.AllocationOf(books.LeaderOf(member)) is { } on ? new RunsOn(on) : Ack.Done;
    }

    /// <summary>Of the members of a gang that report, the one with the lowest index counts.</summary>
    public static void Record(RegionBooks books, Flight member, StepProgress report, Moment now, Effects effects)
    {
        var (flight, index) = (books.LeaderOf(member), member.Task.Index);
        var before = flight.Progress;
        if (flight.IsSetup || index > flight.Reporter || (index == flight.Reporter && report.At < before?.At)) return;
        report = report.After(before);
        if (report is { Total: null, HasNoTotal: false }) report = report with { Total = flight.Done?.Progress?.Total };
        (flight.Progress, flight.Reporter) = (report, index);
        var left = ((report.Total ?? flight.Template.Speed?.Steps) - report.Step) / report.StepsPerSecond;
        flight.ReportedEnd = left is >= 0 and < int.MaxValue ? report.At.AddSeconds(left.Value) : null;
        if (before?.StepsPerSecond is null && report.StepsPerSecond is not null) books.Agenda.PlanSoon(now, effects);

        // Once the first member has ended, the others would count the run again.
        if (flight.Task.Index > flight.Gang?.Members[0]) return;
        books.SpeedRecorder.Reported(flight, report, before, now, effects);
    }
}
