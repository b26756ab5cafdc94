using System.Collections.Concurrent;
using System.Diagnostics;
using Lepton.Client;
using Lepton.Conservation.Tests.Drawing;
using Lepton.Identity;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>The regions and machines of one batch.</summary>
internal sealed class SmallFleet(BatchPlan plan, string folder) : IAsyncDisposable
{
    public const string East = "east", West = "west";

    private readonly Stopwatch _age = Stopwatch.StartNew();
    private readonly ConcurrentQueue<Machine> _machines = [];
    private readonly ConcurrentQueue<string> _history = [];
    private readonly List<SmallSilo> _silos = [];
    private Cloud? _cloud;

    public BatchPlan Plan => plan;

    public IReadOnlyList<SmallSilo> Silos => _silos;

    /// <summary>Those that exist now.</summary>
    public IReadOnlyList<Machine> Machines => [.. _machines.Where(machine => !machine.IsGone)];

    /// <summary>Users turn to the first region.</summary>
    public HttpLepton Lepton => _silos[0].Lepton;

    public IEnumerable<string> History => _history;

    public async Task Start()
    {
        var rule = plan.Rule switch
        {
            Rule.Age => $", jobs: {BatchPlan.AgeOfRule.Days}d",
            Rule.Size => ", artifactBytes: 1MiB",
            _ => "",
        };
        var retention = $"retention: {{sweepEvery: 5s{rule}}}";
        _cloud = plan.HasPool ? new Cloud(this) : null;
        await AddRegion(East, $"{retention}\n{_cloud?.Settings}", null);
        if (plan.HasWest)
        {
            var invited = await Patiently.Ask(() => Lepton.InviteAsync(new("region", null, West)));
            await AddRegion(West, retention, Invitation.Parse(invited.Invitation));
        }

        await AddNode(East);
        await AddNode(plan.HasWest ? West : East);
        await AllReady();
    }

    public Task<Shell> Run(params string[] arguments) => Shell.Lepton(_silos[0].Address, arguments);

    /// <summary>Also finds one that is gone.</summary>
    public Machine? Find(string id) => _machines.FirstOrDefault(machine => machine.Id == id);

    public SmallSilo SiloOf(string region) => _silos.Single(silo => silo.Region == region);

    /// <summary>Leaves a silo's disk as full as this fleet usually is.</summary>
    /// <remarks>Working files need half of it to be free, and a quarter if they go with their attempt's end.</remarks>
    public void Reset(SmallDisk disk)
    {
        disk.Free();
        if (plan.IsCrowded) disk.Fill(plan.HasPool ? 35 : 24);
    }

    public async Task AddNode(string region)
    {
        var name = $"n{_machines.Count + 1}";
        var invited = await Patiently.Ask(() => SiloOf(region).Lepton.InviteAsync(new("node", region, name)));
        await Add($"{region}/{name}", invited.Invitation, ["--name", name, "--label", $"site={region}"], false);
    }

    public async Task Add(string id, string invitation, string[] arguments, bool isRented)
    {
        Note($"{id} starts");
        _machines.Enqueue(await Machine.Start(id, folder, invitation, arguments, isRented));
    }

    public Task AllReady() => Patiently.Until("all nodes to be ready", async () =>
    {
        // A pool drains a machine that it keeps only for its files.
        var ready = (await Lepton.ListNodesAsync(new())).Items.Where(node => node.State is "Ready" or "Draining");
        return !Machines.Where(machine => !machine.IsRented || plan.IsCrowded)
            .ExceptBy(ready.Select(node => node.Id), machine => machine.Id).Any();
    });

    public void Note(string what) =>
        _history.Enqueue($"{DateTime.UtcNow:HH:mm:ss.f} ({_age.Elapsed.TotalSeconds:0} s) {what}");

    /// <summary>What the agents have logged about something.</summary>
    public IEnumerable<string> LogsOf(string word) =>
        from machine in _machines
        from line in File.ReadLines(machine.Log)
        where line.Contains(word, StringComparison.Ordinal)
        select $"{machine.Id}: {line}";

    public async ValueTask DisposeAsync()
    {
        if (_cloud is not null) await _cloud.DisposeAsync();
        foreach (var machine in _machines) await machine.DisposeAsync();
        await Task.WhenAll(_silos.Select(silo => silo.DisposeAsync().AsTask()));
    }

    private async Task AddRegion(string region, string settings, Invitation? invitation)
    {
        var disk = await SmallDisk.Mount(Path.Combine(folder, region), Limits.SiloDiskBytes);
        _silos.Add(new SmallSilo(region, disk, settings, invitation));
        await _silos[^1].Start();
        Reset(disk);
    }
}
