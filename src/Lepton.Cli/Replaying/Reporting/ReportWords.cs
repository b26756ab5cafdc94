using Lepton.Cli.Output;

namespace Lepton.Cli.Replaying;

/// <summary>Puts a report into sentences and tables.</summary>
internal sealed class ReportWords(ReplayReport report)
{
    /// <summary>A table has the waits of so many clusters, which keeps it within 80 columns.</summary>
    private const int ClustersPerTable = 4;

    private ReportedCase Apart => report.Cases[0];

    private ReportedCase? Open => Array.Find(report.Cases, one => one.Name == StudyResults.Open);

    private ReportedCase? Fleet => Array.Find(report.Cases, one => one.Name == StudyResults.Fleet);

    public static string Time(double? seconds) =>
        seconds is { } known ? Words.Span(TimeSpan.FromSeconds(Math.Round(known))) : "-";

    public IEnumerable<ReportSection> Sections()
    {
        yield return new("", [.. Summary().Where(text => text != "")]);
        yield return Clusters();
        yield return Waits();
        if (report.Clusters.Length > 1) yield return EachCluster();
        yield return Record();
        if (report.Users is { } users) yield return Users(users);
        if (report.LeftOut.Length > 0)
        {
            var table = Table(["LINES", "REASON"], report.LeftOut, one => [$"{one.Lines:N0}", one.Reason]);
            yield return new("Left out of the waits") { Tables = [table] };
        }

        yield return new("Assumptions") { Items = report.Assumptions };
    }

    /// <summary>A wait that has not vanished is never shown as if it had.</summary>
    private static string Percent(double ratio) =>
        $"{Math.Max(Math.Round((ratio - 1) * 100), ratio > 0 ? -99 : -100):+0;-0;0}%";

    private static string Range(MeanChange change) =>
        string.Join(" to ", new[] { change.Low, change.High }.Select(Percent).Distinct());

    private static string Hours(double hours) => hours < 10 ? $"{hours:0.##}" : $"{hours:N0}";

    private static Grid Table<T>(string[] columns, IEnumerable<T> rows, Func<T, string?[]> cells) =>
        rows.Aggregate(new Grid(columns), (grid, row) => grid.Add(cells(row)));

    private IEnumerable<string> Summary()
    {
        if (report.IsGenerated) yield return "This history is generated. It says nothing about real clusters.";
        var from = report.From is { } day ? $" from {day:yyyy-MM-dd}" : "";
        var (windows, all, jobs) = report.Sample;
        yield return $"The history has {Words.Count(report.Jobs, "job")} with GPUs in "
            + $"{Words.Count(report.Clusters.Length, "cluster")}, over {Time(report.PeriodSeconds)}{from}."
            + (windows == all ? "" : $" The waits are from a sample: {windows} of {all} windows, with "
                + $"{Words.Count(jobs, "job")}. Other windows may differ by more than the ranges show.");
        yield return $"Replayed as it was set up, the mean wait is {Time(Apart.Waits.MeanSeconds)}."
            + Effect(" Without partitions", Open) + Effect(" As one fleet", Fleet);
        yield return Spare();
        foreach (var one in report.Cases.Where(one => one.Waits.NotStarted > 0))
        {
            yield return $"In the case \"{one.Name}\", no node took {Words.Count(one.Waits.NotStarted, "job")}. "
                + "Such jobs count in no wait.";
        }

        if (report.Unfinished.Length > 0)
        {
            yield return $"The budget ended before {string.Join(", and before ", report.Unfinished)}. Raise --budget.";
        }
    }

    private static string Effect(string how, ReportedCase? one) =>
        one is null ? ""
        : $"{how}, it is {Time(one.Waits.MeanSeconds)}" + one.Change switch
        {
            null => ".",
            { Low: <= 1, High: >= 1 } => ", which is within noise.",
            var change => $", a change of {Range(change)}.",
        };

    private string Spare()
    {
        var (least, most, tried, isComplete) = report.SpareGpus;
        var (who, gpus) = (Fleet is null ? "The cluster" : "The fleet", Words.Count(Apart.Gpus, "GPU"));
        var groups = Fleet is null ? "large jobs" : "large jobs or the jobs of one cluster";
        if (most is null) return $"{who} can give up none of its {gpus}: waits are longer even with all.";
        if (most == 0) return isComplete ? $"{who} can give up none of its {gpus} without longer waits." : "";
        var range = least == most ? $"{most}" : $"{least ?? 0} to {most}";
        return $"{who} could give up {range} of its {gpus}. With {most} fewer, the mean wait and the 95th percentile "
            + "grow by a minute at most."
            + (!isComplete ? " The search is incomplete, so both ends may be higher."
                : least is null ? $" But even with all GPUs, {groups} can wait longer."
                : least < most ? $" But with more than {least} fewer, {groups} can wait longer."
                : $" That also holds for large jobs{(Fleet is null ? "" : ", and for each cluster")}.")
            + (most == tried ? " A smaller size was not tried." : "");
    }

