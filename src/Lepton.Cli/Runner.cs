using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Settings;
using Lepton.Client;

namespace Lepton.Cli;

/// <summary>Runs the body of a command and turns whatever happens into words on stderr and an exit code.</summary>
internal sealed class Runner(Terminal terminal, GlobalOptions globals, TimeProvider time, CancellationToken interrupted)
{
    public GlobalOptions Globals => globals;

    /// <param name="ownFailure">The one exit code of all that goes wrong here, for a command whose other codes are those of a program; null: a code each.</param>
    public void Bind(Command command, Func<ParseResult, CommandContext, Task<int>> body, int? ownFailure = null) =>
        command.SetAction((parsed, _) => Run(parsed, body, ownFailure));

    private async Task<int> Run(ParseResult parsed, Func<ParseResult, CommandContext, Task<int>> body, int? ownFailure)
    {
        var quiet = parsed.GetValue(globals.Quiet);
        var errors = new ErrorPrinter(terminal, parsed.GetValue(globals.Verbose));
        var limit = parsed.GetValue(globals.Timeout);
        // A timer holds at most 49 days, so a longer limit is none.
        using var late = limit is { Days: < 49 } l ? new CancellationTokenSource(l, time) : new();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(interrupted, late.Token);
        HttpClient? http = null;
        Effective? key = null;
        CommandContext? context = null;
        try
        {
            var settings = globals.SettingsOf(parsed, terminal.Environment);
            var printer = new Printer(terminal, globals.OutputOf(parsed), settings.Output, quiet, Colours(parsed), time);
            context = new CommandContext(terminal, printer, time, () => http = HttpLepton.NewHttpClient(settings.Server), either.Token)
            {
                Interrupted = interrupted,
                TokenOf = () => (key = settings.Token)?.Value,
            };
            if (settings.Owner is { } owner) context = context.At(owner.Server, owner.Key);
            try
            {
                var code = await body(parsed, context);
                return code == ExitCodes.Done && printer.IsPartial ? ownFailure ?? ExitCodes.Unreachable : code;
            }
            finally
            {
                printer.Status.Clear();
            }
        }
        catch (LeptonException e)
        {
            errors.Print(e);
            if (e.Problem.Status == 401 && key is { Source: var source }) errors.Hint(KeySource.Words(source));
            return ownFailure ?? ExitCodes.Of(e);
        }
        catch (UsageException e)
        {
            errors.Print(e.Message, e.Hint);
            return ownFailure ?? ExitCodes.Usage;
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            if (context is { GoesOn: null, InDoubt: var (says, hint) }) errors.Print($"Stopped; {says}", hint);
            return ExitCodes.Interrupted;
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            var pending = context?.TimeoutExit == ExitCodes.Refused;
            if (context is { GoesOn: null, InDoubt: var (says, hint) }) errors.Print($"--timeout {limit!.Value.TotalSeconds:0.###} s passed; {says}", hint);
            else errors.Print(
                $"--timeout {limit!.Value.TotalSeconds:0.###} s passed; "
                + $"{context?.GoesOn ?? "it"} {(pending ? "is still pending" : "is still running")}.",
                pending ? $"Ask why with `lepton explain {context?.GoesOn ?? "ID"}`; nothing was cancelled."
                : context?.GoesOn is { } job ? $"Use `lepton wait {job}` to keep waiting; nothing was cancelled."
                : "Wait longer; nothing was cancelled.");
            return ownFailure ?? context?.TimeoutExit ?? ExitCodes.TimedOut;
        }
        catch (ReaderLeftException)
        {
            if (context?.GoesOn is not { } job) return ExitCodes.Done;
            context.Print.Note($"stdout was closed; {job} was not cancelled");
            return ownFailure ?? ExitCodes.Failure;
        }
        catch (IOException e)
        {
            // A reader such as `head` that has seen enough is no error worth words; a full disk is.
            if (e.HResult is not (BrokenPipeLinux or BrokenPipeWindows)) errors.Print(e.Message, null);
            return ownFailure ?? ExitCodes.Failure;
        }
        finally
        {
            http?.Dispose();
            await Flush();
        }
    }

    private const int BrokenPipeLinux = 32;
    private const int BrokenPipeWindows = unchecked((int)0x8007006D);

    private bool Colours(ParseResult parsed) =>
        terminal.IsTerminal && !parsed.GetValue(globals.NoColor) && string.IsNullOrEmpty(terminal.Environment("NO_COLOR"));

    private async Task Flush()
    {
        try
        {
            await terminal.Out.FlushAsync(CancellationToken.None);
        }
        catch (IOException)
        {
            // Nobody reads any more; the exit code is told all the same.
        }
    }
}
