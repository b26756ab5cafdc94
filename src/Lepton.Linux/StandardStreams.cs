using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Linux;

/// <summary>What is at the other end of stdin and stdout. Neither is read nor written for this.</summary>
internal static unsafe partial class StandardStreams
{
    private const short Readable = 0x1, Writable = 0x4, Broken = 0x8, HungUp = 0x10;

    /// <summary>Stdout is a pipe that nobody reads any more. .NET hides that error from whoever writes.</summary>
    /// <remarks>On macOS, poll reports a closed pipe only if it is asked for some event.</remarks>
    public static bool HasReaderLeft() =>
        OperatingSystem.IsWindows() ? WindowsConsole.HasReaderLeft() : (Poll(1, Writable) & (Broken | HungUp)) != 0;

    /// <summary>Whether stdin is a file with content, or a pipe that holds data.</summary>
    /// <param name="orMayCome">An empty pipe counts too while somebody can still write to it.</param>
    public static bool HasInput(bool orMayCome)
    {
        if (OperatingSystem.IsWindows()) return WindowsConsole.HasInput(orMayCome);
        using var input = new SafeFileHandle(0, ownsHandle: false);
        if (!OperatingSystem.IsLinux()) return HasPortableInput(input, orMayCome);
        return FileCalls.StateOf(input) switch
        {
            { Kind: FileKind.File } file => file.SizeBytes > 0,
            { Kind: FileKind.Pipe } when Poll(0, Readable) is var seen =>
                (seen & Readable) != 0 || (orMayCome && (seen & HungUp) == 0),
            _ => false,
        };
    }

    /// <summary>Uses only calls that macOS has too.</summary>
    private static bool HasPortableInput(SafeFileHandle input, bool orMayCome)
    {
        if (!Console.IsInputRedirected) return false;
        using var stream = new FileStream(input, FileAccess.Read, bufferSize: 0);
        if (stream.CanSeek) return stream.Length > 0;
        var seen = Poll(0, Readable);
        return (seen & Readable) != 0 || (orMayCome && (seen & HungUp) == 0);
    }

    private static short Poll(int descriptor, short events)
    {
        var asked = new PollEntry { Descriptor = descriptor, Events = events };
        return PollCall(&asked, 1, 0) > 0 ? asked.Seen : default;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int PollCall(PollEntry* entries, nuint count, int milliseconds);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollEntry
    {
        public int Descriptor;
        public short Events;
        public short Seen;
    }
}
