using Lepton.Agent.Disks;
using Lepton.Agent.Processes;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>
/// The disk of the agent's state folder, and what attempts take of it: their folders, and what their processes write
/// elsewhere.
/// </summary>
internal sealed class AttemptDisk(AttemptHost host, string stateFolder) : IDisk
{
    private readonly DriveInfo _drive = new(stateFolder);

    public long TotalBytes() => _drive.TotalSize;

    public long FreeBytes() => _drive.AvailableFreeSpace;

    public IReadOnlyDictionary<AttemptId, long> Taken()
    {
        var living = host.Living;
        var taken = living.ToDictionary(a => a.Attempt, a => DiskUse.Below(a.Folder));
        var folders = living.ToDictionary(a => a.Attempt.ToString(), a => a, StringComparer.Ordinal);
        var device = DiskUse.DeviceOf(stateFolder);
        var counted = new HashSet<(string, ulong)>();
        foreach (var pid in ProcFile.Pids())
        {
            if (ProcFile.Variable(pid, ProcessIdentity.Marker) is not { } mark) continue;
            if (!folders.TryGetValue(mark, out var owner)) continue;
            foreach (var file in DiskUse.OpenFiles(pid))
            {
                var isInFolder = file.Path.StartsWith(owner.Folder + "/", StringComparison.Ordinal) && !file.IsRemoved;
                if (isInFolder || file.Device != device || !counted.Add((mark, file.Inode))) continue;
                taken[owner.Attempt] += file.Bytes;
            }
        }

        return taken;
    }

    public bool IsRunning(AttemptId attempt) => host.Living.Any(a => a.Attempt == attempt);

    public void End(AttemptId attempt, string why) => host.EndForDisk(attempt, why);
}
