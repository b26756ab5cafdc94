using Lepton.EndToEnd.Tests;

[assembly: AssemblyFixture(typeof(SharedFleet))]

namespace Lepton.EndToEnd.Tests;

/// <summary>
/// Three regions by <c>lepton up</c>, for all tests that stop nothing and look only at their own jobs. It starts when
/// the first of them asks for it.
/// </summary>
public sealed class SharedFleet : IAsyncDisposable
{
    private readonly Fleet _fleet = new();
    private readonly Lazy<Task> _ready;

    public SharedFleet() => _ready = new Lazy<Task>(() =>
    {
        _fleet.StartUp("--regions", "3", "--cpus", "8");
        return _fleet.Ready();
    });

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    internal async Task<Fleet> Ready()
    {
        await _ready.Value;
        return _fleet;
    }
}
