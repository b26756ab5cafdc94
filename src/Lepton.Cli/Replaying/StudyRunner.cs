using System.Collections.Concurrent;
using Lepton.Cli.Output;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>Runs the trials of a study side by side.</summary>
internal sealed class StudyRunner(HistoryStudy study, TimeProvider time, Printer print)
{
    /// <summary>The first trials of a window take about this part of the time of all its trials.</summary>
    private const double PartOfFirstTrials = 0.1;

    private readonly Lock _gate = new();

    /// <summary>Each replay holds its jobs in memory, so a large machine does not use all its cores.</summary>
    public int Threads { get; init; } = Math.Min(Environment.ProcessorCount, 16);

    /// <summary>Replays windows apart and joined, while the time left would suffice for their other cases.</summary>
    /// <param name="most">The number of windows, in place of the time.</param>
    public void Sample(TimeSpan left, int? most, CancellationToken cancel)
    {
        var (began, rounds) = (time.GetTimestamp(), 0);
        foreach (var windows in study.Candidates.Take(most ?? int.MaxValue).Chunk(Math.Max(1, Threads / 2)))
        {
            try
            {
                var stage = $"window {study.Sample.Count + windows.Length} of {study.History.Windows.Length}";
                Run(stage, [.. windows.SelectMany(study.FirstTrials)], cancel);
            }
            finally
            {
                foreach (var window in windows) study.Admit(window);
            }

            var withNext = time.GetElapsedTime(began) / ++rounds * (rounds + 1);
            if (most is null && withNext > left * PartOfFirstTrials) return;
        }
    }

    /// <summary>Replays the other cases on the sample.</summary>
    public void Complete(CancellationToken cancel)
    {
        for (var round = 1; study.NextTrials() is [_, ..] trials; round++)
        {
            Run($"other cases, round {round}", trials, cancel);
        }
    }

    private void Run(string stage, List<Trial> trials, CancellationToken cancel)
    {
        var done = 0;
        if (!print.Status.IsLive && study.History.Windows.Length > 1) print.Note($"replaying {stage}");
        Show();
        Parallel.ForEach(
            Partitioner.Create(trials, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = Threads, CancellationToken = cancel },
            trial =>
            {
                var result = new HistoryReplay(study.History, trial, cancel).Run(cancel);
                lock (_gate)
                {
                    study.Add(trial, result);
                    done++;
                    Show();
                }
            });

        void Show() => print.Status.Show($"replaying {stage}: {done} of {Words.Count(trials.Count, "replay")} done");
    }
}
