using Lepton.Agent.Logs;

namespace Lepton.Agent.Attempts;

/// <summary>
/// Why a program failed that torchrun had started. torchrun ends its log with a table of ranks and exit codes, and the
/// reason stands far above it, in what the process itself has printed.
/// </summary>
internal static class TorchrunText
{
    /// <summary>So much of a log has the table and what the processes of one machine print before it.</summary>
    public const int TailBytes = 256 * 1024;

    private const string Failed = "failed (exitcode: ";
    private const string RootCause = "Root Cause (first observed failure):";
    private const string Traceback = "Traceback (most recent call last):";

    /// <param name="log">The end of the log, as it was written.</param>
    /// <returns>Null: torchrun has not written it, or nothing in it says why.</returns>
    public static string? WhyFailed(string log)
    {
        var lines = log.Split('\n');
        var table = Array.FindLastIndex(lines, l => l.Contains(RootCause, StringComparison.Ordinal));
        if (table < 0) return null;
        var printed = Array.FindLastIndex(lines, table, l => l.Contains(Failed, StringComparison.Ordinal));
        if (printed < 0 || Entry(lines, table, "rank")?.Split(' ')[0] is not { } rank) return null;
        // PyTorch marks the lines of a process that has joined its group.
        var own = lines.Take(printed).ToList();
        var why = Exception(own, $"[rank{rank}]: ") ?? Abort(own) ?? Exception(own, "")
            ?? Entry(lines, table, "traceback");
        return why is null ? null : $"the process of rank {rank} failed with {why}";
    }

    /// <summary>What NCCL's watchdog or another C++ exception has printed before it aborted the process.</summary>
    public static string? Abort(IEnumerable<string> lines)
    {
        const string Watchdog = "Watchdog caught", What = "what():";
        return (From(Watchdog) ?? From(What)?[What.Length..]) is { } text ? PrintedLine.Newest(text) : null;

        string? From(string mark) => lines.LastOrDefault(l => l.Contains(mark, StringComparison.Ordinal)) is { } line
            ? line[line.IndexOf(mark, StringComparison.Ordinal)..]
            : null;
    }

    /// <summary>The last exception that was printed behind such a mark: the first line that is not indented.</summary>
    private static string? Exception(List<string> lines, string mark)
    {
        var begin = lines.FindLastIndex(l => l.StartsWith(mark + Traceback, StringComparison.Ordinal));
        if (begin < 0) return null;
        var line = lines.Skip(begin + 1).FirstOrDefault(l => l.StartsWith(mark, StringComparison.Ordinal)
            && l.Length > mark.Length && !char.IsWhiteSpace(l[mark.Length]));
        return line is null ? null : PrintedLine.Newest(line[mark.Length..]);
    }

    /// <summary>What stands behind a name in the table.</summary>
    private static string? Entry(string[] lines, int table, string name) => lines.Skip(table)
        .Select(l => l.Split(" : ", 2)).FirstOrDefault(l => l.Length == 2 && l[0].Trim() == name)?[1].Trim();
}
