using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Logs;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Lifecycle;

/// <summary>Ships the log and the metric series of one attempt to its region.</summary>
/// <param name="series">Null: the last values of metrics are enough.</param>
internal sealed class AttemptLog(
    AttemptId attempt,
    AttemptFolder folder,
    LogShipper output,
    LogShipper? series,
    LogLimits limits,
    LastWords lastWords,
    ILogger log)
{
    /// <summary>Before a region that did not take a piece of log is tried again.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private Task _shipping = Task.CompletedTask;
    private Task _shippingSeries = Task.CompletedTask;
    private bool _hasArrived;

    public TimeSpan LookEvery => limits.LookEvery;

    /// <summary>Completes when the shipments that <see cref="BeginShipping"/> has begun are over.</summary>
    public Task Shipped => Task.WhenAll(_shipping, _shippingSeries);

    /// <summary>Each file has one shipment at a time, so none hurries a region that is away.</summary>
    public void BeginShipping(CancellationToken cancel)
    {
        if (_shipping.IsCompleted) _shipping = Ship(output, cancel);
        if (_shippingSeries.IsCompleted && series is not null) _shippingSeries = Ship(series, cancel);
    }

    public Task ShipOutput(CancellationToken cancel) => Ship(output, cancel);

    /// <summary>Sends the rest for a while. Returns the length of the whole log, even if more is to come.</summary>
    public async Task<long?> Complete(CancellationToken leaving)
    {
        var arrived = await lastWords.Arrive(output, leaving);
        _hasArrived = arrived > 0;
        return arrived ?? output.Length;
    }

    /// <summary>A log that is still there when the attempt is forgotten has to be brought.</summary>
    public void RemoveIfArrived()
    {
        if (_hasArrived) output.Remove();
    }

    /// <summary>Continues where an earlier agent has stopped.</summary>
    public async Task Resume()
    {
        try
        {
            using var limit = new CancellationTokenSource(limits.LastWords);
            await output.Resume(limit.Token);
            if (series is not null && File.Exists(folder.Series)) await series.Resume(limit.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException or InvalidDataException
            || Patience.IsPassing(failure))
        {
            AttemptEvents.LogFromStart(log, attempt, failure);
        }
    }

    private async Task Ship(LogShipper shipper, CancellationToken cancel)
    {
        try
        {
            await shipper.Ship(cancel);
        }
        catch (Exception failure) when (failure is OperationCanceledException or InvalidDataException
            or InvalidOperationException or UnauthorizedAccessException || Patience.IsPassing(failure))
        {
            AttemptEvents.LogWaits(log, attempt, failure);
            await Task.Delay(s_pause, cancel).ContinueWith(static _ => { }, TaskScheduler.Default);
        }
    }
}
