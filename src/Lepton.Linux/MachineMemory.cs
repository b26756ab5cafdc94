using System.Globalization;

namespace Lepton.Linux;

/// <summary>How much memory this process may have: that of the machine, or less where a control group limits it.</summary>
/// <remarks>The runtime's own figure is not it: under a limit it tells what the managed heap may take, three quarters of that.</remarks>
public static class MachineMemory
{
    public static long Bytes() => Bytes("/proc", "/sys/fs/cgroup");

    /// <param name="proc">Where the kernel tells of processes.</param>
    /// <param name="groups">Where control groups are mounted.</param>
    public static long Bytes(string proc, string groups)
    {
        var nodes = Path.GetFullPath(Path.Combine(groups, "../../devices/system/node"));
        var all = Total(Path.Combine(proc, "meminfo")) - OfGpus(proc, nodes);
        foreach (var line in Lines(Path.Combine(proc, "self/cgroup")))
        {
            if (line.Split(':', 3) is not [_, var controllers, var group]) continue;
            // Version 2 has one tree and no name for it; in version 1 memory has a tree of its own.
            if (controllers.Length == 0) all = Math.Min(all, Least(groups, group, "memory.max"));
            else if (controllers.Split(',').Contains("memory")) all = Math.Min(all, Least(Path.Combine(groups, "memory"), group, "memory.limit_in_bytes"));
        }
        return all;
    }

    /// <summary>The least limit from the group up to the root: each holds for all below it. Inside a container the group may be seen as the root only.</summary>
    private static long Least(string root, string group, string file)
    {
        var least = long.MaxValue;
        for (var path = group.Trim('/'); ; path = Path.GetDirectoryName(path) ?? "")
        {
            var limit = Lines(Path.Combine(root, path, file)).FirstOrDefault();
            if (long.TryParse(limit, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) && bytes > 0) least = Math.Min(least, bytes);
            if (path.Length == 0) return least;
        }
    }

    /// <summary>On Grace, the driver adds the memory of GPUs to the machine's, as NUMA nodes without CPUs.</summary>
    private static long OfGpus(string proc, string nodes)
    {
        var isGrace = Directory.Exists(Path.Combine(proc, "driver/nvidia")) && Directory.Exists(nodes)
            && Lines(Path.Combine(proc, "cpuinfo")).Any(line => line.StartsWith("CPU part", StringComparison.Ordinal));
        return (
            from node in isGrace ? Directory.GetDirectories(nodes, "node*") : []
            where Lines(Path.Combine(node, "cpulist")) is [""]
            from line in Lines(Path.Combine(node, "meminfo"))
            let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where words is [_, _, "MemTotal:", _, ..]
            select long.Parse(words[3], CultureInfo.InvariantCulture) << 10).Sum();
    }

    private static long Total(string file)
    {
        var words = Lines(file).FirstOrDefault(l => l.StartsWith("MemTotal:", StringComparison.Ordinal))?.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return words is [_, var kibibytes, ..] && long.TryParse(kibibytes, NumberStyles.None, CultureInfo.InvariantCulture, out var total)
            ? total << 10
            : GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    }

    private static string[] Lines(string file)
    {
        try
        {
            return File.ReadAllLines(file);
        }
        catch (Exception absent) when (absent is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
