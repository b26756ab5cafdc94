using System.Collections.Immutable;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Health;

/// <summary>Runs the operator's checks one at a time, and repeats failed ones until they pass.</summary>
internal sealed class NodeChecks(
    ImmutableArray<NodeCheck> checks, string stateFolder, NodeConditions conditions, CancellationToken stop)
{
    private const int LongestQuote = 300;

    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(2);
    private static readonly Backoff s_repeats = new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5));

    private readonly Lock _gate = new();
    private readonly NameFile _failedNames = new(Path.Combine(stateFolder, "failed-checks"));

    // A key holds the name and the command, so a pass on other devices clears no failure.
    private readonly Dictionary<string, Task<string?>> _running = [];
    private readonly Dictionary<string, (NodeCheck Check, List<string> Command)> _failed = [];
    private readonly HashSet<string> _inRepair = [];
    private readonly Dictionary<CheckTimes, (List<string> Devices, Task<string?> Result)> _waiting = [];
    private Task _last = Task.CompletedTask;

    public LinkWatch Links { get; init; } = new(stateFolder, conditions);

    public Func<ImmutableArray<Device>> Devices { get; init; } = static () => [];

    /// <summary>The node's newest answer to a heartbeat.</summary>
    public LeaseReply? Lease { get; set; }

    /// <summary>Whether the attempt is being stopped because another member of its gang has failed.</summary>
    public bool FollowsFailure(AttemptId attempt) =>
        Lease?.Stop.Any(order => order.Attempt == attempt && order.IsAfterFailure) == true;

    /// <summary>Runs the checks of a start, which may follow a repair, and those that failed before.</summary>
    /// <param name="isIdle">False: the agent has adopted running tasks, which a check could disturb.</param>
    public Task Join(bool isIdle)
    {
        var failed = _failedNames.Read();
        var due = isIdle ? CheckTimes.Join | CheckTimes.Repair : CheckTimes.None;
        var devices = Devices().Where(device => !device.IsInstance).ToList();
        return BeforeWork(checks.Where(check => (check.When & due) != 0 || failed.Contains(check.Name)), devices);
    }

    /// <summary>Checks devices that needed a repair and are healthy again. Only the agent's loop calls it.</summary>
    public Task AfterRepairs(ImmutableArray<DeviceState> troubled)
    {
        if (troubled.IsEmpty && _inRepair.Count == 0) return Task.CompletedTask;
        _inRepair.UnionWith(troubled.Where(state => state.Repair != DeviceRepair.None).Select(state => state.Uuid));
        var repaired = _inRepair.Except(troubled.Select(state => state.Uuid)).ToList();
        _inRepair.ExceptWith(repaired);
        return repaired.Count == 0 ? Task.CompletedTask : BeforeWork(At(CheckTimes.Repair), Find(repaired));
    }

    /// <summary>Why the node is unfit for a gang's member; null: it is fit, or stays in service anyway.</summary>
    public async Task<string?> ForGang(CheckTimes time, IReadOnlyList<string> devices)
    {
        // The region's decision about this very failure comes too late to count.
        var areEnforced = Lease?.EnforcesChecks != false;
        var why = Links.Read(isUrgent: true) ?? await RunTogether(time, devices);
        return areEnforced ? why : null;
    }

    public Task RepeatFailed()
    {
        lock (_gate) return Task.WhenAll(_failed.Values.ToList().Select(one => Enqueue(one.Check, one.Command)));
    }

    /// <summary>Watches the links, and repeats failed checks while no task runs.</summary>
    public async Task Watch(Func<bool> isIdle)
    {
        using var timer = new PeriodicTimer(s_every);
        var (repeats, waited) = (0, TimeSpan.Zero);
        do
        {
            Links.Read(isUrgent: false);
            var hasFailed = conditions.Of(NodeConditionKind.Check) is not null;
            (repeats, waited) = hasFailed ? (repeats, waited + s_every) : (0, TimeSpan.Zero);
            if (waited < s_repeats.Pause(repeats) || !isIdle()) continue;
            await RepeatFailed();
            (repeats, waited) = (repeats + 1, TimeSpan.Zero);
        }
        while (await timer.WaitForNextTickAsync(stop));
    }

    private IEnumerable<NodeCheck> At(CheckTimes time) => checks.Where(check => check.When.HasFlag(time));

    private List<Device> Find(IReadOnlyList<string> uuids) => [.. Devices().Where(one => uuids.Contains(one.Uuid))];

    private async Task BeforeWork(IEnumerable<NodeCheck> due, List<Device> devices)
    {
        var all = RunAll(due, devices);
        if (all.IsCompleted) return;
        var source = Guid.NewGuid().ToString();
        conditions.Set(NodeConditionKind.Checking, "Its node checks are running.", source);
        try
        {
            await all;
        }
        finally
        {
            conditions.Set(NodeConditionKind.Checking, null, source);
        }
    }

    /// <summary>The members that ask while a check runs share the next run, on the devices of all of them.</summary>
    private Task<string?> RunTogether(CheckTimes time, IReadOnlyList<string> devices)
    {
        lock (_gate)
        {
            if (_last.IsCompleted || devices.Count == 0 || !At(time).Any(check => check.For([]) is null))
            {
                return RunAll(At(time), Find(devices));
            }

            if (!_waiting.TryGetValue(time, out var next))
            {
                _waiting[time] = next = ([], _last.ContinueWith(Begin, TaskScheduler.Default).Unwrap());
            }

            next.Devices.AddRange(devices);
            return next.Result;
        }

        Task<string?> Begin(Task before)
        {
            lock (_gate) return RunAll(At(time), _waiting.Remove(time, out var batch) ? Find(batch.Devices) : []);
        }
    }

    private async Task<string?> RunAll(IEnumerable<NodeCheck> due, List<Device> devices)
    {
        var runs = new List<Task<string?>>();
        foreach (var check in due)
        {
            if (check.For(devices) is { } command) runs.Add(Enqueue(check, command));
        }

        return Array.Find(await Task.WhenAll(runs), why => why is not null);
    }

    /// <summary>Members of a gang that ask for the same command at the same time share one run.</summary>
    private Task<string?> Enqueue(NodeCheck check, List<string> command)
    {
        var key = string.Join('\0', command.Prepend(check.Name));
        lock (_gate)
        {
            if (_running.TryGetValue(key, out var shared)) return shared;
            var run = _last.ContinueWith(_ => Run(key, check, command), TaskScheduler.Default).Unwrap();
            _last = _running[key] = run;
            return run;
        }
    }

    private async Task<string?> Run(string key, NodeCheck check, List<string> command)
    {
        EngineCall call;
        try
        {
            stop.ThrowIfCancellationRequested();
            call = await EngineCall.Run(command[0], command.Skip(1), check.Timeout, stop);
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            call = new EngineCall(-1, "", failure.Message);
        }

        var why = call.Ok ? null : Describe(check, call);
        lock (_gate)
        {
            _running.Remove(key);
            if (why is null) _failed.Remove(key);
            else _failed[key] = (check, command);
            _failedNames.Write(_failed.Values.Select(one => one.Check.Name));
            conditions.Set(NodeConditionKind.Check, why, key);
        }

        return why;
    }

    private static bool IsRow(string line, string word) =>
        line.StartsWith('|') && line.Contains(word, StringComparison.Ordinal);

    private static string Describe(NodeCheck check, EngineCall call)
    {
        var code = call.Code < 0 ? "" : FormattableString.Invariant($" with exit code {call.Code}");
        var lines = $"{call.Output}\n{call.Error}".Split('\n');

        // The table of dcgmi ends with its last test, whichever has failed.
        var line = Array.Find(lines, one => IsRow(one, "Warning")) ?? Array.Find(lines, one => IsRow(one, "Fail"))
            ?? lines.LastOrDefault(one => one.Any(char.IsLetterOrDigit)) ?? "";
        var quote = string.Concat(line.Trim().Take(LongestQuote).Select(c => char.IsControl(c) ? ' ' : c));
        return $"Check '{check.Name}' failed{code}{(quote.Length > 0 ? ": " : "")}{quote.TrimEnd('.')}.";
    }
}
