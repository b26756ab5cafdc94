using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;
using Lepton.Agent.Runners;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Agent.Sessions;

/// <summary>The sessions of one attempt. Their commands are gone before the attempt's end is reported.</summary>
/// <param name="newPlanner">Makes the planner of one session.</param>
internal sealed class AttemptSessions(
    Assignment assignment, AttemptFolder folder, Func<SessionPlanner> newPlanner, ExitWatch exits, bool isInPod)
    : IAttemptHook
{
    private readonly Lock _gate = new();
    private readonly HashSet<SessionProcess> _commands = [];
    private volatile IExecution? _execution;
    private Workload? _workload;
    private TaskPorts? _ports;
    private bool _isSaved;

    /// <summary>Says whether nothing new may run as root.</summary>
    public Func<bool> ForbidsRoot { get; init; } = static () => false;

    /// <summary>The attempt's own command has ended, or has not begun.</summary>
    public bool IsOver => _execution is not { Exited.IsCompleted: false };

    public void Prepared(Workload workload) => _workload = workload;

    public void Follow(IExecution execution) => _execution = execution;

    public void Poll() => Save();

    public Task Exited() => End();

    /// <summary>Leaves on disk what a later agent needs for sessions. Short tasks end before this is called.</summary>
    private void Save()
    {
        lock (_gate)
        {
            if (_isSaved || _workload is null) return;
            _isSaved = true;
            TaskSetting.Of(_workload).Save(folder);
        }
    }

    /// <exception cref="SessionRefusedException">No command can run in the attempt now.</exception>
    public Task<SessionLaunch> Plan(ExecRequest asked, CancellationToken cancel)
    {
        Running();
        if (ForbidsRoot() && !folder.IsOfTeam)
        {
            throw new SessionRefusedException(
                $"{assignment.Attempt.Task} runs as root, and its region has sign-in now.",
                "Start the task again. It then runs as the user of its team.");
        }

        Save();
        return newPlanner().Plan(asked, _workload, () => Running(), cancel);
    }

    /// <exception cref="SessionRefusedException">The command could not be started.</exception>
    public SessionProcess Start(SessionLaunch launch, ExecRequest asked)
    {
        SessionProcess command;
        lock (_gate)
        {
            command = SessionProcess.Start(launch, asked, Running().Session.Pid, exits);
            _commands.Add(command);
        }

        BackgroundTask.Observe(command.Gone.ContinueWith(_ => Forget(command), TaskScheduler.Default));
        // Whoever pauses sets the mark first and then looks for processes. So one of the two sees the other.
        if (_execution!.PausedSince is null) return command;
        command.Dispose();
        throw Paused();
    }

    /// <exception cref="SessionRefusedException">The attempt does not run now.</exception>
    public TaskPorts Ports()
    {
        var execution = Running();
        var tree = new ProcessTree(execution.Session, assignment.Attempt.ToString());
        return _ports ??= new TaskPorts(assignment.Attempt.Task, tree)
        {
            Network = isInPod ? $"/proc/{execution.Session.Pid}/net" : TaskPorts.OwnNetwork,
            NewSocket = execution.NewSocket,
        };
    }

    /// <summary>Kills all commands, once the attempt's own has ended.</summary>
    public Task End()
    {
        // Programs in a workspace outlive their sessions, and are no descendants of the keeper.
        if (assignment.Run.Template.IsWorkspace() && _execution is ProcessExecution { Session: var leader })
        {
            ProcessTree[] tree = [new(leader, assignment.Attempt.ToString())];
            ProcessTree.Freeze(tree);
            ProcessTree.Kill(tree);
        }

        lock (_gate)
        {
            foreach (var command in _commands) command.Kill();
            return Task.WhenAll(_commands.Select(command => command.Gone));
        }
    }

    private void Forget(SessionProcess command)
    {
        lock (_gate) _commands.Remove(command);
    }

    private IExecution Running() => _execution switch
    {
        null => throw new SessionRefusedException($"{assignment.Attempt.Task} has not started yet.", "Try again."),
        { Exited.IsCompleted: true } => throw new SessionRefusedException($"{assignment.Attempt} has ended."),
        { PausedSince: not null } => throw Paused(),
        var execution => execution,
    };

    private SessionRefusedException Paused() =>
        new($"{assignment.Attempt.Task} is paused.", "Try again when its region has resumed it.");
}
