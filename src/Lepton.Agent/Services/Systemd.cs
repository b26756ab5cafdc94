using System.Net.Sockets;
using System.Text;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Services;

/// <summary>Talks to the service manager of the machine.</summary>
internal static class Systemd
{
    public static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(30);

    public static bool Runs { get; } = Directory.Exists("/run/systemd/system");

    /// <summary>Whether the machine is shutting down or rebooting.</summary>
    public static async Task<bool> IsStopping() => Runs && await Ask("is-system-running") == "stopping";

    /// <summary>Returns a property of a unit, or an empty text if systemd does not answer.</summary>
    public static Task<string> Show(string unit, string property, bool isOfUser = false) =>
        Ask(isOfUser ? "--user" : "--system", "show", "--value", $"--property={property}", "--", unit);

    /// <summary>Sets the line that <c>systemctl status</c> shows, if the agent's unit listens for it.</summary>
    public static void SetStatus(string text)
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is not (['/' or '@', ..] and var path)) return;
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Blocking = false;
            var address = new UnixDomainSocketEndPoint(path[0] == '@' ? '\0' + path[1..] : path);
            socket.SendTo(Encoding.UTF8.GetBytes($"STATUS={text}"), address);
        }
        catch (SocketException)
        {
            // The agent works without a status.
        }
    }

    private static async Task<string> Ask(params string[] arguments) =>
        (await EngineCall.Run("systemctl", arguments, CallLimit, CancellationToken.None)).Output.Trim();
}
