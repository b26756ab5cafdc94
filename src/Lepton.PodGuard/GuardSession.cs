using Lepton.Agent;
using Lepton.Agent.Keeping;
using Lepton.Agent.Pods.Wire;

namespace Lepton.PodGuard;

/// <summary>Runs the command of one <c>lepton exec</c> with the user, variables and limits of the task.</summary>
internal static class GuardSession
{
    private const int NotExecutable = 126;

    public static void Serve(Frame order, GuardLine line, GuardedCommand command)
    {
        var given = line.ReceiveDescriptors();
        var hasTerminal = order[GuardWords.Terminal].Length > 0;
        var ended = new TaskCompletionSource<int>();
        PseudoTerminal? terminal = null;
        var start = command.StartSession(Start, ended.SetResult);
        foreach (var descriptor in given) Native.Close(descriptor);
        using (terminal)
        {
            if (start.Pid == 0)
            {
                var code = Frame.Text(start.Code ?? NotExecutable);
                line.Send(new Frame(GuardWords.Refused, [(GuardWords.Why, start.Why), (GuardWords.Code, code)]));
                return;
            }

            Threads.Start(() => EndWithClient(line, () => command.EndSession(start.Pid)));
            line.Send(new Frame(GuardWords.Done, []));
            if (terminal is not null) line.SendDescriptors(terminal.Master);
        }

        line.Send(new Frame(GuardWords.Done, [(GuardWords.Code, Frame.Text(ended.Task.Result))]));

        CommandStart Start(StartOrder task)
        {
            if (hasTerminal && (terminal = PseudoTerminal.Open(sizeOf: given[0])) is null)
            {
                return new CommandStart(0, null, "the pod has no terminal to give");
            }

            var streams = terminal?.Streams ?? new Spawn.Streams(given, null);
            return Command.Start(order.Command, task.Variables(order.Environment), task.Folder, "", streams: streams);
        }
    }

    /// <summary>A client says nothing more, so the read returns when it is gone.</summary>
    private static void EndWithClient(GuardLine line, Action end)
    {
        try
        {
            line.Receive();
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            end();
        }
    }
}
