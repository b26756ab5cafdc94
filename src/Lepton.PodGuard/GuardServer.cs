using System.Net.Sockets;
using System.Runtime.InteropServices;
using Lepton.Agent;
using Lepton.Agent.Keeping;
using Lepton.Agent.Pods.Wire;

namespace Lepton.PodGuard;

/// <summary>
/// The first process of a task's pod. It runs nothing until its agent orders the start, so a pod that the kubelet
/// starts late, or twice, does no harm. When it exits, the kernel kills everything in the container.
/// </summary>
internal static class GuardServer
{
    public static int Run(string control, string leaseFolder)
    {
        var command = new GuardedCommand(control, new Lease(leaseFolder, new UptimeClock()));
        using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            command.Evict();
        });

        // As the first process, the runtime would reap all children and lose their exit codes.
        NativeProcesses.HearOfChildren();
        using var door = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        door.Bind(new UnixDomainSocketEndPoint(Path.Combine(control, GuardWords.SocketFile)));
        door.Listen(64);
        Threads.Start(() =>
        {
            for (var isFirst = true; ; isFirst = false)
            {
                var (line, isOwner) = (new GuardLine(door.Accept()), isFirst);
                Threads.Start(() => Serve(line, isOwner, command));
            }
        });
        return command.KeepTime();
    }

    /// <param name="isOwner">Only the first caller may start the command. Without it, the pod has no use.</param>
    private static void Serve(GuardLine line, bool isOwner, GuardedCommand command)
    {
        try
        {
            var order = line.Receive();
            switch (order.Verb)
            {
                case GuardWords.Start when isOwner: command.Start(new StartOrder(order), line.Send); return;
                case GuardWords.Exec: GuardSession.Serve(order, line, command); return;
                case GuardWords.Socket: SendSocket(order, line); return;
                case GuardWords.Pause: command.Pause(); break;
                case GuardWords.Resume: command.Resume(); break;
                case GuardWords.Stop: command.Stop(StartOrder.Time(order, GuardWords.Grace)); break;
                default:
                    line.Send(new Frame(GuardWords.Refused, [(GuardWords.Why, $"'{order.Verb}' is not known")]));
                    return;
            }

            line.Send(new Frame(GuardWords.Done, []));
        }
        catch (Exception gone) when (gone is IOException or InvalidDataException or SocketException)
        {
            // The agent has died or given up, and the command goes on without it.
        }
        finally
        {
            line.Dispose();
            if (isOwner) command.GiveUpUnlessStarted();
        }
    }

    /// <summary>A socket stays in the network where it was made, so the agent can connect to the pod's ports.</summary>
    private static void SendSocket(Frame order, GuardLine line)
    {
        var family = order[GuardWords.Family] == "6" ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        using var socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp);
        line.SendDescriptors((int)socket.Handle);
    }
}
