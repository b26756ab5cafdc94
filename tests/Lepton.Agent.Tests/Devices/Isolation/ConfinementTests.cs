using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Devices.Isolation;

public sealed class ConfinementTests : IAsyncDisposable
{
    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task Members_of_one_start_of_a_gang_share_their_devices_while_both_run()
    {
        var allowed = new SortedDictionary<int, string>();
        var confinement = new Confinement(null, (id, all) => allowed[id.Task.Index] = string.Concat(all.Order()))
        {
            WaitForPeers = Timeout.InfiniteTimeSpan,
        };
        confinement.Adopt(Member(2, "c", start: 1).Assignment);

        var first = confinement.Enter(Member(0, "a"), _bench.Parts.Node, 1, default);
        Assert.False(first.IsCompleted);
        await Task.WhenAll(first, confinement.Enter(Member(1, "b"), _bench.Parts.Node, 1, default));

        Assert.Equal(["ab", "ab"], allowed.Values);
        confinement.Leave(Member(1, "b").Attempt);
        Assert.Equal("a", allowed[0]);
    }

    [Theory]
    [InlineData("/dev/shmoo", "A", false)]
    [InlineData("/dev/shm", "A", true)]
    [InlineData("/dev/shm/images", "A", true)]
    [InlineData("/data", "CUDA_MPS_PIPE_DIRECTORY", true)]
    public void MPS_and_volumes_there_keep_the_shared_memory_of_the_machine(string volume, string name, bool keeps)
    {
        var variables = new Dictionary<string, string> { [name] = "/run/mps" };
        var workload = Member(0, "a") with { ReadOnlyFolders = [volume], Variables = variables };
        Assert.Equal(keeps, Confinement.NeedsMachineMemory(workload));
    }

    private Workload Member(int index, string device, int start = 2)
    {
        var assignment = _bench.Assignment(["true"], run: r => r with { Gang = new(0, [0, 1], default, start) }) with
        {
            Attempt = new(new TaskId(new JobId(new RegionId("r"), "j"), index), 1),
            Devices = [new(device, default, 1000, 0)],
            GangNodes = [_bench.Parts.Node, _bench.Parts.Node],
        };
        var none = new Dictionary<string, string>();
        return new(assignment, AttemptFolder.Of("/state", assignment.Attempt), [], null, none, none, null);
    }
}
