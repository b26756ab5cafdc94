using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Running;
using Lepton.Cli.Sessions;
using Lepton.Links;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton exec ID COMMAND</c>: runs a command in a running task, and ends as it ends.</summary>
internal static class ExecCommand
{
    public const string Name = "exec";

    public static Command Create(Runner runner)
    {
        var id = Arguments.Id("Task");
        var words = new Argument<string[]>("command")
        {
            Description = "Program and arguments, as typed. Default: a shell.",
            Arity = ArgumentArity.ZeroOrMore,
            HelpName = "COMMAND",
        };
        var stdin = new Option<bool>("--stdin", "-i") { Description = "Pass stdin on to the command." };
        var tty = new Option<bool>("--tty", "-t") { Description = "Give the command a terminal." };
        var command = new Command(Name, "Run a command or a shell in a running task; ends with its exit code.")
        {
            id, words, stdin, tty,
        };
        words.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: ['-', ..] word }, ..]) result.AddError(ParseErrors.Unknown(command, word));
        });
        runner.Bind(
            command,
            async (parsed, context) =>
            {
                context.RefuseOutput("exec writes what the command prints");
                var terminal = context.Terminal;
                var program = parsed.GetValue(words) ?? [];
                var hasInput = parsed.GetValue(stdin) || program.Length == 0;
                var hasTerminal = parsed.GetValue(tty) || (program.Length == 0 && terminal.IsInputTerminal);
                if (hasTerminal && hasInput && terminal.IsInputTerminal && OperatingSystem.IsWindows())
                {
                    throw new UsageException("A terminal needs Linux or macOS here.", "Use WSL, or -i with a command.");
                }

                if (!hasInput && terminal.HasInput(false)) context.Print.Warn("stdin is passed on only with -i");
                var task = await TaskSessions.Find(context, await context.IdOf(parsed.GetRequiredValue(id)));
                var request = hasTerminal
                    ? new ExecRequest(program, hasInput, RemoteCommand.WindowOf(terminal), terminal.Environment("TERM"))
                    : new ExecRequest(program, hasInput, null, null);
                using var session = await task.Exec(request, context.Cancel);
                return await new RemoteCommand(context, session, request).Run();
            },
            ProgramRun.OwnFailure);
        return command;
    }
}
