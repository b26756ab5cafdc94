using System.Text;
using System.Text.RegularExpressions;
using Lepton.Linux;

namespace Lepton.Folders.Packing;

/// <summary>Finds the scripts that Linux would misread, because their lines end in CRLF.</summary>
internal static partial class LineEnds
{
    private const int Shown = 3;
    private const int BytesRead = 1024;

    /// <param name="named">The files that a command names. It may start these by their first line.</param>
    /// <returns>Null if there is no such script.</returns>
    public static string? Warning(IDisk disk, IEnumerable<FoundEntry> entries, IReadOnlyCollection<string> named)
    {
        var scripts = entries.Where(entry => entry.Kind == FileKind.File && IsMisread(disk, entry, named)).ToList();
        if (scripts.Count == 0) return null;
        var more = scripts.Count > Shown ? $" and {scripts.Count - Shown} more" : "";
        return "Linux misreads scripts whose lines end in CRLF, and may ignore `set -e` in them: "
            + $"{string.Join(", ", scripts.Take(Shown).Select(script => script.Name))}{more}. Save them with LF";
    }

    private static bool IsMisread(IDisk disk, FoundEntry entry, IReadOnlyCollection<string> named)
    {
        var extension = Path.GetExtension(entry.Name);
        var isShell = extension is ".sh" or ".bash" or ".sbatch";
        var isNamed = named.Contains(entry.Name);
        var isProgram = extension.Length == 0 && entry.Mode.HasFlag(UnixFileMode.UserExecute);
        if (!isShell && !isNamed && !isProgram) return false;
        var start = StartOf(disk, entry);
        return start.Contains("\r\n", StringComparison.Ordinal)
            && (isShell || ShellLine().IsMatch(start) || (isNamed && start.StartsWith("#!", StringComparison.Ordinal)));
    }

    private static string StartOf(IDisk disk, FoundEntry entry)
    {
        using var held = disk.Hold(entry.Path!, follow: true);
        if (held?.State is not { Kind: FileKind.File }) return "";
        try
        {
            using var file = held.Open();
            var bytes = new byte[BytesRead];
            return Encoding.Latin1.GetString(bytes, 0, file.ReadAtLeast(bytes, BytesRead, throwOnEndOfStream: false));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    [GeneratedRegex(@"\A#!.*\b(ba|da|z)?sh\b")]
    private static partial Regex ShellLine();
}
