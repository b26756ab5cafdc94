using System.Globalization;

namespace Lepton.Agent.Keeping;

/// <summary>The deadline of all tasks, as the agent renews it in a file. What cannot be read changes nothing: the last known deadline holds.</summary>
internal sealed class Lease(string stateFolder, UptimeClock uptime)
{
    /// <summary>Left of the last reading: the file is not read again for a task that starts.</summary>
    private static readonly TimeSpan s_plenty = TimeSpan.FromSeconds(2);

    private readonly string _path = Path.Combine(stateFolder, DeadlineFile.Name);
    private decimal? _seconds;

    /// <summary>On the boot-time clock; null: none was ever given.</summary>
    public TimeSpan? Until { get; private set; }

    /// <summary>Reads the file unless much is left anyway.</summary>
    public TimeSpan? Left()
    {
        if (!(Until - Native.BootTime() > s_plenty)) Read();
        return Until - Native.BootTime();
    }

    public void Read()
    {
        // The offset of the clocks differs at each reading, and an unchanged deadline must keep its value.
        if (Parse() is not { } seconds || seconds == _seconds) return;
        _seconds = seconds;
        Until = TimeSpan.FromTicks((long)(seconds * TimeSpan.TicksPerSecond)) + uptime.Behind();
    }

    /// <summary>Exactly two decimals: a line that was cut is none.</summary>
    private decimal? Parse()
    {
        Span<byte> buffer = stackalloc byte[64];
        var length = NativeProcesses.Read(_path, buffer);
        var end = length <= 0 ? -1 : buffer[..length].IndexOf((byte)'\n');
        if (end < 4 || buffer[end - 3] != '.') return null;
        var line = System.Text.Encoding.ASCII.GetString(buffer[..end]);
        return decimal.TryParse(line, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds) && seconds > 0 && seconds < 1e11m ? seconds : null;
    }
}
