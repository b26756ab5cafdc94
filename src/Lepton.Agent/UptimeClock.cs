using System.Globalization;
using System.Text;

namespace Lepton.Agent;

/// <summary>
/// The clock of /proc/uptime, which deadlines are written in: shells can read no other. Inside of LXC containers it counts from the start
/// of the container, while the boot-time clock stays that of the machine.
/// </summary>
internal sealed class UptimeClock(string path = "/proc/uptime")
{
    /// <summary>How far it is behind the boot-time clock now.</summary>
    /// <exception cref="PlatformNotSupportedException">It cannot be read.</exception>
    public TimeSpan Behind()
    {
        Span<byte> buffer = stackalloc byte[64];
        var length = NativeProcesses.Read(path, buffer);
        var line = Encoding.ASCII.GetString(buffer[..Math.Max(0, length)]);
        return decimal.TryParse(line.Split(' ')[0], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            ? Native.BootTime() - TimeSpan.FromTicks((long)(seconds * TimeSpan.TicksPerSecond))
            : throw new PlatformNotSupportedException(
                $"{path} cannot be read, and tasks are ended by its clock. Mount /proc.");
    }
}
