using Lepton.Agent.Attempts;
using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Grants;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Devices;

public sealed class DeviceIndexTests
{
    [Theory]
    [InlineData("process", "3,1")]
    [InlineData("filter", "1,0")]
    [InlineData("container", "1,0")]
    [InlineData("filter unreadable", "1,0")]
    [InlineData("process unreadable", null)]
    [InlineData("filter peer", null)]
    [InlineData("process peer", "3,1")]
    [InlineData("filter peer named", "2,1")]
    [InlineData("process share", "3,1")]
    [InlineData("process share mps", null)]
    [InlineData("container wsl", "3,1")]
    [InlineData("filter wsl", "3,1")]
    [InlineData("container wsl unreadable", null)]
    [InlineData("container apptainer", "3,1")]
    [InlineData("container apptainer filter", "1,0")]
    public async Task An_index_counts_the_GPUs_that_the_task_can_open(string traits, string? indexes)
    {
        await using var bench = new Bench();
        var (has, node) = (traits.Split(' ').ToHashSet(), new NodeId(FakeRegionData.Region, "n01"));
        var listed = "DACB".Select(
            bus => new Device($"GPU-{bus}", DeviceKind.Gpu, "H100", 1, false) { BusId = $"{bus}" });
        var assignment = bench.Assignment(["true"], t => t with { Image = has.Contains("container") ? "a" : null }) with
        {
            Devices = [SessionKit.Grant("GPU-D"), SessionKit.Grant("GPU-B", has.Contains("share") ? 500 : 1000)],
            GangNodes = has.Contains("peer") ? [node, node] : [],
            GangDevices = has.Contains("named") ? ["GPU-A", "GPU-B", "GPU-D"] : default,
        };
        var filter = new Confinement(null, (_, _) => { }) { HidesOtherGpus = _ => has.Contains("filter") };
        var gpus = new Gpus(BusOrder.Of([.. listed], !has.Contains("unreadable")));
        var variables = new Dictionary<string, string>();
        if (has.Contains("mps")) variables["CUDA_MPS_PIPE_DIRECTORY"] = "/pipes";
        var hook = new DeviceIndexHook(assignment, node, gpus, filter)
        {
            HasApptainer = has.Contains("apptainer"),
            WslDevice = Path.Combine(bench.Folder, "dxg"),
        };
        if (has.Contains("wsl")) await File.WriteAllTextAsync(hook.WslDevice, "");

        await hook.Prepare(new([], variables, null, null), default);

        Assert.Equal(indexes, variables.GetValueOrDefault("CUDA_VISIBLE_DEVICES"));
    }

    [Theory]
    [InlineData(true, "GPU-A GPU-B")]
    [InlineData(false, "GPU-B")]
    public async Task The_GPUs_that_indexes_count_stay_open_when_a_member_leaves(bool showsIndexes, string open)
    {
        await using var bench = new Bench();
        var allowed = "";
        var filter = new Confinement(null, (_, devices) => allowed = string.Join(' ', devices.Order()))
        {
            ShowsIndexes = () => showsIndexes,
        };
        var gang = new GangRun(0, [0, 1], new Epoch(1), 1);
        var members = "AB".Select(bus => bench.Assignment(["true"], run: run => run with { Gang = gang }) with
        {
            Devices = [SessionKit.Grant($"GPU-{bus}")],
            GangDevices = ["GPU-A", "GPU-B"],
        }).ToList();
        members.ForEach(filter.Adopt);

        filter.Leave(members[0].Attempt);

        Assert.Equal(open, allowed);
    }

    private sealed record Gpus(BusOrder BusOrder) : IAttemptDevices
    {
        public IReadOnlyDictionary<string, string> Variables(Assignment assignment) =>
            throw new NotSupportedException();

        public ContainerDevices ForContainer(Assignment assignment) => throw new NotSupportedException();

        public Task<string?> Refusal(Assignment assignment, CancellationToken cancel) =>
            throw new NotSupportedException();

        public IHeldDevices Hold(
            Assignment assignment, AttemptFolder folder, ProcessIdentity process, DateTimeOffset startedAt,
            Action<string> overrun) => throw new NotSupportedException();
    }
}
