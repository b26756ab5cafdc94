using Lepton.Cli.Output;

namespace Lepton.Cli.Drills;

/// <summary>Writes a drill for people, in 80 columns.</summary>
internal sealed class DrillView(Printer print, TextWriter output)
{
    private const int TasksNamed = 5;

    public void Begin(DrillTimes? times)
    {
        print.Line("Three regions start on this machine. One will be killed while a job runs.");
        print.Line(times is null
            ? "Leases are the default ones, so this takes about two minutes."
            : "Leases are shortened, so this takes about a minute; see --default-times.");
        print.Line("");
        output.Flush();
    }

    /// <param name="sinceKill">Null: it is before the kill.</param>
    public void Step(TimeSpan? sinceKill, string text)
    {
        var when = sinceKill is { } at ? FormattableString.Invariant($"{at.TotalSeconds:0} s") : "before";
        print.Line($"{when,6}  {text}");
        output.Flush();
    }

    public void End(RegionLossReport report)
    {
        var verdict = report.Verdict;
        print.Line("");
        Check(verdict.Lost, $"All {report.Tasks} tasks have succeeded.", "Not succeeded");
        Check(verdict.AcceptedTwice, "Every task has one outcome.", "Accepted or run again after an outcome");
        Check(verdict.OutputsMissing, "Every output downloads under the old id.", "Output missing or wrong");
        Check(verdict.Restarted, "No attempt in another region started again.", "Started again in a living region");
        Check(verdict.BegunAnew, "Every lost task resumed from its checkpoint.", "Began without its checkpoint");
        Line(report.WaitExit == ExitCodes.Done, $"`lepton wait` at the dead address ended with {report.WaitExit}.");
        print.Line("");
        print.Line(report.HasPassed ? "The drill has passed: no work was lost." : "The drill has failed.");
        if (verdict.Trouble is { } trouble) print.Warn(trouble);
    }

    private void Check(IReadOnlyList<int> atFault, string good, string bad)
    {
        var more = atFault.Count > TasksNamed ? $" and {atFault.Count - TasksNamed} more" : "";
        Line(atFault is [], atFault is [] ? good : $"{bad}: task {string.Join(", ", atFault.Take(TasksNamed))}{more}.");
    }

    private void Line(bool isGood, string text) => print.Line(isGood ? "ok" : "fail", "  ", text);
}
