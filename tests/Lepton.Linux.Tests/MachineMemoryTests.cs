namespace Lepton.Linux.Tests;

/// <summary>Over plain files that stand for the kernel's.</summary>
public sealed class MachineMemoryTests : IDisposable
{
    private const long Gib = 1L << 30;

    private readonly string _root = Directory.CreateTempSubdirectory("lepton-memory-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("0::/a/b\n", 16)]                            // nobody limits it
    [InlineData("0::/a/b\n", 4, "a/b/memory.max", "4")]
    [InlineData("0::/a/b\n", 3, "a/b/memory.max", "4", "a/memory.max", "3")]
    [InlineData("0::/a/b\n", 4, "a/b/memory.max", "4", "a/memory.max", "max")]
    [InlineData("0::/a/b\n", 16, "a/b/memory.max", "64")]    // more than there is
    [InlineData("0::/\n", 2, "memory.max", "2")]             // inside a container
    [InlineData("7:cpu:/c\n5:hugetlb,memory:/d\n0::/\n", 5, "memory/d/memory.limit_in_bytes", "5")]
    [InlineData("5:memory:/seen/from/outside\n", 6, "memory/memory.limit_in_bytes", "6")]
    [InlineData("", 16)]
    public void Is_the_machines_or_the_least_limit_above_this_process(string own, int gibibytes, params string[] limits)
    {
        Write("proc/meminfo", "MemTotal:       16777216 kB\nMemFree:        1 kB\n");
        Write("proc/self/cgroup", own);
        foreach (var limit in limits.Chunk(2)) Write("groups/" + limit[0], long.TryParse(limit[1], out var size) ? $"{size * Gib}\n" : limit[1] + "\n");

        Assert.Equal(gibibytes * Gib, MachineMemory.Bytes(Path.Combine(_root, "proc"), Path.Combine(_root, "groups")));
    }

    [Theory]
    [InlineData("CPU part\t: 0xd4f", true, 480)]
    [InlineData("CPU part\t: 0xd4f", false, 576)]
    [InlineData("model name\t: Xeon", true, 576)]       // There, a node without CPUs is host memory behind CXL.
    public void Leaves_out_the_memory_of_GPUs_on_Grace(string cpu, bool hasDriver, int gibibytes)
    {
        Write("proc/meminfo", $"MemTotal:       {576L << 20} kB\n");
        Write("proc/cpuinfo", $"processor\t: 0\n{cpu}\n");
        if (hasDriver) Write("proc/driver/nvidia/version", "");
        foreach (var (node, cpus, size) in new[] { (0, "0-71", 480L), (1, "", 96), (2, "", 0) })
        {
            Write($"sys/devices/system/node/node{node}/cpulist", $"{cpus}\n");
            Write($"sys/devices/system/node/node{node}/meminfo", $"Node {node} MemTotal:   {size << 20} kB\n");
        }

        Assert.Equal(gibibytes * Gib, MachineMemory.Bytes($"{_root}/proc", $"{_root}/sys/fs/cgroup"));
    }

    [Fact]
    public void This_machine_has_some() => Assert.InRange(MachineMemory.Bytes(), 1L << 26, 1L << 50);

    private void Write(string file, string text)
    {
        var path = Path.Combine(_root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
