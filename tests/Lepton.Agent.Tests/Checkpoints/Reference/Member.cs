using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Agent.Transfers;
using Lepton.Model;

namespace Lepton.Agent.Tests.Checkpoints.Reference;

/// <summary>The agent's checkpoint code for one attempt, without a process. The test calls each step.</summary>
internal sealed class Member
{
    private readonly Reports _reports = new();
    private readonly Assignment _assignment;
    private readonly AttemptFolder _folder;
    private readonly TimeProvider _clock;
    private readonly DateTimeOffset _startedAt;
    private readonly WorkingFiles _working;
    private readonly Outputs _outputs;

    public Member(AgentParts agent, Assignment assignment)
    {
        (_assignment, _clock, _startedAt) = (assignment, agent.SaveClock, agent.SaveClock.GetUtcNow());
        (_folder = AttemptFolder.Of(agent.StateFolder, assignment.Attempt)).Create(assignment);
        _folder.TakeTaskPath();
        var staging = new Staging(agent.Data, agent.Cache, assignment.Run.Tenant) { Home = FakeRegionData.Region };
        var copies = new RegionCopies(assignment, agent.Data, null, agent.Deadline, agent.Clock);
        Parts = (agent with { Writers = (_, _) => Disk.OpenInodes }).NewCheckpoints(
            assignment, _folder, staging, copies, new(_folder, agent.Clock, assignment.Run.Template), _reports);
        _working = new(assignment, _folder, agent.Held, staging);
        _outputs = new(assignment, _folder, copies, new(assignment, _folder, staging), agent.Node);
    }

    public Assignment Assignment => _assignment;

    /// <summary>The working folder, which the checkpoint folder is in.</summary>
    public Disk Work => field ??= new(_folder.Work, _clock);

    /// <summary>The folder of the attempt, as its program is told it.</summary>
    public string Home => _folder.View.Home ?? _folder.Home;

    /// <summary>The files of the checkpoint folder at the start, and after the last upload.</summary>
    public Dictionary<string, string> Given { get; private set; } = [];

    /// <inheritdoc cref="Given"/>
    public Dictionary<string, string> Left { get; private set; } = [];

    public CheckpointParts Parts { get; }

    public Disk Disk => field ??= new(_folder.Checkpoint, _clock);

    /// <summary>Why the agent has failed the attempt.</summary>
    public string? Failure { get; private set; }

    public async Task Prepare()
    {
        if (Parts.Shared is { } shared) await shared.Reserve(new(), default);
        await Parts.Restore.Run(default);
        var draft = new WorkloadDraft([], new Dictionary<string, string>(), null, null);
        await (Parts.Shared?.Prepare(draft, default) ?? Task.CompletedTask);
        await Parts.Paths!.Prepare(draft, default);
        Parts.Checkpoints.Begin(_startedAt);
        Given = Disk.Files();
    }

    /// <summary>The attempt to whose folder a path leads for this program; null if it leads to none.</summary>
    public async Task<Assignment?> AttemptAt(string home)
    {
        if (_folder.View.Mounted.Count == 0) return TaskPaths.HolderOf(home);
        var command = MountNamespace.Wrap(_folder, ["cat", $"{home}/{AttemptFolder.AssignmentName}"], $"{Home}/work");
        var call = await EngineCall.Run(command[0], command.Skip(1), TimeSpan.FromMinutes(5), default);
        return AgentJson.Read<Assignment>(call.Output);
    }

    public async Task Look()
    {
        await Parts.Checkpoints.Step(default);
        await Parts.Checkpoints.Uploaded();
    }

    public async Task Exchange(bool isFinal)
    {
        if (Parts is { Shared: null, Separate: { } own }) Failure ??= await own.Exchange(isFinal);
    }

    public Task Signal() => Parts.Checkpoints.WatchStop(AttemptEndCause.Migrated, Task.CompletedTask, _reports);

    /// <summary>Returns what the region knows of the attempt after this end.</summary>
    public async Task<AttemptRecord> End(AttemptEnd end, bool isOrderly)
    {
        var (run, sets) = (_assignment.Run, _reports.Checkpoints(_assignment.Attempt));
        if (end.Cause == AttemptEndCause.NodeLost)
        {
            var last = sets is [.., var newest] ? newest.Reference : null;
            end = end with { LastSet = _reports.Change ?? new(last, end.EndedAt, WasChanged: false) };
        }
        else
        {
            Parts.Files.Members?.Beat();
            end = await Parts.Checkpoints.AddTo(end, isOrderly, default);
            end = await _working.Keep(end, _outputs, default);
            Left = Disk.Files();
            Parts.Shared?.Release();
        }

        return new(_assignment.Attempt.Number, FakeRegionData.Region, null, _startedAt, end)
        {
            GangStart = run.Gang?.Order ?? 0,
            RestoredFrom = run.RestoreFrom,
            Checkpoints = sets.Aggregate(ImmutableArray<KeptCheckpoint>.Empty, KeptCheckpoints.With),
        };
    }

    public void Remove()
    {
        Disk.CloseAll();
        Parts.Checkpoints.Close();
        _folder.Delete();
        Parts.Paths!.Release();
    }
}
