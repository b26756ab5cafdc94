using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Devices.Isolation;

/// <summary>Confines each process task to its own devices and its own /dev/shm.</summary>
/// <remarks>
/// The members of a gang on this node share both. NCCL and MPI use NVLink only between processes with the same
/// /dev/shm, and then fail if one cannot open the other's GPU.
/// </remarks>
/// <param name="memory">Null: tasks use the machine's /dev/shm.</param>
/// <param name="allow">Lets an attempt open these devices and no others.</param>
internal sealed class Confinement(SharedMemory? memory, Action<AttemptId, IReadOnlySet<string>> allow)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<AttemptId, Peers> _peers = [];
    private bool _hasAdoptedAll;

    /// <summary>How long a member waits for the others, so that their GPUs are open when its driver starts.</summary>
    public TimeSpan WaitForPeers { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether a task with these devices can open no other GPU.</summary>
    public Func<IReadOnlySet<string>, bool> HidesOtherGpus { get; init; } = _ => false;

    /// <summary>Whether tasks are told their GPUs by index, which would shift if a peer's GPU were closed.</summary>
    public Func<bool> ShowsIndexes { get; init; } = () => false;

    /// <summary>Confines an attempt whose cgroup exists.</summary>
    /// <exception cref="IOException">The kernel refuses it.</exception>
    public async Task Enter(Workload workload, NodeId node, long memoryBytes, CancellationToken cancel)
    {
        var assignment = workload.Assignment;
        var expected = Math.Max(1, assignment.GangNodes.OrEmpty().Count(other => other == node));
        Peers peers;
        lock (_gate)
        {
            peers = Add(assignment);
            peers.Expected ??= [.. assignment.GangDevices.OrEmpty()];
            if (!NeedsMachineMemory(workload)) memory?.Make(peers.Name, memoryBytes * expected);
            allow(assignment.Attempt, peers.Devices());
            UpdateOthers(peers, assignment.Attempt);
            if (peers.Members.Count >= expected) peers.Complete.TrySetResult();
        }

        if (assignment.Devices.IsDefaultOrEmpty) return;
        await peers.Complete.Task.WaitAsync(WaitForPeers, cancel)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Takes note of an attempt that an earlier agent has started.</summary>
    public void Adopt(Assignment assignment)
    {
        lock (_gate) Add(assignment);
    }

    /// <summary>Returns the command, run with the attempt's /dev/shm.</summary>
    public IReadOnlyList<string> Wrap(Assignment assignment, IReadOnlyList<string> command) =>
        memory?.Wrap(NameOf(assignment), command) ?? command;

    /// <summary>Closes the attempt's devices to its peers. The last of them frees the shared memory.</summary>
    public void Leave(AttemptId attempt)
    {
        lock (_gate)
        {
            if (!_peers.Remove(attempt, out var peers)) return;
            peers.Members.Remove(attempt);
            peers.Expected = [];
            UpdateOthers(peers, attempt);
            if (peers.Members.Count == 0 && _hasAdoptedAll) memory?.Remove(peers.Name);
        }
    }

    /// <summary>Frees the shared memory that no adopted attempt uses.</summary>
    public void RemoveStrays()
    {
        lock (_gate)
        {
            _hasAdoptedAll = true;
            foreach (var name in memory?.Names.Except(_peers.Values.Select(p => p.Name)) ?? []) memory!.Remove(name);
        }
    }

    /// <summary>An MPS client shares memory with its server, and a task's own files may lie in /dev/shm.</summary>
    internal static bool NeedsMachineMemory(Workload workload)
    {
        string?[] paths =
        [
            workload.Folder.Path, workload.WorkFolder, workload.Input, Path.GetTempPath(),
            .. workload.SharedFolders, .. workload.ReadOnlyFolders,
        ];
        return workload.Variables.ContainsKey("CUDA_MPS_PIPE_DIRECTORY")
            || paths.Any(path => $"{path}/".StartsWith("/dev/shm/", StringComparison.Ordinal));
    }

    private static string NameOf(Assignment assignment) => CgroupTree.Name(assignment.Run.Gang is { } gang
        ? $"{assignment.Attempt.Task.Job}-gang-{gang.First}-{gang.Epoch}-{gang.Order}"
        : assignment.Attempt.ToString());

    private Peers Add(Assignment assignment)
    {
        var name = NameOf(assignment);
        var peers = assignment.Run.Gang is null ? null : _peers.Values.FirstOrDefault(known => known.Name == name);
        _peers[assignment.Attempt] = peers ??= new Peers(name);
        peers.Members[assignment.Attempt] = [.. assignment.Devices.OrEmpty().Select(device => device.Uuid)];
        if (ShowsIndexes()) peers.Indexed.UnionWith(assignment.GangDevices.OrEmpty());
        return peers;
    }

    private void UpdateOthers(Peers peers, AttemptId changed)
    {
        foreach (var member in peers.Members.Keys.Where(member => member != changed))
        {
            try
            {
                allow(member, peers.Devices());
            }
            catch (IOException)
            {
                // A member that is ending has no cgroup any more.
            }
        }
    }

    private sealed class Peers(string name)
    {
        public string Name => name;

        public Dictionary<AttemptId, string[]> Members { get; } = [];

        public TaskCompletionSource Complete { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The devices of members that may come late. They count until any member leaves.</summary>
        public string[]? Expected { get; set; }

        /// <summary>The devices that the members' indexes count. They stay open until the last member leaves.</summary>
        public HashSet<string> Indexed { get; } = [];

        public HashSet<string> Devices() =>
            [.. Members.Values.SelectMany(devices => devices), .. Expected ?? [], .. Indexed];
    }
}
