using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>A bucket and what is known of its conduct. A check that has not passed is repeated.</summary>
internal sealed class CheckedStore(StoreName name, IWritableStore store, TimeProvider time)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60), s_afterFailure = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private Task<StoreConduct>? _check;
    private DateTimeOffset _checkedAt;

    public StoreName Name => name;

    public IWritableStore Store => store;

    public ObjectUri Root { get; } = ObjectUri.Parse(name.Prefix)!.Value;

    /// <summary>Null before the first check has ended.</summary>
    public StoreReport? Report { get; private set; }

    public Task<StoreConduct> Check()
    {
        lock (_gate)
        {
            var isDue = _check is null or { IsFaulted: true } or { IsCompleted: true, Result.Silence: not null }
                || (_check is { IsCompleted: true, Result.IsUsable: false }
                    && time.GetUtcNow() - _checkedAt > s_afterFailure);
            return _check = isDue ? Task.Run(Run) : _check!;
        }
    }

    /// <exception cref="StoreUnavailableException">The store has not answered its check yet.</exception>
    public async Task<StoreConduct> Conduct(CancellationToken cancel) =>
        await Check().WaitAsync(cancel) is var conduct && conduct.Silence is null
            ? conduct
            : throw new StoreUnavailableException(conduct.Silence, unknown: false);

    private async Task<StoreConduct> Run()
    {
        using var limit = new CancellationTokenSource(s_limit, time);
        StoreConduct conduct;
        try
        {
            conduct = await new ConductCheck(name, store, limit.Token).Run();
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            conduct = new() { Silence = $"The store {name.Prefix} does not answer within {s_limit.TotalSeconds} s." };
        }

        (Report, _checkedAt) = (conduct.ToReport(name.Prefix), time.GetUtcNow());
        return conduct;
    }
}
