using Lepton.Model;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Training;

/// <summary>A synchronous training: it advances only while all ranks work, and rank 0 saves its checkpoints.</summary>
internal sealed class TrainingProgram(QuietRegion region, int size, TimeSpan work)
{
    public static readonly TimeSpan CheckpointEvery = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_loading = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_saving = TimeSpan.FromSeconds(2);

    /// <summary>PyTorch's default time-out of an NCCL collective.</summary>
    private static readonly TimeSpan s_collective = TimeSpan.FromMinutes(10);

    private readonly OrderedDictionary<AttemptId, Rank> _ranks = [];
    private long _timer;
    private bool _isTraining;

    public int Starts { get; private set; }

    /// <summary>The work that the newest checkpoint holds. A step is one second of it.</summary>
    public TimeSpan Kept { get; private set; }

    public void Start(TrainingNode node, Assignment assignment)
    {
        _ranks.Add(assignment.Attempt, new Rank(node, region.Now.At));
        node.Tell((agent, now, _) => agent.Started(assignment.Attempt, now.At));
        if (assignment.Attempt.Task.Index == 0)
        {
            Kept = TimeSpan.FromSeconds(VirtualShim.StepOf(assignment.Run.RestoreFrom));
        }

        if (_ranks.Count < size) return;
        Starts++;
        After(s_loading, () =>
        {
            _isTraining = true;
            Train();
            foreach (var rank in _ranks.Values.ToList()) Suffer(rank.Node);
        });
    }

    /// <summary>The program has no handler that saves, and a rank in a collective ends only when killed.</summary>
    public void Stop(AttemptId attempt, TimeSpan? grace)
    {
        if (!_ranks.ContainsKey(attempt)) return;
        Hang();
        region.Queue.After(grace?.Ticks ?? 0, () => End(attempt, 137, "killed"));
    }

    /// <summary>Applies the faults of a node to its rank. Most show only once the training has loaded.</summary>
    public void Suffer(TrainingNode node)
    {
        if (_ranks.FirstOrDefault(rank => rank.Value.Node == node) is not (var attempt, not null)) return;
        var crashes = node.Has(Symptom.Down) || (_isTraining && (node.Has(Symptom.Gpu) || node.Has(Symptom.Crash)));
        if (crashes || (_isTraining && node.Has(Symptom.Link))) Hang();
        if (crashes) End(attempt, 1, "CUDA error");
    }

    private void Hang()
    {
        var waiting = _ranks.Keys.ToList();
        _isTraining = false;
        After(s_collective, () => waiting.ForEach(rank => End(rank, 1, "collective operation timeout")));
    }

    private void Train() => After(CheckpointEvery + s_saving, () =>
    {
        Kept += CheckpointEvery;
        var (step, first) = ((long)Kept.TotalSeconds, _ranks.First(rank => rank.Key.Task.Index == 0));
        first.Value.Node.Tell((agent, now, fx) =>
            agent.Saved(first.Key, new($"{QuietRegion.Id}/set:{step}", now.At, step, 1, 1L << 30), fx));
        if (Kept < work) Train();
        else _ranks.Keys.ToList().ForEach(rank => End(rank, 0, ""));
    });

    private void End(AttemptId attempt, int code, string message)
    {
        if (!_ranks.Remove(attempt, out var rank)) return;
        var cause = code == 0 ? AttemptEndCause.Completed : AttemptEndCause.ExitNonZero;
        var end = new AttemptEnd(cause, code, null, message, rank.StartedAt, region.Now.At, [], []);
        rank.Node.Tell((agent, now, fx) => agent.Ended(attempt, end, now, fx));
    }

    /// <summary>Sets the one timer of the program.</summary>
    private void After(TimeSpan time, Action act)
    {
        var timer = ++_timer;
        region.Queue.After(time.Ticks, () =>
        {
            if (_timer == timer) act();
        });
    }

    private sealed record Rank(TrainingNode Node, DateTimeOffset StartedAt);
}
