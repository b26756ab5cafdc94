using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Gangs;

/// <summary>What members of a gang read of the others.</summary>
public sealed class GangVariablesTests : IAsyncDisposable
{
    private static readonly NodeId s_n1 = new(FakeRegionData.Region, "n01");
    private static readonly NodeId s_n2 = new(FakeRegionData.Region, "n02");

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    /// <summary>The third member of four, two on each node.</summary>
    private async Task<Dictionary<string, string>> Variables(
        int port, Func<TaskTemplate, TaskTemplate>? template = null)
    {
        var plain = _bench.Assignment(["env"], template);
        var me = plain.Attempt.Task.Index;
        var gang = new GangRun(me - 2, [me - 2, me - 1, me, me + 1], new Epoch(1), 1);
        var assignment = plain with
        {
            Run = plain.Run with { Gang = gang },
            GangNodes = [s_n1, s_n2, s_n1, s_n2],
            GangAddresses = ["10.0.0.1", "127.0.0.1", "10.0.0.1", "127.0.0.1"],
            GangPort = port,
            MemberPorts = [port, 30_601, 30_502, 30_602],
        };
        var end = await _bench.Run(assignment);
        Assert.True(end.Cause == AttemptEndCause.Completed, end.Message);
        return _bench.Data.Log(plain.Attempt).Split('\n',
            StringSplitOptions.RemoveEmptyEntries).Select(l => l.Split('=', 2)).ToDictionary(l => l[0], l => l[1]);
    }

    [Fact]
    public async Task A_member_finds_the_others_under_the_names_that_its_libraries_read()
    {
        var found = await Variables(30_501);
        foreach (var expected in (string[])
            [
                "MASTER_ADDR=10.0.0.1", "MASTER_PORT=30501", "WORLD_SIZE=4", "RANK=2", "LOCAL_RANK=0",
                "LOCAL_WORLD_SIZE=1", "NODE_RANK=2", "GROUP_RANK=2",
                "PET_NNODES=4", "PET_NODE_RANK=2", "PET_MASTER_ADDR=10.0.0.1", "PET_MASTER_PORT=30501",
                "PET_NPROC_PER_NODE=1",
                "OMPI_COMM_WORLD_SIZE=4", "OMPI_COMM_WORLD_RANK=2", "OMPI_COMM_WORLD_LOCAL_RANK=1",
                "LEPTON_GANG_ADDRESSES=10.0.0.1,127.0.0.1,10.0.0.1,127.0.0.1", "LEPTON_GANG_PORT=30501",
                "LEPTON_GANG_LOCAL_RANK=1",
                "JAX_COORDINATOR_ADDRESS=10.0.0.1:30501", "OMPI_MCA_orte_hnp_uri=", "WANDB_RESUME=allow",
                """TF_CONFIG={"cluster":{"worker":["10.0.0.1:30501","127.0.0.1:30601","10.0.0.1:30502","127"""
                    + """.0.0.1:30602"]},"task":{"type":"worker","index":2}}""",
                "LEPTON_GANG_NODES=n01,n02,n01,n02",
            ])
        {
            var (name, value) = (expected.Split('=')[0], expected.Split('=')[1]);
            Assert.Equal((name, value), (name, found.GetValueOrDefault(name)));
        }
    }

    [Fact]
    public void Ranks_below_a_launcher_inherit_no_local_rank_and_containers_count_as_hosts()
    {
        var plain = _bench.Assignment(["env"], t => t with { Image = "localhost/a" });
        var me = plain.Attempt.Task.Index;
        var assignment = plain with
        {
            Run = plain.Run with { Gang = new(me, [me, me + 1], new Epoch(1), 1) },
            Devices = [Devices.SessionKit.Grant("GPU-0"), Devices.SessionKit.Grant("GPU-1")],
            GangNodes = [s_n1, s_n1],
            GangAddresses = ["127.0.0.1", "127.0.0.1"],
            GangPort = 30_501,
        };

        var found = Agent.Gangs.GangVariables.Of(assignment)!.OfLibraries(new(_bench.Folder)).ToDictionary();

        Assert.DoesNotContain("OMPI_COMM_WORLD_LOCAL_RANK", found.Keys);
        Assert.Equal(("0,1", $"{plain.Attempt}"), (found["JAX_LOCAL_DEVICE_IDS"], found["NCCL_HOSTID"]));
    }

    [Fact]
    public async Task What_the_spec_says_goes_first()
    {
        var found = await Variables(30_501, t => t with { Env = t.Env.Add("MASTER_PORT", "29500").Add("RANK", "7") });
        Assert.Equal(("29500", "7", "2"), (found["MASTER_PORT"], found["RANK"], found["LEPTON_GANG_RANK"]));
    }

    [Fact]
    public async Task Without_a_port_nothing_is_said_that_would_be_half_true()
    {
        var found = await Variables(0);
        Assert.Equal("2", found["LEPTON_GANG_RANK"]);
        Assert.DoesNotContain("MASTER_ADDR", found.Keys);
        Assert.DoesNotContain("WORLD_SIZE", found.Keys);
    }
}
