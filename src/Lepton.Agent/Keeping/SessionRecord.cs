using System.Globalization;
using System.Text;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>How an attempt ended, as its keeper knows it.</summary>
/// <param name="Code">128 + n for signal n; null: nobody could tell, or it never began.</param>
/// <param name="LeaseRanOut">It was ended because nobody renewed its lease.</param>
internal readonly record struct RecordedEnd(int? Code, bool LeaseRanOut)
{
    /// <summary>It was asked to end, and the programs that outlived its command ended by themselves in time.</summary>
    public bool OthersEndedInOrder { get; init; }
}

/// <summary>
/// The file <c>pid</c> in an attempt's folder, for whoever finds the attempt without its keeper: who runs (boot id, pid and the rest of its
/// stat line), the mark of its processes, and once it is over how it ended. Room for the end is set aside: a disk that fills up loses none.
/// </summary>
internal static class SessionRecord
{
    private const int RoomForEnd = 24;
    private const string NoCode = "-";
    private const string Lapsed = " lapsed";
    private const string Orderly = " orderly";

    /// <summary>The descriptor of the new file, for <see cref="Finish"/>; negative: the disk takes nothing.</summary>
    /// <param name="path">Of the file.</param>
    /// <param name="pid">Leader of the attempt's session.</param>
    /// <param name="ticks">When it began.</param>
    /// <param name="attempt">Value of the mark.</param>
    /// <param name="offset">Where the end is to be written.</param>
    /// <param name="policy">What the guard does to the attempt at the deadline.</param>
    public static int Begin(string path, int pid, long ticks, string attempt, out int offset, string policy = "stop")
    {
        // In the form of /proc/PID/stat from the state on, which every release reads.
        // The guard knows the attempts of its keeper by their parent.
        var rest = string.Create(
            CultureInfo.InvariantCulture,
            $"R {Environment.ProcessId} {pid} {pid} 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 {ticks} 0 {policy}");
        var text = Encoding.UTF8.GetBytes($"{ProcessIdentity.ThisBoot} {Frame.Text(pid)} {rest}\n{ProcessIdentity.Marker}={attempt}\n{new string(' ', RoomForEnd)}");
        offset = text.Length - RoomForEnd;
        return NativeProcesses.Create(path, text);
    }

    public static void Finish(int fd, int offset, RecordedEnd end)
    {
        var text = $"{(end.Code is { } code ? Frame.Text(code) : NoCode)}{(end.OthersEndedInOrder ? Orderly : "")}"
            + $"{(end.LeaseRanOut ? Lapsed : "")}\n";
        _ = NativeProcesses.WriteAt(fd, Encoding.ASCII.GetBytes(text), offset);
        Native.Close(fd);
    }

    /// <summary>Null while it is not over.</summary>
    public static RecordedEnd? ReadEnd(string path)
    {
        if (!File.Exists(path)) return null;
        var lines = File.ReadAllText(path).Split('\n');
        if (lines.Length < 4) return null;          // three ended lines and what is left of the room
        var code = int.TryParse(lines[2].Split(' ')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : (int?)null;
        return new RecordedEnd(code, lines[2].EndsWith(Lapsed, StringComparison.Ordinal))
        {
            OthersEndedInOrder = lines[2].Contains(Orderly, StringComparison.Ordinal),
        };
    }
}
