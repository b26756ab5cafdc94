using Lepton.Agent.Processes;
using Lepton.Linux;

namespace Lepton.Agent.Attempts;

/// <summary>Gives a process task its <see cref="TaskView"/> and read-only folders, by mounts of its own.</summary>
/// <remarks>
/// The kernel drops a mount when its folder is removed in another namespace, and other attempts come and go at these
/// paths. So an empty file system covers the folder that holds them, and the paths are made in that.
/// </remarks>
internal static class MountNamespace
{
    private const string SystemPath = "/usr/bin:/bin", Cover = "mount -n -t tmpfs -o mode=755,size=1m lepton";

    private const string Remount = "mount -n -c -o remount,bind,ro";

    private const UnixFileMode Passable = FileRights.OwnerOnly | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly string[] s_unshare =
        [Programs.Find("unshare", SystemPath) ?? "unshare", "--mount", "--propagation", "slave", "/bin/sh", "-c"];

    private static readonly Lazy<Task<bool>> s_isAllowed = new(async () => Environment.IsPrivilegedProcess
        && (await EngineCall.Run(
            s_unshare[0],
            [
                .. s_unshare[1..],
                $"PATH={SystemPath}; cd /tmp && {Cover} . && mount -n -c --bind . /tmp && {Remount} /tmp",
            ],
            TimeSpan.FromMinutes(1), CancellationToken.None)).Ok);

    /// <summary>A user namespace would break sudo and rootless containers in a task, so only root mounts.</summary>
    public static Task<bool> IsAllowed() => s_isAllowed.Value;

    /// <summary>Makes the folder that a path needs on this machine. Returns false if it cannot be mounted.</summary>
    /// <param name="isOfTeam">The task is not root. It must pass the path, and be unable to change it.</param>
    public static bool Prepare(string path, bool isOfTeam)
    {
        if (CoverOf(path) is not { } cover || !OperatingSystem.IsLinux()) return false;
        if (!TaskPaths.IsOfTask(path) && !Directory.Exists(cover)) return false;
        try
        {
            var above = "/";
            foreach (var name in cover.Split('/', StringSplitOptions.RemoveEmptyEntries))
            {
                if (!IsSafe(above)) return false;
                above = Path.Join(above, name);
                if (!Directory.Exists(above)) File.SetUnixFileMode(Directory.CreateDirectory(above).FullName, Passable);
            }

            return IsSafe(cover);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }

        bool IsSafe(string folder) => !isOfTeam || (FileRights.FixedPartOf(folder) == folder
            && FileCalls.StateOf(folder)?.Mode.HasFlag(UnixFileMode.OtherExecute) == true);
    }

    /// <summary>Returns the command, run with the attempt's mounts.</summary>
    /// <param name="start">The folder that the command begins in. It may exist only among those mounts.</param>
    public static IReadOnlyList<string> Wrap(
        AttemptFolder folder, IReadOnlyList<string> command, string start, ReadOnlyMounts? readOnly = null)
    {
        var paths = folder.View.Mounted;
        if (paths.Count == 0 && readOnly is null) return command;
        var home = folder.View.Home ?? folder.Home;
        List<string> steps =
        [
            .. (readOnly?.Bound ?? []).Select(path => $"mount -n -c --rbind {Quoted(path)} {Quoted(path)}"),
            .. (readOnly?.ReadOnly ?? []).Select(path => $"{Remount} {Quoted(path)}"),
            .. (readOnly?.Hidden ?? []).Select(path => $"mount -n -c -t tmpfs -o ro,mode=0 lepton {Quoted(path)}"),
        ];
        var covers = paths.Select(CoverOf).ToHashSet();

        // The shell enters a folder before it is covered, and so can still mount it afterwards.
        if (folder.Shared is { } shared && covers.Contains(CoverOf(shared))) Mount(shared, shared);
        if (covers.Contains(CoverOf(home))) Mount(folder.Home, home);
        steps.AddRange(covers.Select(cover => $"{Cover} {Quoted(cover!)}"));
        var isHomeCovered = paths.Any(path => CoverOf(path) == CoverOf(folder.Home));
        foreach (var path in paths.Union(isHomeCovered ? [folder.Home] : []).Where(path => path != home))
        {
            var (link, saves) = (Quoted(path), Quoted(folder.SeenCheckpoint));
            steps.Add(TaskPaths.IsOfTask(path)
                ? $"ln -s {Quoted(home)} {link}"
                : $"mkdir -p {link}; ln -s {saves} {link}/checkpoint");
        }

        // The task's variables must not choose the libraries of these programs.
        var script = $"""
            (set -e; umask 022; export LD_PRELOAD= LD_LIBRARY_PATH= PATH={SystemPath}; {string.Join("; ", steps)})
            [ $? = 0 ] || exit 125
            cd -- "$1" || exit 126; shift; unset OLDPWD
            {TeamUser.Found}
            exec "$@"
            """;
        return [.. s_unshare, script, "sh", start, .. command];

        void Mount(string source, string target)
        {
            covers.Remove(CoverOf(target));
            steps.Add($"cd {Quoted(source)}; {Cover} {Quoted(CoverOf(target)!)}; mkdir -p {Quoted(target)}");
            steps.Add($"mount -n -c --bind . {Quoted(target)}");
        }
    }

    /// <summary>The folder of all tasks, or of all gangs on a volume; null if the path is of neither.</summary>
    private static string? CoverOf(string path) => TaskPaths.IsOfTask(path) ? Path.GetDirectoryName(path)
        : TaskPaths.IsOnVolume(path) ? Path.GetDirectoryName(Path.GetDirectoryName(path))
        : null;

    private static string Quoted(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
