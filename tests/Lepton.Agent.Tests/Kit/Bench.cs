using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Containers;
using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Keeping;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Logs;
using Lepton.Agent.Processes;
using Lepton.Agent.Teams;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Kit;

/// <summary>The parts of an agent around real processes, in a folder of its own. Ends everything that a test left running.</summary>
internal sealed class Bench : IAsyncDisposable
{
    private const int SigStop = 19;

    private readonly List<AttemptId> _attempts = [];
    private int _number;
    private int? _heldGuard;

    public Bench(LogLimits? logs = null, IAttemptDevices? devices = null, Func<string, CgroupTree>? cgroups = null, string? below = null, Func<string, ContainerEngine>? containers = null, TimeSpan? gangNews = null,
        Func<string, TeamGate>? teams = null,
        Func<AgentParts, Lepton.Agent.Pods.PodSite>? pods = null,
        long? cacheSize = null,
        Func<AgentParts, AgentParts>? change = null)
    {
        Folder = below is null ? Directory.CreateTempSubdirectory("lepton-agent-").FullName : Directory.CreateDirectory(Path.Combine(below, $"lepton-agent-{Guid.NewGuid().ToString("N")[..6]}")).FullName;
        Deadline = new DeadlineFile(Folder, Clock);
        Deadline.Renew(Clock.GetUtcNow() + TimeSpan.FromMinutes(10));
        Sweeper = new TreeSweeper(Exits, NullLogger.Instance);
        Keepers = new Keepers(Folder, Exits);
        Parts = new AgentParts(
            new NodeId(FakeRegionData.Region, "n01"), Folder, Clock, Deadline, Keepers, Exits, Sweeper, Data,
            logs ?? new LogLimits { LookEvery = TimeSpan.FromMilliseconds(20) }, NullLogger.Instance)
        {
            Devices = devices ?? NoDevices.Instance,
            Cgroups = cgroups?.Invoke(Folder),
            Containers = containers?.Invoke(Folder),
            GangNewsWithin = gangNews,
            Cache = new(Folder, CacheLimits.Of(Folder, cacheSize) with { SpareBytes = 0 }, Clock, NullLogger.Instance),
        };
        if (teams is not null) Parts = Parts with { Teams = teams(Folder) };
        if (pods is not null) Parts = Parts with { Pods = pods(Parts) };
        if (change is not null) Parts = change(Parts);
        Host = Parts.NewHost(Reports);
    }

    public string Folder { get; }

    public BootClock Clock { get; } = new();

    public DeadlineFile Deadline { get; }

    public ExitWatch Exits { get; } = new();

    public TreeSweeper Sweeper { get; }

    public Keepers Keepers { get; }

    public FakeRegionData Data { get; } = new();

    public Reports Reports { get; } = new();

    public AgentParts Parts { get; }

    public AttemptHost Host { get; }

    public AttemptId NewAttempt()
    {
        var attempt = new AttemptId(new TaskId(new JobId(FakeRegionData.Region, $"T{Environment.ProcessId}x{Path.GetFileName(Folder)[13..]}"), _number++), 1);
        _attempts.Add(attempt);
        return attempt;
    }

    /// <summary>Has the keeper start a command, with nothing above it.</summary>
    public Task<IAttemptProcess> Launch(AttemptId attempt, TimeSpan grace, params string[] command) =>
        Launch(attempt, grace, new Dictionary<string, string>(), command);

    public Task<IAttemptProcess> Launch(AttemptId attempt, TimeSpan grace, Dictionary<string, string> more, params string[] command) =>
        Keepers.Start(Plan(attempt, command) with { Grace = grace, Environment = Plan(attempt, command).Environment.Concat(more).ToDictionary() });

