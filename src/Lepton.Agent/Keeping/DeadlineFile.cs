using System.Globalization;

namespace Lepton.Agent.Keeping;

/// <summary>The one deadline of all tasks of this agent: a second of /proc/uptime, which keeper and guard read.</summary>
internal sealed class DeadlineFile(string stateFolder, BootClock clock, UptimeClock? uptime = null)
{
    public const string Name = "deadline";

    private static readonly TimeSpan s_worthWriting = TimeSpan.FromMilliseconds(100);

    private readonly UptimeClock _uptime = uptime ?? new UptimeClock();
    private readonly string spare = System.IO.Path.Combine(stateFolder, "deadline.spare");
    private long _renewedAt = clock.GetTimestamp();

    public string Path { get; } = System.IO.Path.Combine(stateFolder, Name);

    /// <summary>A second file with the same deadline, for pods, which must not see the state folder.</summary>
    public DeadlineFile? Copy { get; set; }

    /// <summary>When the tasks end unless renewed; null before the first lease.</summary>
    public DateTimeOffset? Until { get; private set; }

    /// <summary>The length of the newest short lease; before the first one, the default of regions.</summary>
    public TimeSpan Length { get; private set; } = TimeSpan.FromSeconds(15);

    /// <summary>How long ago the region last renewed the lease, or this agent began.</summary>
    public TimeSpan Silence => clock.GetElapsedTime(Interlocked.Read(ref _renewedAt));

    /// <summary>The deadline in the file, which an earlier agent may have left; null: there is none.</summary>
    public DateTimeOffset? Stored() => clock.GetUtcNow() + new Lease(stateFolder, _uptime).Left();

    public void Renew(DateTimeOffset until)
    {
        if (until > clock.GetUtcNow()) Length = until - clock.GetUtcNow();
        RenewLong(until);
    }

    /// <summary>Sets the deadline of an announced outage, which says nothing of the usual lease.</summary>
    public void RenewLong(DateTimeOffset until)
    {
        Interlocked.Exchange(ref _renewedAt, clock.GetTimestamp());
        if (Until is { } last && until >= last && until - last < s_worthWriting) return;        // a burst of beats is not a burst of writes
        // Rounded down to a hundredth: never later than allowed. A date before the first second of the machine is as good as over.
        var seconds = Math.Max(1, Math.Floor((clock.SinceBoot(until) - _uptime.Behind()).TotalSeconds * 100) / 100);
        Write(string.Create(CultureInfo.InvariantCulture, $"{seconds:F2}\n"));
        Until = until;
        Copy?.RenewLong(until);
    }

    /// <summary>
    /// Two files that change names, both with their block on the disk from the first renewal on: a disk that fills up ends no task whose lease
    /// is renewed.
    /// </summary>
    private void Write(string line)
    {
        if (Until is not null && File.Exists(spare))
        {
            using (var file = new FileStream(spare, FileMode.Open, FileAccess.Write, FileShare.Read, bufferSize: 0))
            {
                var bytes = System.Text.Encoding.ASCII.GetBytes(line);
                file.Write(bytes);
                if (file.Length != bytes.Length) file.SetLength(bytes.Length);
            }

            if (Native.Exchange(spare, Path)) return;
        }

        WholeFile.Write(Path, line);
        WholeFile.Write(spare, line);
    }
}
