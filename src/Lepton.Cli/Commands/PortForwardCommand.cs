using System.CommandLine;
using System.Globalization;
using Lepton.Cli.Sessions;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton port-forward ID PORT</c>: makes ports of a running task reachable on this machine.</summary>
internal static class PortForwardCommand
{
    public static Command Create(Runner runner)
    {
        var id = Arguments.Id("Task");
        var ports = new Argument<string[]>("port")
        {
            Description = "Port of the task; LOCAL:PORT for another port here, or :PORT for a free one.",
            Arity = ArgumentArity.OneOrMore,
            HelpName = "PORT",
        };
        var command = new Command("port-forward", "Reach ports of a running task at 127.0.0.1, until the task ends.")
        {
            id, ports,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            context.RefuseOutput("port-forward prints only its addresses");
            var pairs = Array.ConvertAll(parsed.GetRequiredValue(ports), Pair);
            var task = await TaskSessions.Find(context, await context.IdOf(parsed.GetRequiredValue(id)));
            await Forward(context, task, pairs);
            return ExitCodes.Done;
        });
        return command;
    }

    private static async Task Forward(CommandContext context, TaskSessions task, (int Local, int Remote)[] pairs)
    {
        // A refusal comes now, and not with the first connection.
        foreach (var pair in pairs) await task.Probe(pair.Remote, context.Cancel);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(context.Cancel);
        var open = new List<(ForwardedPort Port, int Remote)>();
        try
        {
            foreach (var (local, remote) in pairs)
            {
                open.Add((new ForwardedPort(local, $"Write LOCAL:{remote}, or :{remote} for a free port."), remote));
            }

            var serving = open.ConvertAll(one => one.Port.Serve(context, c => task.Connect(one.Remote, c), over.Token));
            foreach (var (port, remote) in open) context.Print.Line($"{port.Address} -> {task.Task.Id} port {remote}");
            await context.Terminal.Out.FlushAsync(context.Cancel);
            var end = task.End(over.Token);
            await await Task.WhenAny([.. serving, end]);
            context.Print.Note($"{task.Task.Id} has stopped; it is {(await end).State} now");
        }
        finally
        {
            await over.CancelAsync();
            foreach (var (port, _) in open) port.Dispose();
        }
    }

    private static (int Local, int Remote) Pair(string text) => text.Split(':') switch
    {
        [var both] when Port(both) is > 0 and var port => (port, port),
        [var local, var remote] when Port(local is "" ? "0" : local) is { } here && Port(remote) is > 0 and var there =>
            (here, there),
        _ => throw new UsageException($"'{text}' is not a port.", "Write 8888, 9000:8888 or :8888."),
    };

    private static int? Port(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : null;
}
