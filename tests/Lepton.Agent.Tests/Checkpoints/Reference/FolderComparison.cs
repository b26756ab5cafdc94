using Lepton.Agent.Attempts;
using Lepton.Agent.Tests.Kit;
using Lepton.Agent.Volumes;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Agent.Tests.Checkpoints.Reference;

internal enum Stop { Signal, SignalToLauncher, SaveAtSignal, Kill, LostNode, Success }

/// <summary>A fault that the comparison must find.</summary>
internal sealed record PlantedBug(Func<CheckpointIndex, CheckpointIndex>? Index = null)
{
    public bool TrustsEveryExit { get; init; }

    public bool TakesOlderSet { get; init; }
}

/// <summary>Runs a drawn program on one plain folder and through the agent's code, and compares each restore.</summary>
internal sealed class FolderComparison(Bench bench, int seed, PlantedBug? bug = null)
{
    private const int Starts = 3;

    /// <summary>These are the manual's bounds. A save that is newer at the stop may count as unfinished.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(5), s_uploadedWithin = TimeSpan.FromSeconds(45);

    /// <summary>Until then, an open log cannot be told from an unfinished save.</summary>
    private static readonly TimeSpan s_logsKnownAfter = TimeSpan.FromSeconds(12);

    private readonly Random _random = new(seed);
    private readonly ManualClock _clock = new();
    private readonly string _root = Path.Combine(bench.Folder, $"seed-{seed}");
    private readonly List<Action<Disk>> _calls = [];
    private readonly List<State> _states = [];
    private readonly List<string> _story = [];
    private readonly List<Member> _members = [];
    private TaskRow[] _rows = [];
    private int _start, _saves, _line, _looks;

    private DrawnProgram Program => field ??= new(_random);

    private Disk Plain => field ??= new(Path.Combine(_root, "plain"), _clock);

    private bool MustFail => Program is { NeedsOneFolder: true, HasVolume: false };

    private double Seconds => (_clock.Now - ManualClock.Start).TotalSeconds;

    /// <summary>Returns the first difference, or null.</summary>
    public async Task<string?> Run()
    {
        Directory.CreateDirectory(Path.Combine(_root, "volume/mounted"));
        bench.Data.ChangeIndex = bug?.Index;
        try
        {
            return await Compare() is { } why ? $"Seed {seed}: {Program}\n{string.Join("; ", _story)}\n{why}" : null;
        }
        finally
        {
            Plain.CloseAll();
            _members.ForEach(member => member.Remove());
            new ConfinedFolder(_root).Delete();
            bench.Data.Clear();
        }
    }

    private async Task<string?> Compare()
    {
        Mark();
        for (_start = 1; ; _start++)
        {
            if (await Restore() is { } refusal) return Judge(refusal);
            var found = _members.Select(member => Listing(member.Disk)).Distinct().ToList();
            if (_states.FindLast(state => found.TrueForAll(state.Listing.Equals)) is not { } restored)
            {
                var (want, has) = (_states[0].Listing.Split('\n'), found.MaxBy(one => one != _states[0].Listing)!);
                return $"Of save {_states[0].Saves} it lacks [{string.Join(", ", want.Except(has.Split('\n')))}], "
                    + $"and has instead [{string.Join(", ", has.Split('\n').Except(want))}].";
            }

            var logs = restored.Start == _start - 1 && restored.Line > 0 ? Program.Journals(restored.Start) : [];
            var line = $"{restored.Start} {restored.Line - 1}\n";
            if (logs.Any(log => !_members[0].Disk.Read(log).Contains(line, StringComparison.Ordinal)))
            {
                return $"A log lacks the line {line}";
            }

            if (_start > Starts) return null;
            RollBack(restored);
            var stop = _start == Starts ? Stop.Success : (Stop)_random.Next(5);
            await Train(stop);
            await End(stop);
            if (_members.Find(member => member.Failure is not null) is { } failed) return Judge(failed.Failure!);
            if (stop == Stop.Success && MustFail) return "It has succeeded with a part of its model.";
        }
    }

