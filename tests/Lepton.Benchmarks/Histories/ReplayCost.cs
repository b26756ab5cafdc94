using System.Diagnostics;
using Lepton.Cli.Replaying;
using Lepton.Simulation.Histories;

namespace Lepton.Benchmarks.Histories;

/// <summary>The time and memory in which <c>lepton replay</c> runs all windows of a history apart and joined.</summary>
internal static class ReplayCost
{
    private const int Threads = 2, Copies = 10;

    public static void MeasureTime(Func<JobHistory> read)
    {
        var (began, cpu) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        var study = Replay(read());
        Figure.Print(
            "history", "replay_seconds", Stopwatch.GetElapsedTime(began).TotalSeconds, "s",
            ("cpu_seconds", Math.Round((Environment.CpuUsage.TotalTime - cpu).TotalSeconds, 1)),
            ("jobs", study.Jobs.Count()), ("threads", Threads),
            ("apart_mean_wait_seconds", Math.Round(study.WaitsOf(HistoryStudy.Apart, _ => true).Mean)),
            ("fleet_mean_wait_seconds", Math.Round(study.WaitsOf(study.Joined, _ => true).Mean)));
    }

    /// <param name="days">The history repeats after so many days.</param>
    public static void MeasureMemory(JobHistory history, int days)
    {
        var (small, large) = (PeakMiB(1), PeakMiB(Copies));
        Figure.Print(
            "history", "memory_growth", large / small, "ratio", ("copies", Copies), ("jobs", history.Jobs.Length),
            ("small_mib", Math.Round(small, 1)), ("large_mib", Math.Round(large, 1)));

        // Each look at the live memory is a full collection, so it waits for a second of work.
        double PeakMiB(int copies)
        {
            var (before, peak) = (GC.GetTotalMemory(forceFullCollection: true), 0L);
            var run = Task.Run(() => Replay(history.Repeated(copies, days * PublicHistories.Day)));
            for (var next = TimeSpan.Zero; !run.Wait(50);)
            {
                if (Environment.CpuUsage.TotalTime < next) continue;
                GC.Collect();
                var last = GC.GetGCMemoryInfo(GCKind.FullBlocking);
                peak = Math.Max(peak, last.HeapSizeBytes - last.FragmentedBytes);
                next = Environment.CpuUsage.TotalTime + TimeSpan.FromSeconds(1);
            }

            return (peak - before) / 1048576.0;
        }
    }

    private static HistoryStudy Replay(JobHistory history)
    {
        var study = new HistoryStudy(history, []);
        new StudyRunner(study, TimeProvider.System, PublicHistories.Silent) { Threads = Threads }
            .Sample(TimeSpan.MaxValue, int.MaxValue, CancellationToken.None);
        return study;
    }
}
