using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Lepton.Tests.Shared;

/// <summary>
/// A server that tests start for themselves, on loopback. It ends with this process, however that ends: a shell holds
/// the other end of a pipe, and ends the server when the pipe closes.
/// </summary>
internal sealed class ServerProcess : IAsyncDisposable
{
    private const string Guard = "exec 3<&0; \"$@\" </dev/null 3<&- >\"$LEPTON_LOG\" 2>&1 & child=$!; "
        + "(cat <&3 >/dev/null; kill -QUIT $child 2>/dev/null; kill $child 2>/dev/null) & wait $child";

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(4);

    private readonly Process _shell;
    private readonly string _log;

    private ServerProcess(Process shell, string log) => (_shell, _log) = (shell, log);

    /// <summary>Of the shell that holds it.</summary>
    public int Pid => _shell.Id;

    /// <summary>The program where it is on the PATH or in one of the folders; null: not installed.</summary>
    public static string? Find(string name, params IEnumerable<string> folders) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Concat(folders)
        .Where(f => f.Length > 0)
        .Select(f => Path.Combine(f, name))
        .FirstOrDefault(File.Exists);

    /// <summary>Starts it, and waits until it listens.</summary>
    /// <exception cref="InvalidOperationException">It does not: what it has said is in the message.</exception>
    public static Task<ServerProcess> Start(string folder, int port, params string[] command) =>
        Start(folder, () => Listens(port), command);

    /// <summary>Starts it, and waits until it is ready.</summary>
    /// <exception cref="InvalidOperationException">It does not: what it has said is in the message.</exception>
    public static async Task<ServerProcess> Start(string folder, Func<Task<bool>> isReady, params string[] command)
    {
        var log = Path.Combine(folder, "server.log");
        var start = new ProcessStartInfo("/bin/sh", ["-c", Guard, "sh", .. command]) { RedirectStandardInput = true };
        start.Environment["LEPTON_LOG"] = log;
        var server = new ServerProcess(Process.Start(start)!, log);
        for (var began = Stopwatch.GetTimestamp(); !await isReady(); await Task.Delay(20))
        {
            if (!server._shell.HasExited && Stopwatch.GetElapsedTime(began) < s_patience) continue;
            var said = File.Exists(log) ? await File.ReadAllTextAsync(log) : "";
            await server.DisposeAsync();
            throw new InvalidOperationException($"{command[0]} does not start: {said}");
        }

        return server;
    }

    public async ValueTask DisposeAsync()
    {
        _shell.StandardInput.Close();
        await _shell.WaitForExitAsync();
        _shell.Dispose();
    }

    private static async Task<bool> Listens(int port)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
