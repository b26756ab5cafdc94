using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Completion;

/// <summary>Writes each start of each job as a line of tab-separated values. Times are seconds of the trace.</summary>
internal sealed class StartsFile
{
    private readonly string _path;

    public StartsFile(string path)
    {
        const string Columns = "suite policy coordinator workload job name asked arrival fairness "
            + "start end model nodes gpus rate stop\n";
        try
        {
            File.WriteAllText(_path = path, Columns.Replace(' ', '\t'));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"--starts cannot be written: {error.Message}");
        }
    }

    public void Add(string suite, TraceReplay replay, Trace trace, List<ReplayedTask> jobs)
    {
        var score = new TraceScore(trace, jobs);
        File.AppendAllLines(_path, trace.Jobs.SelectMany((job, i) => jobs[i].Started.Select(run => string.Join(
            '\t',
            suite, replay.Policy, replay.HasCoordinator, trace.Name,
            i, job.Name, job.Width, job.Arrival, Math.Round(score.FairnessOf(i), 2),
            run.StartedAt.ToUnixTimeSeconds(), run.EndsAt.ToUnixTimeSeconds(),
            string.Join('+', run.On.Select(on => on.Model)), run.On[0].Nodes, run.On[0].Width,
            Math.Round(run.Rate, 3), run.Stop?.ToString() ?? "Completed"))));
    }
}
