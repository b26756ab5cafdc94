using Lepton.Model;
using Microsoft.Extensions.Hosting;

namespace Lepton.Door;

/// <summary>
/// Adds up calls in memory, and sends them to the region's ledger. A charge is repeated under its number until it is
/// acknowledged, so it counts once.
/// </summary>
internal sealed class CallCharges(IDoorRegion region, TimeProvider time) : BackgroundService, IHostedLifecycleService
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_longestAtStop = TimeSpan.FromSeconds(4);

    private readonly string _sender = $"proxy/{Guid.NewGuid():N}";
    private readonly Lock _gate = new();
    private readonly Dictionary<UsageKey, CallAmounts?> _unsent = [];
    private Charge? _sent;
    private long _number;

    public void Add(ServiceId service, string? model, string? caller, CallAmounts amounts)
    {
        var key = new UsageKey(service.Team.Value, "", UsageKinds.Calls, model ?? "(unknown)", default)
        {
            Service = service.Name,
            Caller = caller,
        };
        lock (_gate) _unsent[key] = CallAmounts.Sum(_unsent.GetValueOrDefault(key), amounts);
    }

    /// <summary>Repeats the unacknowledged charge, or else sends the next one.</summary>
    public async Task Send(CancellationToken cancel)
    {
        if (Next() is not { } charge || !await IsAcknowledged(charge, cancel)) return;
        lock (_gate)
        {
            if (_number == charge.Number) _sent = null;
        }
    }

    /// <summary>Sends the rest while the silo's grains still answer.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(s_longestAtStop, time);
        await Send(limit.Token);
        await Send(limit.Token);
        if (_number > 0) await IsAcknowledged(new SenderGone(_sender), limit.Token);
    }

    Task IHostedLifecycleService.StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var pace = new PeriodicTimer(s_every, time);
        await using var stop = stoppingToken.Register(pace.Dispose);
        while (await pace.WaitForNextTickAsync(CancellationToken.None)) await Send(stoppingToken);
    }

    private Charge? Next()
    {
        lock (_gate)
        {
            if (_sent is not null || _unsent.Count == 0) return _sent;
            var minute = UsageSpan.MinuteOf(time.GetUtcNow());
            var spans = _unsent.Select(sum => new UsageSpan(sum.Key, minute, 1, new() { Calls = sum.Value }));
            _sent = new Charge(_sender, ++_number, [.. spans]);
            _unsent.Clear();
            return _sent;
        }
    }

    private async Task<bool> IsAcknowledged(Message message, CancellationToken cancel)
    {
        try
        {
            return await region.AskLedger(message, cancel).WaitAsync(cancel) is Ack;
        }
        catch (Exception)
        {
            return false;       // The silo is stopping, or its store is away.
        }
    }
}
