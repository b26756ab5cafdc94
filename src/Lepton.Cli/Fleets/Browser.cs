using System.ComponentModel;
using System.Diagnostics;

namespace Lepton.Cli.Fleets;

/// <summary>The browser of whoever sits at this machine.</summary>
internal static class Browser
{
    /// <returns>False: nobody sits there, or there is no browser.</returns>
    public static bool Open(Uri address, Func<string, string?> environment)
    {
        if (OperatingSystem.IsWindows()) return Start(new(address.ToString()) { UseShellExecute = true });
        if (!OperatingSystem.IsMacOS() && environment("DISPLAY") is null or "" && environment("WAYLAND_DISPLAY") is null or "")
        {
            return false;
        }

        var name = OperatingSystem.IsMacOS() ? "open" : "xdg-open";
        var program = (environment("PATH") ?? "").Split(Path.PathSeparator).Select(
            folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

        // What it writes is no word of ours.
        return program is not null && Start(
            new(program, [address.ToString()]) { RedirectStandardOutput = true, RedirectStandardError = true });
    }

    private static bool Start(ProcessStartInfo start)
    {
        try
        {
            using var started = Process.Start(start);
            return true;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
