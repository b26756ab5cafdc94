using System.CommandLine;
using System.CommandLine.Help;
using Lepton.Cli.Commands;
using Lepton.Cli.Doctor;
using Lepton.Cli.Help;
using Lepton.Cli.Output;
using Lepton.Cli.Running;
using Lepton.Linux;

namespace Lepton.Cli;

/// <summary>The root: <c>lepton COMMAND</c>. Each command also needs a line in <see cref="CommandGuide"/>.</summary>
internal static class LeptonCommand
{
    /// <param name="machine">What doctor looks at; null: this one.</param>
    /// <param name="become">What up does at its end; null: this process becomes the other program.</param>
    public static async Task<int> Run(
        IReadOnlyList<string> args,
        Terminal terminal,
        TimeProvider time,
        CancellationToken interrupted,
        IMachine? machine = null,
        Action<string, IReadOnlyList<string>>? become = null)
    {
        var root = Root(terminal, time, machine, become, interrupted);
        if (args.Count == 0)
        {
            foreach (var line in GroupedHelp.Basics(root)) await terminal.Out.WriteLineAsync(line);
            await terminal.Out.FlushAsync(CancellationToken.None);
            return ExitCodes.Done;
        }

        var parsed = root.Parse(ProgramWords.Marked(args, root));
        if (parsed.Errors.Count > 0) return await Refuse(parsed, terminal);
        var code = await parsed.InvokeAsync(
            new InvocationConfiguration
            {
                Output = terminal.Out,
                Error = terminal.Error,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            },
            interrupted);
        await terminal.Out.FlushAsync(CancellationToken.None);
        return code;
    }

    /// <summary>All commands with their options. Reading them runs nothing.</summary>
    internal static RootCommand Root(
        Terminal terminal,
        TimeProvider time,
        IMachine? machine = null,
        Action<string, IReadOnlyList<string>>? become = null,
        CancellationToken interrupted = default)
    {
        var globals = new GlobalOptions();
        var runner = new Runner(terminal, globals, time, interrupted);
        var root = new RootCommand("lepton: submit work, see where it runs and why it waits.");
        foreach (var option in globals.All) root.Options.Add(option);
        foreach (var command in (ReadOnlySpan<Command>)
            [
                RunCommand.Create(runner), SubmitCommand.Create(runner), ValidateCommand.Create(runner), StatusCommand.Create(runner), TasksCommand.Create(runner),
                ConvertCommand.Create(runner), MapCommand.Create(runner),
                JobsCommand.Create(runner), LogsCommand.Create(runner),
                ExecCommand.Create(runner), PortForwardCommand.Create(runner), NotebookCommand.Create(runner),
                DevCommand.Create(runner), SshCommands.Ssh(runner), SshCommands.Config(runner),
                SshCommands.Proxy(runner),
                OutputsCommand.Create(runner), DownloadCommand.Create(runner),
                CompareCommand.Create(runner),
                WaitCommand.Create(runner), CancelCommand.Create(runner), RetryCommand.Create(runner),
                UpdateCommands.Update(runner), UpdateCommands.Hold(runner), UpdateCommands.Release(runner),
                QueueCommand.Create(runner),
                CheckpointsCommand.Create(runner), KeepCommand.Create(runner), DeleteCommand.Create(runner),
                ServiceCommands.List(runner), ServiceCommands.Create(runner),
                ScheduleCommands.List(runner), ScheduleCommands.Create(runner),
                MoveCommand.Create(runner), PlanCommands.Rebalance(runner),
                PlanCommands.Plans(runner), PlanCommands.Plan(runner),
                PlanCommands.Apply(runner), PlanCommands.Reject(runner), PlanCommands.RollBack(runner),
                ExplainCommand.Create(runner), GetCommand.Create(runner), NodesCommand.Create(runner), NodeCommand.Create(runner, become ?? Programs.Become), DevicesCommand.Create(runner), RegionsCommand.Create(runner),
                PoolsCommand.Create(runner),
                GrainCommand.Create(runner), EventsCommand.Create(runner), SilosCommand.Create(runner),
                DataCommand.Create(runner),
                StorageCommand.Create(runner),
                QueuesCommand.Create(runner), CostCommand.Create(runner), FeedbackCommand.Create(runner),
                TuneCommand.Create(runner), ReplayCommand.Create(runner), SettingsCommand.Create(runner),
                RegionCommand.Create(runner, become ?? Programs.Become), AuthorityCommand.Create(runner),
                ClusterCommands.List(runner), ClusterCommands.Create(runner),
                SimulateCommand.Create(runner), UpCommand.Create(runner, become ?? Programs.Become), DashboardCommand.Create(runner),
                DrillCommand.Create(runner),
                DoctorCommand.Create(runner, machine ?? new ThisMachine(terminal.Environment, time)), ConfigCommand.Create(runner),
                SignInCommands.Login(runner), SignInCommands.Logout(runner), SignInCommands.WhoAmI(runner), KeyCommand.Create(runner),
                AuditCommand.Create(runner), SecretCommand.Create(runner),
                CompletionCommand.Create(runner), VersionCommand.Create(runner),
            ])
        {
            root.Subcommands.Add(command);
        }

        foreach (var help in root.Options.OfType<HelpOption>()) help.Action = new GroupedHelp(terminal);
        return root;
    }

    /// <summary>Every error of the command line; the library itself would exit with 1.</summary>
    private static async Task<int> Refuse(ParseResult parsed, Terminal terminal)
    {
        foreach (var error in ParseErrors.Of(parsed)) await terminal.Error.WriteLineAsync(Harmless.Text($"error: {error}"));
        await terminal.Error.WriteLineAsync($"  See {ParseErrors.PathOf(parsed.CommandResult.Command)} --help.");
        var runsProgram = parsed.CommandResult.Command.Name
            is ProgramWords.Command or ExecCommand.Name or MapCommand.Name or SshCommands.Name;
        return runsProgram ? ProgramRun.OwnFailure : ExitCodes.Usage;
    }
}
