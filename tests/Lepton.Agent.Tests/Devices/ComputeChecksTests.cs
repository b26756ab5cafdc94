using System.Collections.Concurrent;
using Lepton.Agent.Devices.Watching;
using Lepton.Agent.Health;
using Lepton.Agent.Tests.Kit;
using Lepton.Cuda.Contexts;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Agent.Tests.Devices;

/// <summary>Which GPUs are checked, and when. A function stands for the child process.</summary>
public sealed class ComputeChecksTests
{
    private static readonly ChildVerdict s_passed = new(ComputeOutcome.Passed, 0, "Right.");
    private static readonly AttemptId s_attempt = new(new TaskId(new JobId(new RegionId("r"), "job"), 0), 1);

    private readonly List<string> _gpus = ["a", "b", "c"];
    private readonly ConcurrentQueue<string> _asked = [];
    private readonly ConcurrentQueue<DeviceSignal> _signals = [];

    [Fact]
    public async Task A_GPU_that_an_attempt_holds_is_not_checked_until_it_is_released()
    {
        var checks = With(_ => Task.FromResult(s_passed));
        checks.Claim(s_attempt, ["b"]);

        await checks.Run(_gpus);
        Assert.Equal(["a", "c"], _asked.Order());

        checks.Release(s_attempt);
        await checks.Run(["b"]);
        Assert.Equal("b", _asked.Last());
    }

    [Fact]
    public async Task An_attempt_waits_for_the_check_that_runs_on_its_GPU()
    {
        var verdict = new TaskCompletionSource<ChildVerdict>();
        var checks = With(_ => verdict.Task);
        var (first, second) = (checks.Run(["a"]), checks.Run(["a"]));

        var waits = checks.RunningOn(["a"]);
        Assert.True(!waits.IsCompleted && checks.RunningOn(["b"]).IsCompleted);
        verdict.SetResult(ChildVerdict.Of("cuInit", 100));
        await Task.WhenAll(first, second, waits);

        Assert.Single(_asked);
        Assert.Equal(ComputeOutcome.Failed, checks.ReportClosed(["b", "a"])?.Outcome);
    }

    [Fact]
    public async Task After_a_failure_on_a_shared_GPU_only_the_driver_is_checked_and_all_GPUs_close()
    {
        var checks = With(_ => Task.FromResult(ChildVerdict.Of("cuInit", 804)));
        checks.Claim(s_attempt, ["a"]);

        Assert.Equal(ComputeOutcome.DriverFailed, (await checks.Blame(["a"]))?.Outcome);

        Assert.Equal(["driver"], _asked);
        Assert.Equal(_gpus, _signals.Where(signal => signal.Kind == DeviceSignalKind.NoAnswer).Select(s => s.Uuid));
    }

    [Theory]
    [InlineData(999, true, 3)]
    [InlineData(2, false, 1)]
    public async Task A_GPU_that_fails_has_its_neighbours_checked_too(int code, bool isBlamed, int children)
    {
        var checks = With(_ => Task.FromResult(ChildVerdict.Of("cuInit", code)));

        Assert.Equal((isBlamed, children), (await checks.Blame(["a"]) is not null, _asked.Count));
    }