    /// <summary>A command in the folder of its attempt.</summary>
    public Launch Plan(AttemptId attempt, params string[] command)
    {
        var folder = TaskFolder(attempt);
        Directory.CreateDirectory(folder);
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = Environment.GetEnvironmentVariable("PATH")!,
            [ProcessIdentity.Marker] = attempt.ToString(),
        };
        return new Launch(attempt, folder, folder, command, environment, TimeSpan.Zero);
    }

    public string TaskFolder(AttemptId attempt) => AttemptFolder.Of(Folder, attempt).Path;

    /// <summary>The folder as the task itself sees it.</summary>
    public string HomeOf(Assignment assignment) => TaskPaths.AreNeeded(assignment.Run.Template)
        ? Path.Combine(TaskPaths.Root(Folder), assignment.Attempt.Task.ToString().Replace('/', '_'))
        : TaskFolder(assignment.Attempt);

    public string InTask(AttemptId attempt, string name) => Path.Combine(TaskFolder(attempt), name);

    /// <summary>An assignment of a command, changed as the test likes.</summary>
    public Assignment Assignment(string[] command, Func<TaskTemplate, TaskTemplate>? template = null, Func<RunSpec, RunSpec>? run = null)
    {
        var attempt = NewAttempt();
        var plain = new TaskTemplate { Group = "main", Command = [.. command], Demand = new Demand(new Capacity(100, 1 << 20)), Grace = TimeSpan.FromSeconds(10) };
        var spec = new RunSpec(
            attempt.Task, "job", TenantId.Default, template?.Invoke(plain) ?? plain, attempt.Task.Index, null,
            ImmutableSortedDictionary<string, string>.Empty, [], 50, Clock.GetUtcNow());
        return new Assignment(attempt, new Epoch(1), run?.Invoke(spec) ?? spec);
    }

    /// <summary>Makes a task one that is stopped at the end of its lease.</summary>
    public static TaskTemplate Stopping(TaskTemplate template) =>
        template with { Disconnect = DisconnectPolicy.Default with { Then = DisconnectAction.Stop } };

    /// <summary>Runs an assignment to its end.</summary>
    public async Task<AttemptEnd> Run(Assignment assignment)
    {
        Host.Start(assignment);
        return await Reports.HasEnded(assignment.Attempt);
    }

    /// <summary>
    /// Sets the deadline and returns it once the keeper has read it. A keeper reads the file only when a task is due by
    /// the deadline it knows, so it is given one whose grace is longer than any lease.
    /// </summary>
    public async Task<DateTimeOffset> ShortenLease(TimeSpan left)
    {
        var until = Clock.GetUtcNow() + left;
        Deadline.Renew(until);
        var due = await Launch(NewAttempt(), TimeSpan.FromDays(1), "sleep", "600");
        due.Stop(TimeSpan.FromMilliseconds(1), ask: false);     // wakes the clock of the keeper
        await Within.Limit(due.Exited, "the keeper to read the deadline");
        return until;
    }

    /// <summary>Until the test ends, the guard does not come before a keeper or an agent that is late.</summary>
    public async Task HoldGuard()
    {
        var guard = int.Parse(await Within.Line(Path.Combine(Folder, "keeper", "guard")), null);
        _heldGuard = guard;
        Native.Kill(guard, SigStop);
    }

    public async ValueTask DisposeAsync()
    {
        if (_heldGuard is { } guard) Native.Kill(guard, Native.SigCont);
        await Within.Limit(Task.WhenAll(_attempts.Select(a => Sweeper.Gone(a, null))), "the last process of the test to end");
        await Within.Limit(Host.Drained(), "the host to finish what it has begun");
        await Parts.Cache.Synced.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Keepers.Dispose();
        await Within.So(() => Keepers.Processes.All(pid => ProcStat.Read(pid) is not { IsLiving: true }), "the keeper to end, having nothing to do");
        await EndGuard();
        await Sweeper.DisposeAsync();
        Exits.Dispose();
        new AttemptFolder(Folder).Delete();       // also names that are not UTF-8
    }

    /// <summary>A guard that has outlived its keeper may still write into the folder.</summary>
    private async Task EndGuard()
    {
        var file = Path.Combine(Folder, "keeper", "guard");
        if (!File.Exists(file) || !int.TryParse(await File.ReadAllTextAsync(file), null, out var guard)) return;
        try
        {
            var words = await File.ReadAllTextAsync($"/proc/{guard}/cmdline");
            if (!words.Contains(Folder, StringComparison.Ordinal)) return;
        }
        catch (IOException)
        {
            return;     // it has ended
        }

        Native.Kill(guard, Native.SigKill);
        await Within.So(() => ProcStat.Read(guard) is not { IsLiving: true }, "the guard to end");
    }
}
