using System.Runtime.InteropServices;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Links;
using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Cli.Sessions;

/// <summary>Joins this process's streams and terminal with a command that runs in a task.</summary>
internal sealed class RemoteCommand(CommandContext context, SessionSocket session, ExecRequest request)
{
    /// <summary>Shells report this code for a program that SIGPIPE has ended.</summary>
    private const int ReaderLeft = 141;

    private Terminal Terminal => context.Terminal;

    /// <summary>Returns the size of this process's terminal, or the usual size if it has none.</summary>
    public static WindowSize WindowOf(Terminal terminal) =>
        (terminal.IsInputTerminal || terminal.IsTerminal) && !OperatingSystem.IsWindows()
        && (Console.WindowHeight, Console.WindowWidth) is ( > 0 and var rows, > 0 and var columns)
            ? new WindowSize((ushort)rows, (ushort)columns)
            : new WindowSize(24, 80);

    /// <summary>Returns the command's exit code.</summary>
    /// <exception cref="LeptonException">The session has ended without one.</exception>
    public async Task<int> Run()
    {
        var isRaw = request is { Terminal: not null, HasInput: true } && Terminal.IsInputTerminal;
        using var raw = isRaw ? new RawTerminal() : null;
        using var resized = request.Terminal is null || OperatingSystem.IsWindows()
            ? null
            : PosixSignalRegistration.Create(
                PosixSignal.SIGWINCH, _ => BackgroundTask.Observe(session.SendSize(WindowOf(Terminal))));
        // A read of stdin cannot be cancelled, so nothing waits for it.
        if (request.HasInput) BackgroundTask.Run(SendInput);
        try
        {
            return await Print();
        }
        catch (ReaderLeftException)
        {
            return ReaderLeft;
        }
    }

    private async Task<int> Print()
    {
        while (await session.Receive(context.Cancel) is { } message)
        {
            if (message is SessionMessage.Exit exit) return exit.Code;
            await (message switch
            {
                SessionMessage.Bytes { Content: { Span: [SessionSocket.Stdout, ..] } bytes } =>
                    Terminal.Raw(bytes[1..], context.Cancel),
                SessionMessage.Bytes { Content: { Span: [SessionSocket.Stderr, ..] } bytes } =>
                    Terminal.RawError(bytes[1..], context.Cancel),
                SessionMessage.Error error => throw LeptonException.Of(ProblemCodes.Conflict, error.Why),
                SessionMessage.Bytes or SessionMessage.Eof or SessionMessage.Size or SessionMessage.Exit =>
                    Task.CompletedTask,
            });
        }

        context.Cancel.ThrowIfCancellationRequested();
        throw LeptonException.Of(
            ProblemCodes.ServerUnreachable,
            "The connection broke before the command's exit code came.",
            "The agent or the silo may have stopped, or your key may have ended. The node ends the command.");
    }

    private async Task SendInput()
    {
        // The console's own stream would edit and echo lines, even in raw mode.
        var input = Terminal.IsInputTerminal && !OperatingSystem.IsWindows()
            ? new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, 0)
            : Terminal.In;
        var buffer = new byte[SessionSocket.LargestPiece];
        try
        {
            while (await input.ReadAsync(buffer) is > 0 and var length)
            {
                if (!await session.Send(buffer.AsMemory(0, length))) return;
            }

            await session.SendEof();
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // The command must not take a part of its input for the whole.
            context.Print.Warn($"stdin cannot be read: {unreadable.Message}");
            session.Abort();
        }
    }
}