    private string? Judge(string failure) =>
        MustFail && failure.Contains("--checkpoint-volume", StringComparison.Ordinal) ? null : failure;

    private async Task<string?> Restore()
    {
        _members.ForEach(member => member.Remove());
        _members.Clear();
        var (size, job) = (Program.Members, new JobId(FakeRegionData.Region, $"S{seed}"));
        var sets = _start > 1 && size > 1
            ? GangRestore.Of([.. _rows.Select(row => new MemberSets(CheckpointStep.Of(row), SetSpan.Of(row)))], false)
            : null;

        // A gang may move to a region without a volume, and back.
        var hasVolume = Program.HasVolume && (Program.NeedsOneFolder || _random.Next(4) > 0);
        var volume = new Volume("shared", Path.Combine(_root, "volume"), true, []);
        var agent = bench.Parts with { SaveClock = _clock, FileClock = _clock, Volumes = [volume] };
        _story.AddRange(
            from row in _rows
            let spans = SetSpan.Of(row).OrEmpty().Where(span => span.Start == _start - 1)
            select string.Join(' ', spans.Select(one => $"{(one.Save?.BeganAt - ManualClock.Start)?.TotalSeconds}"
                + $"-{(one.Until - ManualClock.Start).TotalSeconds}{(one.WasChanged ? "!" : "")}")));
        _story.Add($"start at {Seconds}{(hasVolume ? " on the volume" : "")} {sets?.Note}");
        for (var rank = 0; rank < size; rank++)
        {
            var assignment = GangMember.Of(job, rank, size, _start, "true", hasVolume ? volume.Name : null);
            var own = _rows.ElementAtOrDefault(rank)?.CheckpointsNewestFirst().Distinct()
                .ElementAtOrDefault(bug is { TakesOlderSet: true } ? 1 : 0);
            var run = sets?.ApplyTo(assignment.Run, rank) ?? assignment.Run with { RestoreFrom = own };
            _members.Add(new(agent, assignment with { Run = run }));
            if (await Record.ExceptionAsync(_members[rank].Prepare) is { } failure)
            {
                return failure is PreparationException ? failure.Message : $"{failure}";
            }
        }

        return null;
    }

    /// <summary>Half of the stops come during a save or just after it.</summary>
    private async Task Train(Stop stop)
    {
        _line = 0;
        var startedAt = _clock.Now;
        await Do(Program.Start(_start));
        Mark(isSave: false);
        for (var left = _random.Next(3); left > 0; left--)
        {
            await Compute(Program.Seconds);
            await Save(int.MaxValue);
        }

        var isAtSave = stop is not (Stop.SaveAtSignal or Stop.Success) && _random.Next(2) == 0;
        await Compute(isAtSave ? Program.Seconds : _random.Next(1, Program.Seconds));
        var ticks = Program.Save(_start, 0).Count(call => call.Action is null);
        if (isAtSave) await Save(_random.Next(1, ticks + 3));
        var knowsLogs = _clock.Now - startedAt > s_logsKnownAfter;
        _story.Add($"{stop} at {Seconds}");
        if (stop <= Stop.SaveAtSignal) await Task.WhenAll(_members.Select(member => member.Signal()));
        if (stop is Stop.SaveAtSignal or Stop.Success) await Save(int.MaxValue);
        var margin = stop == Stop.Success || (stop == Stop.SaveAtSignal && knowsLogs) ? TimeSpan.Zero
            : stop == Stop.LostNode ? s_uploadedWithin
            : s_quiet + TimeSpan.FromSeconds(Program.Sometimes is null ? 0 : ticks / 2.0);
        _states.RemoveRange(0, Math.Max(0, _states.FindLastIndex(one => one.IsSave && _clock.Now - one.At >= margin)));
    }

    private async Task Compute(int seconds)
    {
        for (var second = 0; second < seconds; second += Program.StepSeconds)
        {
            await Do(Program.Log(_start, _line++), isLog: true);

            // An agent looks four times a second. One look for each step is faster, but sees no pause.
            if (Program.RewritesBesideFirst) await Pass(0.25);
            await Pass(Program.StepSeconds - (Program.RewritesBesideFirst ? 0.25 : 0));
        }
    }

