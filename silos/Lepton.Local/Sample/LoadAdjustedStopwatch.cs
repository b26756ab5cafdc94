using System.Globalization;

namespace Lepton.Local.Sample;

/// <summary>
/// Measures time for a limit that a busy machine must not use up. While more threads want to run than there are cores,
/// a second counts for only its share. The load is sampled at each reading.
/// </summary>
internal sealed class LoadAdjustedStopwatch(TimeProvider time, Func<double> loadPerCore)
{
    private long _readAt = time.GetTimestamp();
    private TimeSpan _elapsed;

    public static LoadAdjustedStopwatch StartNew() => new(TimeProvider.System, MachineLoadPerCore);

    public TimeSpan Read()
    {
        var now = time.GetTimestamp();
        _elapsed += time.GetElapsedTime(_readAt, now) / Math.Max(1, loadPerCore());
        _readAt = now;
        return _elapsed;
    }

    private static double MachineLoadPerCore() => File.Exists("/proc/loadavg")
        ? double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0], CultureInfo.InvariantCulture)
          / Environment.ProcessorCount
        : 0;
}
