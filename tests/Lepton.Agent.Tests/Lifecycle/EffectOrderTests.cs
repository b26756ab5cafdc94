using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Environments;
using Lepton.Agent.Health;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Serving;
using Lepton.Agent.Teams;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Lifecycle;

/// <summary>The order in which an attempt takes and frees things, calls region and devices, and reports.</summary>
[IntegrationTier]
public sealed class EffectOrderTests : IAsyncDisposable
{
    private const string Prepared =
        "+replica, +team, Fetch, +inputs, Fetch, Fetch, +restored, Secrets, Variables";

    private const string Preempted =
        "Exited, -replica, Release, Told, Put weights, Put model, PutCheckpoint, Put model, "
        + "-team, -environment, +end, Ended";

    private const string Unstarted = "-replica, -team, -environment, +end, Ended";

    private readonly Bench _bench = new();
    private readonly Timeline _timeline = new();
    private readonly AttemptHost _host;
    private readonly Assignment _task;
    private readonly AttemptFolder _folder;
    private readonly RecordedWorld _world;

    public EffectOrderTests()
    {
        _task = _bench.Assignment(["true"], task => task with
        {
            Outputs = ["model"],
            Setup = new TaskSetup(SetupKind.Script, null) { Key = "key", Script = "true" },
            Secrets = ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", "token"),
        });
        _folder = AttemptFolder.Of(_bench.Folder, _task.Attempt);
        _world = new RecordedWorld(_timeline, _bench.Data, _bench.Reports);
        var parts = _bench.Parts with
        {
            Teams = new TeamGate([], TeamIsolation.Exclusive, null),
            Environments = new(_bench.Folder, _bench.Clock)
            {
                IsDiskLow = _ => true,
                Changed = _ => _timeline.Record("Told"),
            },
            Devices = _world,
            Data = _world,
        };
        NodeCheck check = new("touch", ["touch", InState("checked")]) { When = CheckTimes.BeforeGang };
        parts.Checks = new([check], _bench.Folder, parts.Conditions, CancellationToken.None);
        _host = parts.NewHost(_world);

        _timeline.Facts["replica"] = () => parts.Replicas.Find(_task.Attempt.ToString()) is not null;
        _timeline.Facts["team"] = () => KeepsOthersOut(parts.Teams);
        _timeline.Facts["inputs"] = () => File.Exists(InAttempt("inputs"));
        _timeline.Facts["restored"] = () => File.Exists(InAttempt("restore/weights"));
        _timeline.Facts["environment"] = () => IsInUse(parts.Environments);
        _timeline.Facts["pipes"] = () => Directory.Exists(InAttempt("map"));
        _timeline.Facts["checked"] = () => File.Exists(InState("checked"));
        _timeline.Facts["end"] = () => _folder.ReadEnd() is not null;
    }

    public async ValueTask DisposeAsync()
    {
        _host.Forget(_task.Attempt);
        await Within.Limit(_host.Drained(), "the host to finish");
        await _bench.DisposeAsync();
    }

    [Theory]
    [InlineData(
        "start",
        AttemptEndCause.Preempted,
        $"{Prepared}, +environment, Refusal, +checked, Started, Hold, {Preempted}")]
    [InlineData("adoption", AttemptEndCause.Preempted, $"+replica, +team, +environment, Hold, {Preempted}")]
    [InlineData("stop before start", AttemptEndCause.Cancelled, $"{Prepared}, +environment, Refusal, {Unstarted}")]
    [InlineData("failed preparation", AttemptEndCause.Internal, $"{Prepared}, -replica, -team, +end, Ended")]
    [InlineData(
        "map worker",
        AttemptEndCause.ExitNonZero,
        "ExchangeItems, +team, Secrets, Variables, +environment, +pipes, Refusal, Started, Hold, ExchangeItems, "
        + "Exited, Release, Told, Put model, ExchangeItems, -team, -environment, +end, Ended")]
    [InlineData("map without items", AttemptEndCause.Completed, "ExchangeItems, +end, Ended")]
    public async Task Effects_keep_their_order(string life, AttemptEndCause cause, string effects)
    {
        await Begin(life);
        var end = await _bench.Reports.HasEnded(_task.Attempt);

        Assert.True(effects == _timeline.Text, $"{_timeline.Text}\n{end.Message}");
        Assert.Equal(cause, end.Cause);
    }

