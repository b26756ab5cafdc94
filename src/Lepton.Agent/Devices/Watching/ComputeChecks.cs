using System.Diagnostics.CodeAnalysis;
using Lepton.Cuda.Contexts;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Devices.Watching;

/// <summary>Runs the compute checks of GPUs, and keeps each apart from the attempts on its GPU. Thread-safe.</summary>
/// <param name="gpus">The UUIDs of the real GPUs and MIG instances.</param>
/// <param name="child">Checks a GPU in a child process, or with false only the driver.</param>
/// <param name="report">Passes a verdict to the node.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and checks may outlast this.")]
internal sealed class ComputeChecks(
    Func<IReadOnlyList<string>> gpus,
    Func<string, bool, Task<ChildVerdict>> child,
    int atOnce,
    Action<DeviceSignal> report,
    TimeProvider clock,
    ILogger log)
{
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _children = new(atOnce);
    private readonly Dictionary<AttemptId, IReadOnlyList<string>> _claims = [];
    private readonly Dictionary<string, Task<ComputeCheck>> _running = [];
    private readonly Dictionary<string, ComputeCheck> _verdicts = [];
    private readonly DriverChecks _driver = new(clock);
    private volatile bool _hasWorked;

    /// <summary>Returns a value that changes when libraries are installed on the machine.</summary>
    public Func<object?> Installation { get; init; } = static () => null;

    /// <summary>The verdict of this agent that stands; null: it has not checked the GPU.</summary>
    public ComputeCheck? Of(string uuid)
    {
        lock (_gate) return _verdicts.GetValueOrDefault(uuid);
    }

    /// <summary>Those of the GPUs that no attempt has claimed.</summary>
    public List<string> Free()
    {
        lock (_gate) return [.. gpus().Where(uuid => !IsClaimed(uuid))];
    }

    /// <summary>No check begins on these devices until the attempt releases them.</summary>
    public void Claim(AttemptId attempt, IReadOnlyList<string> uuids)
    {
        lock (_gate) _claims[attempt] = uuids;
    }

    /// <summary>Completes when the checks that now run on these devices have ended.</summary>
    public Task RunningOn(IReadOnlyList<string> uuids)
    {
        lock (_gate) return Task.WhenAll(uuids.Where(_running.ContainsKey).Select(uuid => _running[uuid]).ToList());
    }

    /// <summary>Tells the node again of the first of these GPUs that is closed, and returns its verdict.</summary>
    public ComputeCheck? ReportClosed(IReadOnlyList<string> uuids)
    {
        lock (_gate)
        {
            if (uuids.FirstOrDefault(uuid => Of(uuid) is { Closes: true }) is not { } closed) return null;
            report(DeviceSignal.Of(closed, _verdicts[closed]) with { At = clock.GetUtcNow() });
            return _verdicts[closed];
        }
    }

    public void Release(AttemptId attempt)
    {
        lock (_gate) _claims.Remove(attempt);
    }

    /// <summary>Checks those of these devices that are free GPUs, and returns their verdicts.</summary>
    public Task<ComputeCheck[]> Run(IEnumerable<string> uuids)
    {
        lock (_gate)
        {
            return Task.WhenAll(uuids.Intersect(Free()).ToList().ConvertAll(uuid =>
                _running.GetValueOrDefault(uuid) ?? (_running[uuid] = Task.Run(() => Check(uuid)))));
        }
    }

    /// <summary>Closes GPUs if CUDA no longer starts for a job's task on these devices.</summary>
    public Task CheckDriver(JobId job, IReadOnlyList<string> uuids) =>
        uuids.Intersect(gpus()).FirstOrDefault() is { } uuid && Of(uuid) is not { Closes: true }
            ? _driver.Ensure(uuid, job, Installation(), () => CheckDriver(uuid))
            : Task.CompletedTask;

    /// <summary>Returns the verdict that explains the failure of an attempt on these devices, or null.</summary>
    public async Task<ComputeCheck?> Blame(IReadOnlyList<string> uuids)
    {
        var own = uuids.Intersect(gpus()).ToList();
        if (own.Count == 0) return null;

        // If other attempts share the GPU, only the driver is checked.
        if (await Run(own) is []) await CheckDriver(own[0]);
        var worst = own.Select(Of).Where(verdict => verdict is { Closes: true }).MaxBy(verdict => verdict!.Outcome);

        // The cause may be the machine's, and the next attempt would then fail on the next GPU.
        if (worst?.Outcome == ComputeOutcome.Failed) await Run(gpus().Where(uuid => Of(uuid) is not { Closes: true }));
        return worst;
    }

    private bool IsClaimed(string uuid) => _claims.Values.Any(claimed => claimed.Contains(uuid));

    private async Task<bool> CheckDriver(string uuid)
    {
        var verdict = await Ask(uuid, computes: false);
        if (verdict.Closes) Record(uuid, verdict);
        return !verdict.Closes;
    }

    private async Task<ComputeCheck> Check(string uuid)
    {
        try
        {
            return Record(uuid, await Ask(uuid, computes: true));
        }
        finally
        {
            lock (_gate) _running.Remove(uuid);
        }
    }

    private async Task<ComputeCheck> Ask(string uuid, bool computes)
    {
        await _children.WaitAsync();
        try
        {
            var said = await child(uuid, computes);
            if (said.Outcome is ComputeOutcome.Passed or ComputeOutcome.ContextOnly) _hasWorked = true;

            // An update has removed the library, so tasks do not find it either.
            var outcome = said.LacksLibrary && _hasWorked ? ComputeOutcome.DriverFailed : said.Outcome;
            return new(outcome, said.Code, said.Text, clock.GetUtcNow());
        }
        finally
        {
            _children.Release();
        }
    }

    /// <summary>A broken driver also closes the GPUs that tasks hold, or their next tasks would fail.</summary>
    private ComputeCheck Record(string of, ComputeCheck verdict)
    {
        lock (_gate)
        {
            var others = verdict.Outcome == ComputeOutcome.DriverFailed ? gpus() : [];
            foreach (var uuid in others.Where(uuid => Of(uuid) is not { Closes: true }).Union([of]).ToList())
            {
                var earlier = Of(uuid);
                _verdicts[uuid] = verdict.After(earlier);
                report(DeviceSignal.Of(uuid, verdict));
                if (earlier?.Text == verdict.Text) continue;
                var level = verdict.Outcome == ComputeOutcome.Passed ? LogLevel.Information : LogLevel.Warning;
                DeviceEvents.Checked(log, level, uuid, verdict.Outcome, verdict.Text);
            }

            return _verdicts[of];
        }
    }
}