    private ReportSection Clusters() => new("Clusters")
    {
        Tables =
        [
            Table(["CLUSTER", "NODES", "GPUS", "JOBS", "GPU HOURS", "BUSY", "MODELS"], report.Clusters, one =>
            [
                one.Name, $"{one.Nodes:N0}", $"{one.Gpus:N0}", $"{one.Jobs:N0}", Hours(one.GpuHours),
                $"{100 * one.GpusInUse.Average() / one.Gpus:0}%",
                one.Models.Length > 2 ? $"{one.Models.Length} models" : string.Join(", ", one.Models),
            ]),
        ],
        Timelines = report.Clusters,
    };

    private ReportSection Waits() => new(
        "Waits",
        "Each case is a replay by Lepton's scheduler, and is compared with the first. The change of the mean is a 90% "
        + "confidence interval."
        + (report.LargeJobGpus is { } gpus ? $" LARGE is the mean of jobs with {gpus} GPUs or more." : ""))
    {
        Tables =
        [
            Table(["CASE", "GPUS", "MEAN", "P95", "LARGE", "CHANGE OF MEAN"], report.Cases, one =>
            [
                one.Name, $"{one.Gpus:N0}", Time(one.Waits.MeanSeconds), Time(one.Waits.P95Seconds),
                Time(one.Waits.LargeMeanSeconds), one.Change is { } change ? Range(change) : null,
            ]),
        ],
        Chart = new(
            ["mean of all jobs", "mean of large jobs"],
            [.. report.Cases.Select(one => (one.Name, new[] { one.Waits.MeanSeconds, one.Waits.LargeMeanSeconds }))]),
    };

    private ReportSection EachCluster()
    {
        var names = report.Clusters.Select(cluster => cluster.Name).ToList();
        var drawn = report.Cases.Where(one => one == Apart || one == Fleet).ToList();
        return new("Mean wait by the cluster of submission")
        {
            Tables =
            [
                .. names.Chunk(ClustersPerTable).Select(some => Table(
                    ["CASE", .. some.Select(Harmless.Text)],
                    report.Cases,
                    one => [one.Name, .. some.Select(name => Time(Mean(one, name)))])),
            ],
            Chart = new(
                [.. drawn.Select(one => one.Name)],
                [.. names.Select(name => (name, drawn.Select(one => Mean(one, name)).ToArray()))]),
        };

        static double? Mean(ReportedCase one, string cluster) =>
            one.Clusters[cluster] is { Jobs: > 0 } waits ? waits.MeanSeconds : null;
    }

    private ReportSection Record()
    {
        const string Title = "Recorded mean waits";
        if (report.Recorded.Length == 0)
        {
            return new(Title, "The history has no starts, so nothing shows how close the replay is to what happened.");
        }

        return new(
            Title,
            "The gap between record and replay is no gain of Lepton. UNEXPLAINED is the part of the recorded waiting "
            + "in which enough nodes were free, as under limits, holds and reservations. The last column replays "
            + "that time as a hold on each job.")
        {
            Tables =
            [
                Table(["CLUSTER", "RECORDED", "UNEXPLAINED", "REPLAYED", "WITH HOLDS"], report.Recorded, one =>
                [
                    one.Cluster, Time(one.Recorded.MeanSeconds),
                    one.UnexplainedShare is { } share ? $"{100 * share:0}%" : null,
                    Time(one.Replayed.MeanSeconds), Time(one.ReplayedWithHolds?.MeanSeconds),
                ]),
            ],
            Chart = new(["recorded", "replayed", "replayed with holds"], [.. report.Recorded.Select(Bars)]),
        };

        static (string, double?[]) Bars(ReportedRecord one) =>
            (one.Cluster, [one.Recorded.MeanSeconds, one.Replayed.MeanSeconds, one.ReplayedWithHolds?.MeanSeconds]);
    }

    private static ReportSection Users(ReportedUser[] users) => new("Mean waits of the largest users")
    {
        Tables =
        [
            Table(["USER", "JOBS", "GPU HOURS", "APART", "JOINED"], users, one =>
            [
                one.Name, $"{one.Apart.Jobs:N0}", Hours(one.GpuHours), Time(one.Apart.MeanSeconds),
                Time(one.Joined.MeanSeconds),
            ]),
        ],
    };
}
