using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Lepton.Linux;

/// <summary>Until it is disposed, the console of Windows uses UTF-8 and understands escape sequences.</summary>
/// <remarks>The shell shares the console, so its settings are restored.</remarks>
[SupportedOSPlatform("windows")]
internal sealed partial class WindowsConsole : IDisposable
{
    private const int Input = -10, Output = -11, Error = -12;
    private const uint Utf8 = 65001, ProcessesEscapes = 0x4, Disk = 1, Pipe = 3;
    private const int PipeLocalInformation = 24, PipeState = 8, PipeIsClosing = 4;

    private readonly (uint In, uint Out) _pages = (GetConsoleCP(), GetConsoleOutputCP());
    private readonly Stack<(nint Handle, uint Mode)> _modes = [];

    public WindowsConsole()
    {
        _ = SetConsoleCP(Utf8) & SetConsoleOutputCP(Utf8);
        foreach (var handle in (nint[])[GetStdHandle(Output), GetStdHandle(Error)])
        {
            if (GetConsoleMode(handle, out var mode) == 0) continue;
            _modes.Push((handle, mode));
            HasEscapes &= SetConsoleMode(handle, mode | ProcessesEscapes) != 0;
        }
    }

    /// <summary>False if a console would print escape sequences as text.</summary>
    public bool HasEscapes { get; } = true;

    /// <inheritdoc cref="StandardStreams.HasInput"/>
    public static bool HasInput(bool orMayCome)
    {
        var input = GetStdHandle(Input);
        return GetFileType(input) switch
        {
            Disk => GetFileSizeEx(input, out var size) != 0 && size > 0,
            Pipe => PeekNamedPipe(input, 0, 0, 0, out var waiting, 0) != 0 && (waiting > 0 || orMayCome),
            _ => false,
        };
    }

    /// <inheritdoc cref="StandardStreams.HasReaderLeft"/>
    public static bool HasReaderLeft()
    {
        var output = GetStdHandle(Output);
        Span<nint> status = stackalloc nint[2];
        Span<uint> pipe = stackalloc uint[10];
        return GetFileType(output) == Pipe
            && NtQueryInformationFile(output, status, pipe, pipe.Length * sizeof(uint), PipeLocalInformation) == 0
            && pipe[PipeState] == PipeIsClosing;
    }

    public void Dispose()
    {
        while (_modes.TryPop(out var before)) _ = SetConsoleMode(before.Handle, before.Mode);
        _ = SetConsoleCP(_pages.In) & SetConsoleOutputCP(_pages.Out);
    }

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int which);

    [LibraryImport("kernel32")]
    private static partial uint GetConsoleCP();

    [LibraryImport("kernel32")]
    private static partial uint GetConsoleOutputCP();

    [LibraryImport("kernel32")]
    private static partial int SetConsoleCP(uint page);

    [LibraryImport("kernel32")]
    private static partial int SetConsoleOutputCP(uint page);

    [LibraryImport("kernel32")]
    private static partial int GetConsoleMode(nint console, out uint mode);

    [LibraryImport("kernel32")]
    private static partial int SetConsoleMode(nint console, uint mode);

    [LibraryImport("kernel32")]
    private static partial uint GetFileType(nint file);

    [LibraryImport("kernel32")]
    private static partial int GetFileSizeEx(nint file, out long size);

    [LibraryImport("kernel32")]
    private static partial int PeekNamedPipe(nint pipe, nint buffer, uint size, nint read, out uint waiting, nint left);

    [LibraryImport("ntdll")]
    private static partial int NtQueryInformationFile(nint file, Span<nint> status, Span<uint> to, int size, int kind);
}
