using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Together;

/// <summary>The machines of a job and its tasks. The test plays the region and the nodes.</summary>
internal sealed class GangWorld
{
    private readonly List<(MachineHarness From, long Send, MachineHarness To, CallId Call)> _calls = [];
    private readonly TaskTemplate _template;
    private int _attempt;

    /// <param name="size">0 makes a single task.</param>
    public GangWorld(int size = 3, RetryPolicy? retry = null, string? volume = null, ReplicaSpec? replica = null)
    {
        _template = Some.Template(retry: retry) with { GangSize = size, CheckpointPath = volume, Replica = replica };
        Tasks = [.. Enumerable.Range(0, Math.Max(1, size)).Select(
            rank => Machine(() => new TaskMachine(Some.Task(rank), Some.East, Some.Settings())))];
        Job.Ask(Specs.Submit(Specs.Group("main", 0, Tasks.Length, _template)));
    }

    public MachineHarness Job { get; } = Machine(() => new JobMachine(Some.Job, Some.East, Some.Settings()));

    public MachineHarness[] Tasks { get; }

    /// <summary>Each start gets the checkpoint that the first task has named.</summary>
    public bool Resumes { get; init; }

    public JobRow Row => Job.RowAs<JobRow>();

    public int Retries => Tasks.Sum(task => task.RowAs<TaskRow>().Retries);

    public static NodeId Node(int rank) => new(Some.East, $"n{rank}");

    public TaskWaits Waits(int rank) => Tasks[rank].AllSent.Select(sent => sent.Body).OfType<TaskWaits>().Last();

    public AttemptEnd End(AttemptEndCause cause, string message = "") =>
        AttemptEnd.Bare(cause, message, Job.Now) with { StartedAt = Job.Now, LastLines = message };

    public AttemptEnd Crash(string message = "crash", double after = 0) =>
        End(AttemptEndCause.ExitNonZero, message) with { ExitCode = 1, EndedAt = Job.Now.AddSeconds(after) };

    public GangWorld Start()
    {
        Pass(TimeSpan.FromMinutes(1));
        var gang = new GangRun(0, [.. Enumerable.Range(0, Tasks.Length)], Some.Epoch1, ++_attempt);
        foreach (var rank in gang.Members)
        {
            var run = Some.Run(rank, _template) with { Gang = _template.IsGang ? gang : null };
            if (Resumes && _attempt > 1) run = run with { RestoreFrom = Waits(0).RestoreFrom };
            Assert.IsType<Dispatched>(Tasks[rank].Ask(new Dispatch(run, Some.East, Node(rank), Some.Epoch1, _attempt)));
        }

        return this;
    }

    public void Pass(TimeSpan time)
    {
        foreach (var machine in Tasks.Append(Job)) machine.Pass(time);
    }

    public void Save(long step, string? content = null, int rank = 0) => Tasks[rank].Ask(new CheckpointKept(
        Some.Attempt(_attempt, rank), Node(rank),
        new($"us-east/{_attempt}", Job.Now, step, 1, 1) { Content = content }));

    public void Thaw(int rank) => Tasks[rank].Ask(
        new AttemptStarted(Some.Attempt(_attempt, rank), Node(rank), Job.Now) { Paused = TimeSpan.FromMinutes(1) });

    public void Report(int rank, AttemptEnd end)
    {
        Tasks[rank].Post(new AttemptEnded(Some.Attempt(_attempt, rank), end, Node(rank)));
        while (Step()) continue;
    }

    /// <summary>One member fails, and the others obey their stop.</summary>
    public void Fail(int rank, AttemptEnd end)
    {
        Report(rank, end);
        foreach (var other in Enumerable.Range(0, Tasks.Length).Except([rank]))
        {
            Assert.Contains(Tasks[other].AllSent, sent => (sent.Body as StopAttempt)?.Attempt.Number == _attempt);
            Report(other, End(AttemptEndCause.Preempted));
        }
    }

    /// <summary>Lets the ranks fail in turn until the job ends, and returns the number of starts.</summary>
    public int StartsUntilEnd(Func<int, AttemptEnd> run)
    {
        while (Row.EndedAt is null && _attempt < 100) Start().Fail(_attempt % Tasks.Length, run(_attempt));
        return _attempt;
    }

    public void Restart()
    {
        _calls.Clear();
        foreach (var task in Tasks) task.Restart();
        Job.Restart();
    }

    private static MachineHarness Machine(Func<IStateMachine> make) => new MachineHarness(make)
    {
        Agrees = static message => message switch
        {
            JudgeGang or AskMemberEnd or TaskEnded or CancelTask => null,
            Withdraw withdraw => new Withdrawn(withdraw.Indexes ?? []),
            _ => Ack.Done,
        },
    }.Activate();

    private bool Step()
    {
        MachineHarness[] all = [Job, .. Tasks];
        if (Array.Find(all, machine => machine.Outbox.Count > 0) is { } sender)
        {
            var sent = sender.Outbox[0];
            sender.Outbox.RemoveAt(0);
            var receiver = all.Single(machine => machine.Shell.Machine.Self == sent.To);
            _calls.Add((sender, sent.Number, receiver, receiver.Post(sent.Body)));
            return true;
        }

        var at = _calls.FindIndex(open => open.To.ReplyTo(open.Call) is not null);
        if (at < 0) return false;
        var (from, send, to, call) = _calls[at];
        _calls.RemoveAt(at);
        from.Shell.Answered(send, to.ReplyTo(call)!);
        from.Run();
        return true;
    }
}
