using Lepton.Client;

namespace Lepton.EndToEnd.Tests;

/// <summary>
/// One region for the tests of a class or collection, which run in turn. So each has its nodes to itself, and must
/// leave them empty. It starts when the first test asks for it.
/// </summary>
public abstract class SharedRegion : IAsyncDisposable
{
    public const string Name = "us-east";

    private readonly SiloFleet _fleet = new(Name);
    private readonly Lazy<Task> _ready;

    private SharedRegion(int nodes) => _ready = new Lazy<Task>(() =>
    {
        _fleet.StartSilo(Name);
        for (var node = 1; node <= nodes; node++) _fleet.StartAgent(Name, $"n0{node}", []);
        return _fleet.Eventually("the region to be ready", Name, async client =>
            (await client.ListNodesAsync(new NodeFilter())).Items.Count(node => node.State == "Ready") == nodes);
    });

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return _fleet.DisposeAsync();
    }

    internal async Task<SiloFleet> Ready()
    {
        await _ready.Value;
        return _fleet;
    }

    public sealed class NoNode() : SharedRegion(0);

    public sealed class OneNode() : SharedRegion(1);

    [CollectionDefinition(nameof(ThreeNodes))]
    public sealed class ThreeNodes() : SharedRegion(3), ICollectionFixture<ThreeNodes>;
}
