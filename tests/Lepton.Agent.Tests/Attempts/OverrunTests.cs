using Lepton.Agent.Attempts;
using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Grants;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Attempts;

/// <summary>The memory watch strikes: at once, but for a program that shares an MPS server with others.</summary>
[IntegrationTier]
public sealed class OverrunTests
{
    private const string Program = "trap 'echo s >saved; exit 0' TERM; echo r >ready; while :; do sleep 0.05; done";

    [Theory]
    [InlineData("/pipes/GPU-1", "s")]
    [InlineData(null, null)]
    public async Task A_client_of_mps_may_finish_what_the_device_does_for_it(string? pipes, string? saved)
    {
        var devices = new Strict(pipes);
        await using var bench = new Bench(devices: devices);
        var grace = TimeSpan.FromMinutes(10);
        var host = (bench.Parts with { MpsGrace = grace }).NewHost(bench.Reports);
        var assignment = bench.Assignment(["sh", "-c", Program], t => t with { Grace = grace });
        host.Start(assignment);
        await Within.Line(bench.InTask(assignment.Attempt, "work/ready"));

        (await Within.Limit(devices.Overrun.Task, "the devices to be held"))("too much");
        var end = await bench.Reports.HasEnded(assignment.Attempt);
        await host.Drained();

        Assert.Equal((AttemptEndCause.OutOfMemory, "too much"), (end.Cause, end.Message));
        Assert.Equal(saved, WholeFile.Line(bench.InTask(assignment.Attempt, "work/saved")));
    }

    internal sealed class Strict(string? pipes) : IAttemptDevices
    {
        public TaskCompletionSource<Action<string>> Overrun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IReadOnlyDictionary<string, string> Variables(Assignment assignment) => new Dictionary<string, string>();

        public ContainerDevices ForContainer(Assignment assignment) => new([], [], pipes);

        public Task<string?> Refusal(Assignment assignment, CancellationToken cancel) => Task.FromResult<string?>(null);

        public IHeldDevices Hold(Assignment assignment, AttemptFolder folder, ProcessIdentity process, DateTimeOffset startedAt, Action<string> overrun)
        {
            Overrun.TrySetResult(overrun);
            return NoDevices.Instance;
        }
    }
}
