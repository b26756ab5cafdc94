using System.Collections.Immutable;
using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Grants;
using Lepton.Agent.Devices.Sources;
using Lepton.Agent.Tests.Kit;
using Lepton.Cuda.Tests.Fakes;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Devices;

/// <summary>What a node offers on machines whose drivers answer in their own way.</summary>
[IntegrationTier]
[Collection(DriverCollection.Name)]
public sealed class MachineKindsTests
{
    private const long GiB = 1L << 30;

    [Theory]
    [InlineData(null, 32, 96)]
    [InlineData(16, 16, 112)]
    public async Task A_DGX_Spark_offers_its_memory_once(int? given, int host, int gpu)
    {
        var machine = SessionKit.Bare with { Capacity = new(8000, (given ?? 128) * GiB) };

        var node = await NodeOf("[gpu0]\nname = NVIDIA GB10\nmem_total_mib = 0", machine, new(128 * GiB, given * GiB));

        Assert.Equal((host * GiB, gpu * GiB), (node.Capacity.MemoryBytes, Assert.Single(node.Devices).MemoryBytes));
    }

    [Theory]
    [InlineData("171,7,3", "171,7,3", null, "ab000000-0000-0000-0000-000000000000.7")]
    [InlineData("171,7,3", "171,7,3", "r1", "r1")]
    [InlineData("171,7,3", "171,8,3", null, null)]
    [InlineData("171,7,2", "171,7,2", null, null)]      // The GPUs have not joined the fabric yet.
    [InlineData("0,0,3", "0,0,3", null, null)]          // A DGX H100 has a fabric of its own GPUs.
    public async Task The_NVLink_domain_is_the_rack(string first, string second, string? label, string? rack)
    {
        var labels = label is null ? SessionKit.Bare.Labels : SessionKit.Bare.Labels.Add("rack", label);
        var config = $"[gpu0]\nfabric = {first}\n[gpu1]\nfabric = {second}";

        var node = await NodeOf(config, SessionKit.Bare with { Labels = labels }, new(GiB, null));

        Assert.Equal((rack, SessionKit.Bare.Capacity), (node.Labels.GetValueOrDefault("rack"), node.Capacity));
    }

    [Fact]
    public void A_task_without_one_of_AMDs_GPUs_is_shown_none()
    {
        var own = ImmutableSortedDictionary<string, string>.Empty.Add("ROCR_VISIBLE_DEVICES", "1");
        var gpu = new GrantedDevice(SessionKit.Grant("mi"), new("mi", DeviceKind.Gpu, "MI300", 1, false), own, null);

        Assert.Equal("-1", DeviceVariables.Make([], own.Keys)["HIP_VISIBLE_DEVICES"]);
        Assert.DoesNotContain("HIP_VISIBLE_DEVICES", DeviceVariables.Make([gpu], own.Keys));
        Assert.DoesNotContain("HIP_VISIBLE_DEVICES", DeviceVariables.Make([], ["TPU_VISIBLE_CHIPS"]));
    }

    private static async Task<NodeSpec> NodeOf(string config, NodeSpec machine, UnifiedMemory memory)
    {
        using var driver = new FakeDriver(config + "\n");
        var settings = SessionKit.Settings(driver) with { Memory = memory };
        await using var session = new DeviceSession(settings, new BootClock(), NullLogger.Instance);
        await session.Open();
        return session.Picture.In(machine);
    }
}
