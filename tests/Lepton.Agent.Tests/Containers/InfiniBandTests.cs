using Lepton.Agent.Containers;

namespace Lepton.Agent.Tests.Containers;

public sealed class InfiniBandTests
{
    [Fact]
    public void A_container_gets_the_devices_for_data_and_may_lock_memory()
    {
        var folder = Directory.CreateTempSubdirectory("lepton-infiniband-").FullName;
        foreach (var name in (string[])["uverbs0", "rdma_cm", "umad0"]) File.Create($"{folder}/{name}").Close();

        var arguments = new InfiniBand(InfiniBand.In(folder), MayLockMemory: true).Arguments().ToList();

        Directory.Delete(folder, recursive: true);
        Assert.Equal(
            ["--device", $"{folder}/rdma_cm", "--device", $"{folder}/uverbs0", "--ulimit", "memlock=-1:-1"], arguments);
        Assert.Empty(InfiniBand.In(folder));
    }
}