    /// <summary>The second case is a container that the engine could not start.</summary>
    [Theory]
    [InlineData(803, AttemptEndCause.ExitNonZero, null, 1, "NodeLost, ")]
    [InlineData(803, AttemptEndCause.NodeLost, AttemptEndCause.Internal, 1, "NodeLost, ")]
    [InlineData(999, AttemptEndCause.ExitNonZero, null, 1, "NodeLost, ExitNonZero")]
    [InlineData(2, AttemptEndCause.ExitNonZero, null, 1, "ExitNonZero, ")]
    [InlineData(803, AttemptEndCause.ExitNonZero, null, 11, "ExitNonZero, ")]
    [InlineData(803, AttemptEndCause.Completed, null, 1, "Completed, ")]
    public async Task An_early_failure_is_excused_by_its_GPU_and_without_a_limit_by_the_driver(
        int code, AttemptEndCause cause, AttemptEndCause? excused, int minutes, string judged)
    {
        await using var bench = new Bench();
        var checks = With(_ => Task.FromResult(ChildVerdict.Of("cuInit", code)));
        var assignment = bench.Assignment(["true"]) with { Devices = [SessionKit.Grant("a")] };
        using var hook = ComputeCheckHook.For(assignment, checks, TimeProvider.System)!;
        Assert.DoesNotContain("a", checks.Free());
        var now = DateTimeOffset.UtcNow;
        var end = AttemptEnd.Bare(cause, "It has ended.", now) with { ProgramCause = excused };

        end = await hook.Ended(end, new(new(cause, 1, ""), now.AddMinutes(-minutes), false), CancellationToken.None);

        Assert.Equal(judged, $"{end.Cause}, {end.ProgramCause}");
    }

    [Theory]
    [InlineData(803)]
    [InlineData(999)]
    [InlineData(null)]
    public async Task No_task_starts_where_CUDA_has_stopped_working_until_it_works_again(int? code)
    {
        await using var bench = new Bench();
        var said = s_passed;
        var checks = With(_ => Task.FromResult(said));
        await checks.Run(_gpus);
        async Task<AttemptEnd?> Start()
        {
            var assignment = bench.Assignment(["true"]) with { Devices = [SessionKit.Grant("a")] };
            using var hook = ComputeCheckHook.For(assignment, checks, TimeProvider.System)!;
            return await hook.BeforeStart(CancellationToken.None);
        }

        said = code is null
            ? new(ComputeOutcome.NotChecked, 0, $"libcuda.so.1 {ChildVerdict.NoLibrary}")
            : ChildVerdict.Of("cuInit", code.Value);
        Assert.True(await Start() is { Cause: AttemptEndCause.NotStarted, IsNodeFault: true, ProgramCause: null });

        said = s_passed;
        await checks.Run(_gpus);
        Assert.Null(await Start());
    }

    [Fact]
    public async Task Tasks_of_one_job_share_a_check_of_the_driver_until_it_is_old_or_libraries_change()
    {
        var (clock, count) = (new FakeTimeProvider(), 0);
        var driver = new DriverChecks(clock);
        async Task<int> Start(string job, string libraries = "old")
        {
            await driver.Ensure("a", new JobId(new RegionId("r"), job), libraries, () =>
            {
                clock.Advance(TimeSpan.FromMilliseconds(500));
                return Task.FromResult(++count > 0);
            });
            return count;
        }

        Assert.Equal((1, 1, 2), (await Start("array"), await Start("array"), await Start("other")));
        clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(2, await Start("array"));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((3, 4), (await Start("array"), await Start("array", "new")));
    }

    [Fact]
    public async Task A_node_takes_no_work_until_Fabric_Manager_is_ready()
    {
        var (conditions, seen) = (new NodeConditions(), new List<string?>());
        var checks = With(_ =>
        {
            seen.Add(conditions.Of(NodeConditionKind.Checking));
            return Task.FromResult(seen.Count == 1 ? ChildVerdict.Of("cuInit", 802) : s_passed);
        });
        var cuda = new CudaReadiness(conditions, checks, default) { Pauses = new(new(1), new(1)) };
        _gpus.Clear();
        await cuda.Check();
        _gpus.Add("a");

        await cuda.Check();
        await cuda.Check();

        Assert.Equal(2, seen.Count(condition => condition is not null));
        Assert.Matches("cuInit answered 802.* With NVSwitches", seen[1]);
        Assert.Null(conditions.Of(NodeConditionKind.Checking));
    }

    private ComputeChecks With(Func<string, Task<ChildVerdict>> child) => new(
        () => _gpus,
        (uuid, computes) =>
        {
            _asked.Enqueue(computes ? uuid : "driver");
            return child(uuid);
        },
        atOnce: 8,
        _signals.Enqueue,
        TimeProvider.System,
        NullLogger.Instance);
}
