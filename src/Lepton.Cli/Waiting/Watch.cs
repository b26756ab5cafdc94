using Lepton.Cli.Maps;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Waiting;

/// <summary>
/// All that a command waits for, put together: for the line that moves while a person looks on, and for the exit code
/// when the time passes.
/// </summary>
internal sealed class Watch(CommandContext context)
{
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromSeconds(1);

    /// <summary>To count a large job takes its region a while: that long times this it is left in peace.</summary>
    private const int Patience = 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, bool> _isPending = [];
    private readonly Dictionary<string, JobProgress> _counts = [];
    private readonly Dictionary<string, (long Since, TimeSpan Pause)> _rests = [];
    private readonly Dictionary<string, MapProgress> _maps = [];
    private readonly MapBar _bar = new();

    /// <summary>Whether it still waits for its start: when all do, this is what is told at the end of the time.</summary>
    public void IsPending(string id, bool isPending)
    {
        lock (_gate)
        {
            _isPending[id] = isPending;
            context.TimeoutExit = _isPending.Values.All(p => p) ? ExitCodes.Refused : ExitCodes.TimedOut;
        }
    }

    /// <summary>Shows how far it is, together with the others.</summary>
    public async Task Look(JobDetail job, CancellationToken cancel)
    {
        if (!context.Print.Status.IsLive) return;
        var began = context.Time.GetTimestamp();
        lock (_gate)
        {
            _maps.Remove(job.Id);
            if (MapWords.Current(job) is { } map)
            {
                _maps[job.Id] = map;
                _counts.Remove(job.Id);
                Show();
                return;
            }

            // The last count of a job that is over stays beside those of the others.
            if (!TaskStates.IsJobOver(job.State) && _rests.TryGetValue(job.Id, out var rest) && context.Time.GetElapsedTime(rest.Since) < rest.Pause) return;
        }

        var counts = await Count(context, job.Id, cancel);
        lock (_gate)
        {
            var pause = context.Time.GetElapsedTime(began) * Patience;
            _rests[job.Id] = (context.Time.GetTimestamp(), pause > s_shortestPause ? pause : s_shortestPause);
            if (counts is not null) _counts[job.Id] = counts;
            Show();
        }
    }

    private void Show()
    {
        List<string> parts = MapWords.Sum(_maps.Values) is { } items ? [_bar.Line(items, context.Time)] : [];
        if (_counts.Count > 0) parts.Add(Said(_counts.Values));
        if (parts.Count > 0) context.Print.Status.Show(string.Join("; ", parts));
    }

    /// <summary>Null: the server is of a version that does not count.</summary>
    public static async Task<JobProgress?> Count(CommandContext context, string job, CancellationToken cancel)
    {
        try
        {
            return await context.Lepton.GetProgressAsync(job, cancel);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.NotFound)
        {
            return null;
        }
    }

    /// <summary><c>11 waiting, 8 running, 4 succeeded, 1 failed, 3 retried, 2m left</c></summary>
    public static string Said(IReadOnlyCollection<JobProgress> jobs)
    {
        (int Count, string What)[] parts =
        [
            (jobs.Sum(j => j.Waiting), "waiting"), (jobs.Sum(j => j.Running), "running"), (jobs.Sum(j => j.Succeeded), "succeeded"),
            (jobs.Sum(j => j.Failed), "failed"), (jobs.Sum(j => j.Cancelled), "cancelled"), (jobs.Sum(j => j.Superseded) ?? 0, "superseded"),
            (jobs.Sum(j => j.Retried), "retried"),
        ];
        var said = string.Join(", ", parts.Where(p => p.Count > 0).Select(p => FormattableString.Invariant($"{p.Count:N0} {p.What}")));
        return jobs.Max(j => j.SecondsLeft) is { } left ? $"{said}, {Words.Span(TimeSpan.FromSeconds(left))} left" : said;
    }
}
