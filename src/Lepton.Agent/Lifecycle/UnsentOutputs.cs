using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Linux;

namespace Lepton.Agent.Lifecycle;

/// <summary>
/// Outputs that their region did not take in time. They stay in <c>unsent/</c> of the state folder when the folder of
/// their attempt goes, so that a person can fetch them.
/// </summary>
internal static class UnsentOutputs
{
    public const int Days = 7;

    /// <summary>Gives the files second names, which take no room. Returns their folder; null: none is there.</summary>
    public static string? SetAside(string stateFolder, AttemptFolder folder, IEnumerable<string> names)
    {
        RemoveOld(stateFolder);
        var aside = Path.Combine(Root(stateFolder), Path.GetFileName(folder.Path));
        var outputs = new TaskFolder(folder.Out, folder.OfTask);
        var any = false;
        foreach (var name in names)
        {
            try
            {
                using var held = outputs.Hold(name, out _);
                var path = Path.Combine(aside, name);
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                any |= Native.Link(FileCalls.PathOf(held), path);
            }
            catch (Exception lost) when (lost is IOException or UnauthorizedAccessException or InvalidDataException)
            {
                // The end of the attempt counts it among those that were not kept.
            }
        }

        return any ? aside : null;
    }

    public static void RemoveOld(string stateFolder)
    {
        try
        {
            foreach (var aside in new DirectoryInfo(Root(stateFolder)).GetDirectories())
            {
                if (aside.LastWriteTimeUtc < DateTime.UtcNow.AddDays(-Days)) aside.Delete(recursive: true);
            }
        }
        catch (Exception stays) when (stays is IOException or UnauthorizedAccessException)
        {
            // There are none, or they go the next time.
        }
    }

    private static string Root(string stateFolder) => Path.Combine(stateFolder, "unsent");
}
