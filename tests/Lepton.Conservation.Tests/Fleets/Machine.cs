using System.Diagnostics;
using Lepton.Conservation.Tests.Drawing;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>A node: the real agent and its tasks, with a disk and a PID namespace of their own.</summary>
internal sealed class Machine(string id, SmallDisk disk, string[] arguments) : IAsyncDisposable
{
    public const int Cpus = 8;

    private Process? _first;
    private int _isGone;

    /// <summary>Region and name.</summary>
    public string Id => id;

    public string Region => id.Split('/')[0];

    public SmallDisk Disk => disk;

    public string StateFolder => Path.Combine(disk.Folder, "state");

    public string Log => disk.Folder + ".log";

    public bool IsRented { get; init; }

    /// <summary>Its disk exists no more.</summary>
    public bool IsGone => _isGone != 0;

    /// <summary>It is gone by an accident, and not because Lepton let it go.</summary>
    public bool IsLost { get; private set; }

    public static async Task<Machine> Start(string id, string folder, string invitation, string[] more, bool isRented)
    {
        var disk = await SmallDisk.Mount(Path.Combine(folder, id.Replace('/', '.')), Limits.NodeDiskBytes);
        string[] arguments =
        [
            "--join", invitation, "--cpus", $"{Cpus}", "--memory", "4GiB",
            "--devices", "none", "--address", "127.0.0.1", .. more,
        ];
        var machine = new Machine(id, disk, arguments) { IsRented = isRented };
        machine.PowerOn();
        return machine;
    }

    public void PowerOn()
    {
        var agent = Environment.GetEnvironmentVariable("LEPTON_TEST_PROGRAMS") is { } precompiled
            ? Path.Combine(precompiled, "local/agent")
            : AppContext.BaseDirectory;
        string[] command =
        [
            "--pid", "--fork", "--mount-proc", "bash", Path.Combine(AppContext.BaseDirectory, "machine.sh"), Log,
            "env", $"DOTNET_STARTUP_HOOKS={typeof(Fakes.SmallAgent).Assembly.Location}",
            "dotnet", Path.Combine(agent, "Lepton.Agent.dll"), "--state", StateFolder, .. arguments,
        ];
        _first = Process.Start(new ProcessStartInfo("unshare", command) { RedirectStandardInput = true });
        Order("start");
    }

    /// <summary>Every process dies at once.</summary>
    public async Task PowerOff()
    {
        using var first = Interlocked.Exchange(ref _first, null);
        if (first is null) return;
        first.StandardInput.Close();
        await first.WaitForExitAsync();
    }

    /// <param name="order">One of those in <c>machine.sh</c>.</param>
    public void Order(string order)
    {
        try
        {
            _first?.StandardInput.WriteLine(order);
        }
        catch (Exception gone) when (gone is IOException or InvalidOperationException)
        {
            // Its pool has just returned it.
        }
    }

    public ValueTask Lose()
    {
        IsLost |= !IsGone;
        return DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isGone, 1) != 0) return;
        await PowerOff();
        await disk.DisposeAsync();
    }
}
