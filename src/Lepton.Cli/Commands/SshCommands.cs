using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Running;
using Lepton.Cli.Sessions;
using Lepton.Cli.Settings;
using Lepton.Linux;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton ssh</c> and <c>lepton ssh-config</c>, and the ProxyCommand that both give to OpenSSH.</summary>
internal static class SshCommands
{
    public const string Name = "ssh";

    private const string ProxyName = "ssh-proxy";

    public static Command Ssh(Runner runner)
    {
        var id = Arguments.Id("Task");
        var words = new Argument<string[]>("arguments")
        {
            Description = "Options of ssh, and a command. Default: a shell.",
            Arity = ArgumentArity.ZeroOrMore,
            HelpName = "ARGUMENT",
        };
        var command = new Command(Name, "Connect to a running task with ssh; ends with ssh's exit code.") { id, words };
        id.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: ['-', ..] word }]) result.AddError($"Write the task before {word}.");
        });
        words.Validators.Add(result =>
        {
            if (result.Tokens is not [{ Value: ['-', '-', _, ..] word }, ..]) return;
            result.AddError(ParseErrors.Unknown(command, word));
        });
        runner.Bind(
            command,
            async (parsed, context) =>
            {
                context.RefuseOutput("ssh writes what the command prints");
                var (host, settings) = await Prepare(runner, parsed, context, parsed.GetRequiredValue(id));
                string[] arguments = [.. settings.Select(line => $"-o{line}"), host, .. parsed.GetValue(words) ?? []];
                return await OpenSsh.Run("ssh", arguments, context.Cancel);
            },
            ProgramRun.OwnFailure);
        return command;
    }

    public static Command Config(Runner runner)
    {
        var id = Arguments.Id("Task");
        var write = new Option<bool>("--write") { Description = "Add it to ~/.ssh/config instead of printing it." };
        var command = new Command("ssh-config", "Print a task's entry for ~/.ssh/config, for rsync and editors.")
        {
            id, write,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("ssh-config prints the format of ssh");
            var (host, settings) = await Prepare(runner, parsed, context, parsed.GetRequiredValue(id));
            // The file that this is appended to may lack its last line break.
            var entry = $"\nHost {host}\n  {string.Join("\n  ", settings)}\n";
            await (parsed.GetValue(write) ? Append(context, host, entry) : context.Terminal.Out.WriteAsync(entry));
            return ExitCodes.Done;
        });
        return command;
    }

    public static Command Proxy(Runner runner)
    {
        var id = Arguments.Id("Task");
        var user = new Argument<string>("user") { Description = "The name that ssh logs in with.", HelpName = "USER" };
        var keys = new Argument<string>("keys") { Description = "The folder of ssh's keys.", HelpName = "DIR" };
        var command = new Command(ProxyName, "Carry one connection; ssh runs this as its ProxyCommand.")
        {
            id, user, keys,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("ssh-proxy writes what sshd sends");
            var (task, name) = (parsed.GetRequiredValue(id), parsed.GetRequiredValue(user));
            if (!SshServer.UserName.IsMatch(name))
            {
                throw new UsageException($"'{name}' is not a user name.", "Use the entry of `lepton ssh-config`.");
            }

            var server = await SshServer.Of(context, task);
            return await server.Serve(name, new SshKeys(context, parsed.GetRequiredValue(keys)), OpenSsh.HostOf(task));
        });
        return command;
    }

    /// <summary>The redirection of Windows PowerShell would write UTF-16, which ssh cannot read.</summary>
    private static async Task Append(CommandContext context, string host, string entry)
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(home, ".ssh")).FullName, "config");
        var text = File.Exists(file) ? (await File.ReadAllTextAsync(file)).ReplaceLineEndings("\n") : "";
        if (!text.Contains(entry, StringComparison.Ordinal))
        {
            if (text.Contains($"Host {host}\n", StringComparison.Ordinal))
            {
                throw new UsageException($"{file} has another entry for {host}.", "Remove that one first.");
            }

            await File.AppendAllTextAsync(file, entry);
            FileRights.MakePrivate(file);
        }

        context.Print.Note($"{file} has the host {host}");
    }

    private static async Task<(string Host, string[] Settings)> Prepare(
        Runner runner, ParseResult parsed, CommandContext context, string typed)
    {
        var state = UserFolder.State(context.Terminal.Environment)
            ?? throw new UsageException("There is no folder for ssh's keys.", "Set HOME or XDG_STATE_HOME.");
        var keys = Path.GetFullPath(Path.Combine(state, "ssh"));
        await new SshKeys(context, keys).PublicKey();

        // A job's name is looked up at each connection, so an entry also finds the later jobs of a workspace.
        var task = typed.Split('/')[0] == ShortNames.Last ? await context.IdOf(typed) : typed;
        var server = await SshServer.Of(context, task);
        var user = await server.User();
        var settings = runner.Globals.SettingsOf(parsed, context.Terminal.Environment);
        string[] proxy = [.. settings.ForSameFleet([.. MachineCommands.OwnProgram(), ProxyName]), task, user, keys];
        return (OpenSsh.HostOf(task), OpenSsh.Settings(task, user, keys, proxy));
    }
}
