using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Lepton.Agent.Gangs;

namespace Lepton.Agent.Tests.Gangs;

public sealed class GangPortsTests : IDisposable
{
    /// <summary>A loopback address of this process alone: agents of other tests take any free block.</summary>
    private static readonly IPAddress s_machine = IPAddress.Parse($"127.{Environment.ProcessId + 256}");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-agent-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Agents_of_one_machine_have_ports_of_their_own_and_keep_them_over_a_restart()
    {
        var (a, b) = (_folder.CreateSubdirectory("a").FullName, _folder.CreateSubdirectory("b").FullName);
        var first = GangPorts.Reserve(a, s_machine);
        var second = GangPorts.Reserve(b, s_machine);
        Assert.True(first.First + first.Count <= second.First || second.First + second.Count <= first.First);
        first.Dispose();
        second.Dispose();
        using var again = GangPorts.Reserve(b, s_machine);
        Assert.Equal(second.First, again.First);
    }

    [Fact]
    public void Ports_are_free_at_once_also_while_processes_are_started()
    {
        var starts = new Thread(() =>
        {
            for (var started = 0; started < 200; started++)
            {
                using var process = Process.Start("true");
                process.WaitForExit();
            }
        });
        var blocks = new HashSet<int>();
        starts.Start();
        do
        {
            using var ports = GangPorts.Reserve(_folder.FullName, s_machine);
            blocks.Add(ports.First);
        }
        while (starts.IsAlive);
        Assert.Single(blocks);
    }

    /// <summary>Several may bind one port, and only one of them can then listen there.</summary>
    [Fact]
    public void Agents_that_start_at_the_same_moment_have_ports_of_their_own()
    {
        const int Agents = 4;
        const int Rounds = 500;
        var folders = Enumerable.Range(0, Agents).Select(agent => _folder.CreateSubdirectory($"{agent}").FullName).ToList();
        var reserved = new GangPorts?[Agents];
        var errors = new ConcurrentQueue<Exception>();
        var arrived = 0;
        var threads = Enumerable.Range(0, Agents).Select(agent => new Thread(() => StartOften(agent))).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        Assert.Empty(errors);

        // Whoever slept at a barrier would come too late to meet the others at a port.
        void Meet()
        {
            var all = Interlocked.Increment(ref arrived) + Agents - 1;
            all -= all % Agents;
            for (var wait = new SpinWait(); Volatile.Read(ref arrived) < all;) wait.SpinOnce(sleep1Threshold: -1);
        }

        void StartOften(int agent)
        {
            for (var round = 0; round < Rounds; round++)
            {
                File.Delete(Path.Combine(folders[agent], "gang-ports"));        // as if it was never here
                Meet();
                var error = Record.Exception(() => reserved[agent] = GangPorts.Reserve(folders[agent], s_machine));
                if (error is not null) errors.Enqueue(error);
                Meet();
                var mine = reserved[agent];
                if (mine is { Count: > 0 } && reserved.Count(ports => ports?.First == mine.First) > 1)
                {
                    errors.Enqueue(new InvalidOperationException($"Two have the ports from {mine.First} on."));
                }

                Meet();
                reserved[agent]?.Dispose();
                reserved[agent] = null;
            }
        }
    }

    [Fact]
    public void A_port_is_taken_while_somebody_listens_there()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        Assert.False(GangPorts.IsFree(port));

        // This also ends the copy that a process has while another test starts it.
        listener.Server.Shutdown(SocketShutdown.Both);
        Assert.True(GangPorts.IsFree(port));
    }
}
