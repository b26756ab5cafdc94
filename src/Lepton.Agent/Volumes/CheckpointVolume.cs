using System.Globalization;
using Lepton.Agent.Attempts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Volumes;

/// <summary>Lays out the shared checkpoint folders of one gang on a volume.</summary>
/// <remarks>
/// The gang's folder has a private folder for the agents of each start, and the folder of the program under a random
/// name. Other users can pass through, but list nothing. The name stays while each start removes its own files, and
/// changes otherwise, so that an outdated attempt cannot reach the new files.
/// </remarks>
internal sealed class CheckpointVolume(Volume volume, RunSpec run)
{
    private const string RootName = TaskPaths.VolumeRoot;
    private const UnixFileMode Passable = FileRights.OwnerOnly | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
    private const UnixFileMode OthersWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    private static readonly TimeSpan s_abandonedAfter = TimeSpan.FromDays(7);

    public string GangFolder { get; } = FormattableString.Invariant(
        $"{volume.Path}/{RootName}/{Uri.EscapeDataString($"{run.Task.Job}")}-{run.Task.Index - run.RankInWorld()}");

    public string StartFolder =>
        FormattableString.Invariant($"{GangFolder}/start-{run.Gang!.Epoch.Value}-{run.Gang.Order}");

    private string Root => Path.Combine(volume.Path, RootName);

    /// <summary>Creates the gang's folder, and refuses a volume on which a task could replace it.</summary>
    public void Open()
    {
        var top = FileCalls.StateOf($"{volume.Path}/.") ?? throw new IOException($"{volume.Path} is missing");
        if ((top.Mode & OthersWrite) != 0 && !top.Mode.HasFlag(UnixFileMode.StickyBit))
        {
            throw new IOException($"other users can rename what lies in {volume.Path}. Run chmod +t on it");
        }

        Make(Root, Passable);
        Make(GangFolder, Passable);
    }

    /// <summary>Removes what earlier starts have left. Returns the name for the program's folder.</summary>
    /// <param name="attempt">The number of the first member's attempt.</param>
    public string Begin(int attempt)
    {
        var (record, name) = (Path.Combine(GangFolder, "current"), $"{Guid.NewGuid():N}");
        if (WholeFile.Line(record)?.Split(' ') is [var number, var last])
        {
            var isOutdated = int.Parse(number, CultureInfo.InvariantCulture) > attempt;
            if (isOutdated) throw new IOException("a newer attempt has it");
            if (Directory.GetDirectories(GangFolder) is []) name = last;
        }

        WholeFile.Write(record, FormattableString.Invariant($"{attempt} {name}\n"));
        FileRights.MakePrivate(record);
        foreach (var old in Directory.GetDirectories(GangFolder)) Deletions.TryDelete(new(old), WhyDeleted.Replaced);
        Make(StartFolder, FileRights.OwnerOnly);
        Make(Path.Combine(GangFolder, name), FileRights.OwnerOnly);
        return name;
    }

    /// <summary>Removes the files of a start whose members have all ended.</summary>
    /// <param name="isLast">The gang will not start again.</param>
    public void End(string? name, bool isLast)
    {
        if (name is not null) Deletions.TryDelete(new(Path.Combine(GangFolder, name)), WhyDeleted.Uploaded);
        Deletions.TryDelete(new(isLast ? GangFolder : StartFolder), WhyDeleted.Uploaded);
    }

    /// <summary>Removes the folders of gangs that have lost a node, and did not start here again.</summary>
    public void RemoveAbandoned()
    {
        // Each status of a running member changes the time of its start's folder.
        var before = Directory.GetLastWriteTimeUtc(GangFolder) - s_abandonedAfter;
        foreach (var gang in new DirectoryInfo(Root).GetDirectories().Where(one => one.LastWriteTimeUtc < before))
        {
            if (gang.GetDirectories().Any(inner => inner.LastWriteTimeUtc >= before)) continue;
            Deletions.TryDelete(new(gang.FullName), WhyDeleted.Replaced);
        }
    }

    private static void Make(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsLinux()) return;
        Directory.CreateDirectory(path, mode);
        if (FileCalls.StateOf(path) is not { Kind: FileKind.Folder } state || state.Owner != FileRights.User)
        {
            throw new IOException($"{path} does not belong to the agent's user. On NFS, export it with no_root_squash");
        }

        File.SetUnixFileMode(path, mode);
    }
}
