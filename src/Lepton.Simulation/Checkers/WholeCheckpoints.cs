using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// A process starts from the checkpoint that its attempt was given, and that was uploaded whole. Its devices stay
/// granted until it has exited. <see cref="NewestCheckpoint"/> checks what an attempt is given.
/// </summary>
internal sealed class WholeCheckpoints(IWorldView world) : IChecker
{
    private readonly HashSet<string> _partial = new(StringComparer.Ordinal);
    private readonly HashSet<(AttemptId, string?)> _given = [];
    private readonly HashSet<(NodeId, AttemptId)> _running = [];

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case UploadNeeded upload: _partial.Add(upload.Reference); break;
            case UploadCompleted upload: _partial.Remove(upload.Reference); break;
            case ProcessStarted started: Check(started); break;
            case ProcessEnded ended: _running.Remove((ended.Node, ended.Attempt)); break;
            case RowWritten { After.Value.Row: TaskRow { Current: { } current } row }:
                _given.Add((new(row.Task, current.Number), current.RestoredFrom));
                break;
            case RowWritten { After.Value.Row: NodeRow row }:
                foreach (var grant in row.Grants)
                {
                    if (grant.ReleasedAt is null || !_running.Contains((row.Node, grant.Attempt))) continue;
                    world.Violate(Rules.NoOverCommit, $"{grant.Attempt} runs, and its devices are free.", row.Key);
                }

                break;
        }
    }

    public void End()
    {
    }

    private void Check(ProcessStarted started)
    {
        _running.Add((started.Node, started.Attempt));
        if (started is not { RestoredFrom: { } set, IsSetupOnly: false }) return;
        var (start, task) = ($"{started.Attempt} starts from {set}", $"{started.Attempt.Task}");
        if (_partial.Contains(set)) world.Violate(Rules.WholeCheckpoints, $"{start}, which is not uploaded.", task);
        if (_given.Contains((started.Attempt, set))) return;
        world.Violate(Rules.GoesOnFromCheckpoint, $"{start}, and was given another checkpoint.", task);
    }
}
