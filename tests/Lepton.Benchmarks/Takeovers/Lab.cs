using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Lepton.Cli.Drills;
using Lepton.Tests.Shared;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Benchmarks.Takeovers;

/// <summary>A machine of <c>infra/lab/lab.sh</c> for each region of a drill. Regions talk over HTTPS there.</summary>
internal sealed partial class Lab : IAsyncDisposable
{
    private const int NetworkNamespace = 0x40000000;

    private readonly string _name = $"b{Environment.ProcessId}";

    private Lab()
    {
    }

    public IReadOnlyList<DrillSite> Sites => field ??=
    [
        .. DrillSite.Names.Select((region, i) => new DrillSite(region, 8080)
        {
            Https = new Uri($"https://10.77.{i + 1}.1:8443/"),
            Enter = ["ip", "netns", "exec", $"{_name}-{region}"],
            Connect = server => Connect(region, server),
        }),
    ];

    /// <exception cref="UsageException">No lab can be made here.</exception>
    public static Task Require(bool delays) => new Lab().Do(delays ? ["check", "delay"] : ["check"]);

    public static async Task<Lab> Open()
    {
        var lab = new Lab();
        try
        {
            foreach (var site in lab.Sites) await lab.Do("add", site.Region, site.Https!.Host);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    public async Task Do(params string[] words)
    {
        var start = new ProcessStartInfo("bash", [RepositoryRoot.PathOf("infra", "lab", "lab.sh"), .. words]);
        start.Environment["LEPTON_LAB"] = _name;
        using var process = Process.Start(start)!;
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new UsageException($"lab.sh {string.Join(' ', words)} has failed.");
    }

    /// <summary>The shortest of some TCP handshakes between two regions, in milliseconds.</summary>
    public async Task<double> RoundTrip(DrillSite from, DrillSite to, CancellationToken cancel)
    {
        var least = double.MaxValue;
        for (var i = 0; i < 5; i++)
        {
            using var socket = await SocketAt(from.Region);
            var began = Stopwatch.GetTimestamp();
            await socket.ConnectAsync(IPAddress.Parse(to.Https!.Host), to.Https.Port, cancel);
            least = Math.Min(least, Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        return least;
    }

    public async ValueTask DisposeAsync() => await Do("down");

    /// <summary>A client on the region's own machine, which neither a cut nor a delay touches.</summary>
    private HttpClient Connect(string region, Uri server) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = async (_, cancel) =>
        {
            var socket = await SocketAt(region);
            try
            {
                await socket.ConnectAsync(IPAddress.Loopback, server.Port, cancel);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        },
    })
    { BaseAddress = server };

    /// <summary>A socket stays in the namespace that it was made in. The thread that enters it then ends.</summary>
    private Task<Socket> SocketAt(string region) => Task.Factory.StartNew(
        () =>
        {
            using var space = File.OpenHandle($"/run/netns/{_name}-{region}");
            return EnterNamespace(space, NetworkNamespace) == 0
                ? new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }
                : throw new Win32Exception(Marshal.GetLastPInvokeError());
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int EnterNamespace(SafeFileHandle space, int kind);
}
