using System.Diagnostics;

namespace Lepton.Agent.Attempts;

internal static class FolderRemoval
{
    /// <summary>
    /// Removes a folder in which another task of the team may still swap a folder for a link. Unlike .NET, rm works by
    /// descriptors, so no such link leads it out.
    /// </summary>
    /// <exception cref="IOException">Something stays.</exception>
    public static void OfTeam(string path)
    {
        var start = new ProcessStartInfo("/bin/rm", ["-rf", "--", path]) { RedirectStandardError = true };
        using var rm = Process.Start(start)!;
        var said = rm.StandardError.ReadToEnd();
        rm.WaitForExit();
        if (rm.ExitCode != 0) throw new IOException(said.Split('\n')[0]);
    }
}