    private async Task Begin(string life)
    {
        switch (life)
        {
            case "start":
                _host.Start(Replica());
                await Preempt();
                break;
            case "adoption":
                await LeaveRunning(Replica());
                await _host.Recover(static (_, _, _) => { });
                await Preempt();
                break;
            case "stop before start":
                _timeline.Recorded = call =>
                {
                    if (call == "Variables") _host.Stop(_task.Attempt, AttemptEndCause.Cancelled, null);
                };
                _host.Start(With(Replica(), run => run with { Gang = null }));
                break;
            case "failed preparation":
                _host.Start(With(Replica(), run => run with { Template = run.Template with { Workdir = "missing" } }));
                break;
            default:
                _world.IsDrained = life == "map without items";
                _host.Start(With(_task, run => run with { Template = Worker(run.Template) }));
                break;
        }
    }

    /// <summary>A replica in a gang, with an input and a checkpoint to restore. It saves when it is stopped.</summary>
    private Assignment Replica()
    {
        var (data, region) = (_bench.Data, FakeRegionData.Region);
        var index = data.Keep(AgentJson.Write(new CheckpointIndex(1, [new("weights", data.Keep("old"), 3)])));
        var list = InputManifest.Write("s3://c/", []);
        var script = $"cd {_folder.Path}; trap 'echo new >checkpoint/weights; echo m >out/model; exit 0' TERM; "
            + "echo up >up; while :; do sleep 0.05; done";
        return With(_task, run => run with
        {
            RestoreFrom = CheckpointIndex.Reference(region, index),
            Gang = new(run.Task.Index, [run.Task.Index], new Epoch(1), 0),
            Template = run.Template with
            {
                Command = ["sh", "-c", script],
                Replica = new ReplicaSpec("web", null, TimeSpan.FromHours(1)),
                Inputs = [new("corpus", "s3://c/") { Manifest = new("list", region, data.Keep(list), list.Length) }],
            },
        });
    }

    /// <summary>A worker that dies at its first item.</summary>
    private static TaskTemplate Worker(TaskTemplate task) => task with
    {
        Command = ["sh", "-c", "read -r request; echo m >$LEPTON_OUTPUT_DIR/model; exit 3"],
        Map = new MapSpec(MapItems.Count) { Count = 1 },
    };

    private static Assignment With(Assignment assignment, Func<RunSpec, RunSpec> change) =>
        assignment with { Run = change(assignment.Run) };

    /// <summary>Leaves on disk what an agent leaves that has started the attempt.</summary>
    private async Task LeaveRunning(Assignment assignment)
    {
        _folder.Create(assignment);
        ReplicaPort.Take(_folder).Dispose();
        Directory.CreateDirectory(InState("environments/key"));
        await File.WriteAllTextAsync(InState("environments/key/ready"), "");
        await _bench.Launch(_task.Attempt, TimeSpan.Zero, [.. assignment.Run.Template.Command]);
    }

    private async Task Preempt()
    {
        bool Runs() => File.Exists(InAttempt("up")) && _timeline.Text.EndsWith("Hold", StringComparison.Ordinal);
        await Within.So(() => Runs() || _bench.Reports.IsEnded(_task.Attempt), "the command to run");
        _host.Stop(_task.Attempt, AttemptEndCause.Preempted, TimeSpan.FromMinutes(10));
    }

    private bool KeepsOthersOut(TeamGate teams)
    {
        var other = _task with { Attempt = _task.Attempt with { Number = 2 } };
        var entered = teams.Enter(With(other, run => run with { Tenant = new TenantId("other") }));
        teams.Leave(other.Attempt);
        return entered.Exception?.InnerException is PreparationException;
    }

    /// <summary>The disk counts as low, so only an environment that an attempt holds stays.</summary>
    private bool IsInUse(EnvironmentStore store)
    {
        store.Reclaim();
        return Directory.Exists(InState("environments/key"));
    }

    private string InState(string name) => Path.Combine(_bench.Folder, name);

    private string InAttempt(string name) => Path.Combine(_folder.Path, name);
}
