using Lepton.Model;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// Whatever ended an attempt, a move among them, the next one goes on from the newest checkpoint that was kept.
/// The members of a role go on from one step, or are told that they do not.
/// </summary>
internal sealed class NewestCheckpoint(IWorldView world) : IChecker
{
    private readonly Dictionary<(JobId, Epoch, long, int), int> _gangSteps = [];

    /// <summary>The lease of some region for buddy jobs has ended, so its checkpoints may have been given up.</summary>
    private bool _hasTakenBack;

    public void Observe(SimulationEvent happened)
    {
        _hasTakenBack |= happened is MessageArrived { Message: HoldingNews news } && news.OtherLeases < news.At
            && (news.Leases.Length < world.Regions.Count() || news.Leases.Any(lease => lease.Until < news.At));
        if (happened is not RowWritten { Before.Value.Row: TaskRow before, After.Value.Row: TaskRow after }) return;
        if (after.Attempt <= before.Attempt || after.Current is not { } next || before.CheckpointsNewestFirst().FirstOrDefault() is not { } newest)
        {
            return;
        }

        if (after.Run is { IsSetupOnly: true }) return;

        // An elastic gang goes on from what its first member has saved.
        if (after.Run is { Template.IsElasticGang: true, Gang: { } gang } && gang.Members[0] != after.Task.Index) return;
        if (after.Run is { Template.IsElasticGang: false, Gang: { } start } run)
        {
            if (run.RestoreNote is null && next.RestoredFrom is { } from) RequireOneStep(run, start, from);
            if (run.RestoreNote is not null || CheckpointStep.Of(before).IsEmpty) return;
            if (CheckpointStep.Of(before).Any(set => set.Reference == next.RestoredFrom)) return;
        }

        if (next.RestoredFrom == newest) return;

        // A set that lies only in a lost region gives way to one that was copied.
        var copied = before.CopiedCheckpoints.OrEmpty().Select(set => set.Reference).ToList();
        var wentBack = next.RestoredFrom is { } set
            ? copied.Contains(set)
            : copied.Count <= 1 || after.Run?.Gang is not null;
        if (after.Task.IsBuddy() && wentBack && _hasTakenBack) return;
        world.Violate(
            Rules.GoesOnFromCheckpoint,
            $"Attempt {next.Number} of {after.Task} begins with {next.RestoredFrom ?? "nothing"}, and {newest} is kept.",
            after.Task.ToString());
    }

    public void End()
    {
    }

    private void RequireOneStep(RunSpec run, GangRun start, string reference)
    {
        var (task, role) = (run.Task, run.Template.WorldRanks().First);
        var (key, step) = ((task.Job, start.Epoch, start.Order, role), VirtualShim.StepOf(reference));
        if (_gangSteps.TryAdd(key, step) || _gangSteps[key] == step) return;
        world.Violate(
            Rules.GoesOnFromCheckpoint,
            $"{task} resumes from step {step}, and another member of its gang from step {_gangSteps[key]}.",
            task.ToString());
    }
}
