using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Environments;
using Lepton.Agent.Keeping;
using Lepton.Linux;

namespace Lepton.Agent.Teams;

/// <summary>Lays out the state folder so that a team's user reaches its own task folders, and nothing else.</summary>
/// <remarks>
/// The folder of an attempt stays root's, and so do its records. A task can therefore replace none of the names that
/// the agent opens. Only what lies below its working, output and checkpoint folders is in its hands.
/// </remarks>
internal static class TeamFolders
{
    private const UnixFileMode ForGroup = FileRights.OwnerOnly | UnixFileMode.GroupExecute;
    private const UnixFileMode ForAll = ForGroup | UnixFileMode.OtherExecute;

    public static string HomesIn(string stateFolder) => Path.Combine(stateFolder, "teams");

    /// <summary>Lets other users pass through the state folder, after everything in it is closed to them.</summary>
    public static void Open(string stateFolder)
    {
        string[] passed =
        [
            HomesIn(stateFolder), AttemptFolder.Root(stateFolder), TaskPaths.Root(stateFolder),
            EnvironmentStore.EnvironmentsIn(stateFolder), EnvironmentStore.CachesIn(stateFolder),
        ];
        foreach (var kept in passed[^2..].Where(Directory.Exists).SelectMany(Directory.GetDirectories))
        {
            FileRights.MakePrivate(kept);
        }

        foreach (var entry in Directory.GetFileSystemEntries(stateFolder).Except(passed)) FileRights.MakePrivate(entry);
        foreach (var folder in AttemptFolder.All(stateFolder).Where(folder => !folder.IsOfTeam))
        {
            FileRights.MakePrivate(folder.Path);
        }

        foreach (var folder in passed.Append(stateFolder)) SetMode(Directory.CreateDirectory(folder).FullName, ForAll);
    }

    public static void MakeHome(string home, uint id)
    {
        Directory.CreateDirectory(home);
        FileRights.Give(Encoding.UTF8.GetBytes(home), id, id);
    }

    /// <summary>Gives a team what its task may use. Until the last step, the team cannot reach the folder.</summary>
    public static void HandOver(AttemptFolder folder, TeamUser user)
    {
        // A keeper that an earlier agent has started would create these readable for all.
        foreach (var file in new[] { folder.Log, folder.Metrics }) File.AppendAllText(file, "");

        // A task opens the pipe again when it writes to /dev/stderr.
        var pipe = LogPipe.MakeNode(folder.Path);
        foreach (var path in folder.OfTask.Append(folder.Metrics).Append(pipe))
        {
            if (FileCalls.StateOf(path) is not { } state) continue;
            Give(Encoding.UTF8.GetBytes(path), state.Kind, user, hasCached: path == folder.Inputs);
        }

        FileRights.Give(Encoding.UTF8.GetBytes(folder.Home), 0, user.Group);
        SetMode(folder.Path, ForGroup);
    }

    /// <param name="hasCached">Files of the cache may lie below it. They stay root's, and so unchanged.</param>
    private static void Give(byte[] path, FileKind kind, TeamUser user, bool hasCached)
    {
        if (hasCached && kind != FileKind.Folder && IsCached(path)) return;
        FileRights.Give(path, user.Id, user.Group);
        if (kind == FileKind.Unknown) kind = FileCalls.StateOf(Encoding.UTF8.GetString(path))?.Kind ?? kind;
        if (kind != FileKind.Folder) return;
        foreach (var (name, inner) in FileCalls.Names(path) ?? [])
        {
            Give([.. path, (byte)'/', .. name], inner, user, hasCached);
        }
    }

    private static bool IsCached(byte[] path)
    {
        using var held = FileCalls.HoldItself(path);
        return FileCalls.StateOf(held) is { Kind: FileKind.File } state && HandOut.IsSealed(state.Mode);
    }

    private static void SetMode(string path, UnixFileMode mode)
    {
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(path, mode);
    }
}
