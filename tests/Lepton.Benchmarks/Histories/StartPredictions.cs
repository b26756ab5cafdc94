using Lepton.Model;

namespace Lepton.Benchmarks.Histories;

/// <summary>What a region said about the start of a job that then waited, and when the job did start.</summary>
/// <param name="Told">Null if the region named no time.</param>
internal sealed record StartPrediction(DateTimeOffset Submitted, StartEstimate? Told, DateTimeOffset Started)
{
    /// <summary>Shorter waits and errors do not count, because the replay delays the region's timers.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    public bool IsEarly => Started < Told?.Earliest - Tolerance;

    public bool IsLate => Started - Tolerance > Told?.Latest;

    public bool IsCovered => Told is not null && !IsEarly && !IsLate;

    /// <summary>The longest wait of the range divided by its shortest.</summary>
    public double? Width => WaitUntil(Told?.Latest) / WaitUntil(Told?.Earliest);

    /// <summary>The expected wait divided by the real one.</summary>
    public double? Ratio => WaitUntil(Told?.Expected) / WaitUntil(Started);

    private TimeSpan? WaitUntil(DateTimeOffset? start) => start - Submitted + Tolerance;
}

/// <summary>Asks for the start of each job during a replay, as the dry run and <c>explain</c> do.</summary>
internal static class StartPredictions
{
    private static readonly TimeSpan s_explainAfter = TimeSpan.FromSeconds(30);

    /// <summary>Runs the replay, and returns the answers for the jobs that waited longer than the tolerance.</summary>
    public static (List<StartPrediction> Explain, List<StartPrediction> DryRun) Of(WholeReplay run)
    {
        var (replay, jobs) = (run.Replay, run.Jobs);
        var (explained, foreseen) = (new StartEstimate?[jobs.Length], new StartEstimate?[jobs.Length]);
        var questions = jobs.Select((job, number) => (At: job.ArrivedAt, number, IsDryRun: true))
            .Concat(jobs.Select((job, number) => (At: job.ArrivedAt + s_explainAfter, number, IsDryRun: false)));
        foreach (var (at, number, isDryRun) in questions.OrderBy(question => question.At))
        {
            replay.AdvanceTo(at, CancellationToken.None);
            var region = jobs[number].Owner!.Value;
            if (isDryRun)
            {
                var reply = (Outlooks)replay.Fleet.Ask(region, new AskOutlook(jobs[number].Spec, []));
                foreseen[number] = reply.Tasks[0].Regions[0].Start;
            }
            else if (replay.Jobs[number].Tasks[0] is { Started: [] } task)
            {
                var reply = replay.Fleet.Ask(region, new ExplainTask(task.Id)) as Explained;
                explained[number] = reply?.Explanation?.Start;
            }
        }

        run.Finish();
        return (Compare(explained), Compare(foreseen));

        List<StartPrediction> Compare(StartEstimate?[] told) =>
        [
            .. from job in replay.Jobs.Index()
               let task = job.Item.Tasks[0]
               where task.FirstStartedAt - task.ReadyAt > StartPrediction.Tolerance
               select new StartPrediction(task.ReadyAt, told[job.Index], task.FirstStartedAt!.Value),
        ];
    }
}
