using System.Net;
using System.Net.Sockets;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Links;
using Lepton.Linux;

namespace Lepton.Cli.Sessions;

/// <summary>A port on this machine's loopback whose connections lead to a port of a task.</summary>
internal sealed class ForwardedPort : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    /// <param name="port">With 0 the system chooses a free port.</param>
    /// <exception cref="UsageException">The port cannot be listened on.</exception>
    public ForwardedPort(int port, string remedy)
    {
        try
        {
            _listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
            _listener.Listen();
        }
        catch (SocketException taken)
        {
            _listener.Dispose();
            throw new UsageException($"Port {port} cannot be used here: {taken.Message.TrimEnd('.')}.", remedy);
        }
    }

    public EndPoint Address => _listener.LocalEndPoint!;

    /// <summary>Serves until it is cancelled. A refused connection is reset, and the reason is printed.</summary>
    public async Task Serve(
        CommandContext context, Func<CancellationToken, Task<SessionSocket>> connect, CancellationToken cancel)
    {
        var said = "";
        while (true) BackgroundTask.Observe(Carry(await _listener.AcceptAsync(cancel)));

        async Task Carry(Socket accepted)
        {
            using var tcp = accepted;
            try
            {
                tcp.NoDelay = true;
                RequireOwnUser(tcp);
                using var session = await connect(cancel);
                said = "";
                await PortSplice.Run(tcp, session, cancel);
            }
            catch (Exception refused) when (refused is LeptonException or OperationCanceledException or SocketException)
            {
                // A browser opens many connections at once, and one line is enough for all.
                if (refused is LeptonException && Interlocked.Exchange(ref said, refused.Message) != refused.Message)
                {
                    context.Print.Warn(refused.Message);
                }

                tcp.Close(timeout: 0);
            }
        }
    }

    public void Dispose() => _listener.Dispose();

    /// <summary>The port lends the caller's key. Where the kernel names nobody, as in WSL, it cannot judge.</summary>
    private static void RequireOwnUser(Socket tcp)
    {
        if (!OperatingSystem.IsLinux()) return;
        var user = ConnectionOwner.Of((IPEndPoint)tcp.LocalEndPoint!, (IPEndPoint)tcp.RemoteEndPoint!);
        if (user is null || ConnectionOwner.IsOwnOrRoot(user)) return;
        throw LeptonException.Of(
            ProblemCodes.NotAllowed, $"Refused a connection of Unix user {user}: the port is only for you and root.");
    }
}
