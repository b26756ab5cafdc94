using Lepton.Linux;

namespace Lepton.Agent.Containers;

/// <summary>What a container needs so that NCCL and MPI use InfiniBand, and do not fall back to TCP.</summary>
/// <param name="Files">The device files of the machine.</param>
/// <param name="MayLockMemory">The engine can lift the limit on locked memory, which RDMA needs.</param>
internal sealed record InfiniBand(IReadOnlyList<string> Files, bool MayLockMemory)
{
    public static InfiniBand None { get; } = new([], false);

    /// <remarks>Docker's daemon has limits of its own. Podman has those of the agent, unless it is root.</remarks>
    public static InfiniBand OfThisMachine(EngineKind kind) => In("/dev/infiniband") is { Count: > 0 } files
        ? new InfiniBand(files, kind == EngineKind.Docker || FileRights.User == 0 || IsUnlimited("/proc/self/limits"))
        : None;

    /// <summary>The files for data. Those that manage the fabric, umad and issm, stay outside.</summary>
    public static IReadOnlyList<string> In(string folder) => Directory.Exists(folder)
        ? [.. Directory.GetFiles(folder, "uverbs*").Concat(Directory.GetFiles(folder, "rdma_cm")).Order()]
        : [];

    public IEnumerable<string> Arguments() => Files.SelectMany(file => new[] { "--device", file })
        .Concat(MayLockMemory ? ["--ulimit", "memlock=-1:-1"] : []);

    private static bool IsUnlimited(string limits) => File.ReadLines(limits)
        .Any(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, "locked", _, _, "unlimited", ..]);
}
