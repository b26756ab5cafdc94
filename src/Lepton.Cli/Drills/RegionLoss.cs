using System.Diagnostics;
using Lepton.Client.Wire;

namespace Lepton.Cli.Drills;

/// <summary>What the loss of a region has cost. Times count from the kill.</summary>
/// <param name="WaitingResume">When the first of the waiting tasks started.</param>
/// <param name="LostResume">When the last of the tasks that ran in the lost region started again.</param>
/// <param name="WaitExit">The exit code of <c>lepton wait</c> at the dead address.</param>
internal sealed record RegionLossReport(
    int Tasks, DrillVerdict Verdict, TimeSpan Takeover, TimeSpan WaitingResume, TimeSpan LostResume, int WaitExit)
{
    public bool HasPassed => Verdict.IsClean && WaitExit == ExitCodes.Done;
}

/// <summary>Kills the home of a running job, deletes its folder, and follows the job to its end.</summary>
/// <param name="say">Is told each step as it happens, with the time since the kill, or null before it.</param>
internal sealed class RegionLoss(DrillFleet fleet, Action<TimeSpan?, string> say)
{
    private readonly Stopwatch _sinceKill = new();

    private string Home => fleet.Home.Name;

    /// <param name="room">How many tasks the fleet has room for.</param>
    /// <param name="live">How many tasks run and wait at the kill. It is more than the room.</param>
    public async Task<RegionLossReport> Run(int room, int live, CancellationToken cancel)
    {
        var work = await DrillWork.Submit(fleet, quick: room, live, cancel);
        Say($"Submitted {work.Tasks} tasks to {Home} as {work.Job}.");
        var held = await work.Fill(room, cancel);
        var done = await work.Accepted(fleet.Home, cancel);
        var before = work.Ledger.Read();
        var lost = held.Where(start => start.Region == Home).ToList();
        var waiting = work.Tasks - done.Count - held.Count;
        Say($"{done.Count} have succeeded, {held.Count} run ({lost.Count} of them in {Home}), {waiting} wait.");
        Say($"{await fleet.Buddy(cancel)} has a copy of the job, its outputs and its checkpoints.");

        _sinceKill.Start();
        await fleet.Home.DisposeAsync();
        say(TimeSpan.Zero, $"Killed silo, agent and tasks of {Home}, and deleted its folder.");
        var wait = fleet.StartLepton("wait", work.Job);

        // Half of the others end while nobody holds the job, which makes room. The rest outlast all leases.
        work.Release(held.Except(lost).Where((_, i) => i % 2 == 0));
        var (known, ids) = (before.Select(start => start.Task).ToHashSet(), lost.Select(start => start.Task).ToList());
        var times = await Task.WhenAll(
            Takeover(work, cancel),
            Started("waiting tasks", since => since.Any(start => !known.Contains(start.Task)), _ =>
                "Waiting tasks start in the other regions."),
            Started("the lost tasks", since => !ids.Except(since.Select(start => start.Task)).Any(), since =>
                $"The {ids.Count} lost tasks run again, {since.Count(start => start.IsRestored)} from a checkpoint."));

        work.Release(held);
        JobDetail job = null!;
        await fleet.Until("the end of the job", async () =>
            TaskStates.IsJobOver((job = await fleet.Survivor.Lepton.GetJobAsync(work.Job, cancel)).State), cancel);
        Say($"The job has ended: {job.State}.");
        await fleet.Until("the end of `lepton wait`", () => Task.FromResult(wait.HasExited), cancel);
        var verdict = DrillVerdict.Of(await work.Outcomes(fleet.Survivor, cancel), work.Ledger.Read(), done, Home);
        var trouble = verdict.Trouble
            ?? (wait.ExitCode == ExitCodes.Done ? null : fleet.Folder.EndOf("wait.log").Trim());
        return new RegionLossReport(
            work.Tasks, verdict with { Trouble = trouble }, times[0], times[1], times[2], wait.ExitCode);

        async Task<TimeSpan> Started(
            string what, Predicate<List<DrillStart>> have, Func<List<DrillStart>, string> text)
        {
            List<DrillStart> since = [];
            await fleet.Until(
                what, () => Task.FromResult(have(since = [.. work.Ledger.Read().Skip(before.Count)])), cancel);
            return Say(text(since));
        }
    }

    private async Task<TimeSpan> Takeover(DrillWork work, CancellationToken cancel)
    {
        string? holder = null;
        await fleet.Until("the takeover", async () =>
            (holder = (await fleet.Survivor.Lepton.GetJobAsync(work.Job, cancel)).HeldBy) is not null, cancel);
        return Say($"{holder} has taken over, and serves the job under its old id.");
    }

    private TimeSpan Say(string text)
    {
        var at = _sinceKill.Elapsed;
        say(_sinceKill.IsRunning ? at : null, text);
        return at;
    }
}