    private async Task Save(int ticksAtMost)
    {
        _story.Add($"save {_saves + 1} at {Seconds}");
        var ticks = 0;
        foreach (var call in Program.Save(_start, _saves + 1))
        {
            await Do([call]);
            if (call.Action is null && ++ticks == ticksAtMost) return;
        }

        _saves++;
        Mark();
        await Pass(0.25);
    }

    private async Task Do(IEnumerable<Call> calls, bool isLog = false)
    {
        foreach (var (rank, action) in calls)
        {
            if (action is null) await Pass(0.25);
            else if (!isLog) _calls.Add(action);
            action?.Invoke(Plain);
            action?.Invoke(_members[rank].Disk);
        }
    }

    private async Task Pass(double seconds)
    {
        _clock.Now += TimeSpan.FromSeconds(seconds);
        foreach (var member in Enumerable.Reverse(_members)) member.Parts.Files.Members?.Beat();
        foreach (var member in _members) await member.Look();
        foreach (var member in ++_looks % 4 == 0 ? _members : []) await member.Exchange(isFinal: false);
    }

    private async Task End(Stop stop)
    {
        var (cause, code) = stop switch
        {
            Stop.Success => (AttemptEndCause.Completed, 0),
            _ when bug is { TrustsEveryExit: true } => (AttemptEndCause.Completed, 0),
            Stop.Signal => (AttemptEndCause.Preempted, 143),
            Stop.SignalToLauncher => (AttemptEndCause.Preempted, 1),
            Stop.SaveAtSignal => (AttemptEndCause.Preempted, 0),
            _ => (AttemptEndCause.ExitNonZero, 137),
        };
        var end = AttemptEnd.Bare(cause, "", _clock.Now) with { ExitCode = code };
        var lost = stop == Stop.LostNode ? _members[_random.Next(_members.Count)] : null;
        foreach (var member in _members.OrderBy(_ => _random.Next()).Where(member => member != lost))
        {
            member.Disk.CloseAll();
            if (stop == Stop.Success) await member.Exchange(isFinal: true);
            await member.Parts.Checkpoints.Exited(end, code < 128);
        }

        if (lost is not null) _clock.Now += TimeSpan.FromSeconds(40);
        Array.Resize(ref _rows, _members.Count);
        foreach (var (rank, member) in _members.Index())
        {
            var own = member == lost ? end with { Cause = AttemptEndCause.NodeLost } : end;
            var attempt = await member.End(own, code < 128);
            _story.Add($"rank {rank} {attempt.End!.Cause} {attempt.End.Message.Split(':')[^1]}");
            _rows[rank] = new TaskRow
            {
                Task = default,
                Tenant = TenantId.Default,
                Name = "",
                Phase = TaskPhase.Pending,
                Attempt = _start,
                Attempts = [.. _rows[rank]?.Attempts ?? [], attempt],
                SubmittedAt = default,
            };
        }

        _clock.Now += TimeSpan.FromSeconds(10);
    }

    private string Listing(Disk disk) => disk.Listing(name => !Program.IsLog(name));

    private void Mark(bool isSave = true) =>
        _states.Add(new(Listing(Plain), _clock.Now, isSave, _calls.Count, _saves, _start, _line));

    /// <summary>The plain folder continues from the same save as the members.</summary>
    private void RollBack(State state)
    {
        Plain.CloseAll();
        new ConfinedFolder(Path.Combine(_root, "plain")).Delete();
        _calls.RemoveRange(state.Calls, _calls.Count - state.Calls);
        _calls.ForEach(call => call(Plain));
        Plain.CloseAll();
        _saves = state.Saves;
        _states.Clear();
        _states.Add(state);
    }

    /// <summary>What the plain folder held after a finished save, or after the set-up of a start.</summary>
    private sealed record State(
        string Listing, DateTimeOffset At, bool IsSave, int Calls, int Saves, int Start, int Line);
}
