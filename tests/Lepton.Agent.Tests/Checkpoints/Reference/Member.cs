using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Tests.Kit;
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

    public Member(AgentParts agent, Assignment assignment)
    {
        (_assignment, _clock, _startedAt) = (assignment, agent.SaveClock, agent.SaveClock.GetUtcNow());
        (_folder = AttemptFolder.Of(agent.StateFolder, assignment.Attempt)).Create(assignment);
        Parts = (agent with { Writers = (_, _) => Disk.OpenInodes }).NewCheckpoints(
            assignment, _folder, new(agent.Data, agent.Cache, assignment.Run.Tenant) { Home = FakeRegionData.Region },
            new(assignment, agent.Data, null, agent.Deadline, agent.Clock),
            new(_folder, agent.Clock, assignment.Run.Template), _reports);
    }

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
        Parts.Checkpoints.Begin(_startedAt);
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
    }
}
