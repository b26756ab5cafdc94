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

    public static bool HasHomes(string stateFolder) => Directory.Exists(HomesIn(stateFolder));

    /// <summary>Lets other users pass through the state folder, after everything in it is closed to them.</summary>
    public static void Open(string stateFolder)
    {
        string[] passed =
        [
            HomesIn(stateFolder), AttemptFolder.Root(stateFolder), TaskPaths.Root(stateFolder),
            EnvironmentStore.EnvironmentsIn(stateFolder), EnvironmentStore.CachesIn(stateFolder),
        ];
        string[] reused = [.. passed[^2..], SpareFolders.In(stateFolder)];
        foreach (var kept in reused.Where(Directory.Exists).SelectMany(Directory.GetDirectories))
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
        foreach (var path in new[] { folder.Metrics, pipe }.Where(Path.Exists))
        {
            FileRights.Give(Encoding.UTF8.GetBytes(path), user.Id, user.Group);
        }

        foreach (var top in folder.OnNode)
        {
            folder.Confine(top).Give(user.Id, user.Group, except: entry => top == folder.Inputs && IsCached(entry));
        }

        FileRights.Give(Encoding.UTF8.GetBytes(folder.Home), 0, user.Group);
        SetMode(folder.Path, ForGroup);
    }

    /// <summary>Files of the cache stay root's, and so unchanged.</summary>
    private static bool IsCached(ConfinedFolder.Entry entry) =>
        entry.ReadState() is { Kind: FileKind.File } state && HandOut.IsSealed(state.Mode);

    private static void SetMode(string path, UnixFileMode mode)
    {
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(path, mode);
    }
}
