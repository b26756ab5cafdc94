using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>Decides which progress reports of one attempt its node forwards.</summary>
internal sealed class ProgressThrottle
{
    /// <summary>Reports are not stored and may be lost, so one is sent after so many intervals in any case.</summary>
    private const int IntervalsToRepeat = 5;

    private StepProgress? _sent;
    private DateTimeOffset _sentAt;

    /// <summary>Returns true if the report is to be sent. The first step and the first rate do not wait.</summary>
    public bool Admit(StepProgress report, TimeSpan interval, DateTimeOffset now)
    {
        var isDue = _sent is null || (_sent.StepsPerSecond is null && report.StepsPerSecond is not null)
            || (now - _sentAt).Duration() >= interval * (Differs(_sent, report) ? 1 : IntervalsToRepeat);
        if (isDue) (_sent, _sentAt) = (report, now);
        return isDue;
    }

    private static bool Differs(StepProgress sent, StepProgress report) =>
        report.Total != sent.Total || report.StepsPerSecond / sent.StepsPerSecond is < 0.9 or > 1.1
        || Math.Abs(report.Step - sent.Step) >= 0.01 * (report.Total ?? sent.Step);
}
