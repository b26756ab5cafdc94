using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;
using Orleans.Streams;

namespace Lepton.Server.Watching;

/// <summary>The one subscription of a process to the Orleans stream of its region's job events.</summary>
/// <remarks>A subscription dies with a silo, and nobody is told. Its readers notice that, and renew it.</remarks>
/// <param name="streams">Null: nothing is delivered, and readers poll.</param>
internal sealed class JournalFeed(IStreamProvider? streams)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource<JournalRow> _next = NewWait();
    private Task<StreamSubscriptionHandle<JournalRow>?>? _subscription;
    private long _missed;
    private long _delivered;

    /// <summary>The number of the newest entry that the stream has delivered.</summary>
    public long Delivered => Volatile.Read(ref _delivered);

    /// <summary>The next page that the stream delivers.</summary>
    public Task<JournalRow> Next()
    {
        lock (_gate)
        {
            _subscription ??= Subscribe(null);
            return _next.Task;
        }
    }

    /// <summary>A reader has found entries in the journal. The stream may just be late, but not twice.</summary>
    public void Missed(long number)
    {
        lock (_gate)
        {
            if (number <= _missed) return;
            if (_missed > _delivered && _subscription is { IsCompleted: true } old) _subscription = Subscribe(old);
            _missed = number;
        }
    }

    private static TaskCompletionSource<JournalRow> NewWait() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static bool IsAway(Exception failure) =>
        failure is TimeoutException or OrleansException or InvalidOperationException or OperationCanceledException;

    private static async Task Leave(Task<StreamSubscriptionHandle<JournalRow>?>? subscription)
    {
        try
        {
            if (subscription is not null && await subscription is { } handle) await handle.UnsubscribeAsync();
        }
        catch (Exception gone) when (IsAway(gone))
        {
            // The subscription has gone with its silo.
        }
    }

    private Task<StreamSubscriptionHandle<JournalRow>?> Subscribe(Task<StreamSubscriptionHandle<JournalRow>?>? old) =>
        Task.Run(async () =>
        {
            await Leave(old);
            try
            {
                var stream = streams?.GetStream<JournalRow>(IWatchGrain.Provider, IJournalGrain.Stream);
                return stream is null ? null : await stream.SubscribeAsync(Deliver);
            }
            catch (Exception away) when (IsAway(away))
            {
                return null;
            }
        });

    private Task Deliver(JournalRow page, StreamSequenceToken? token)
    {
        lock (_gate)
        {
            _delivered = page.Last;
            _next.SetResult(page);
            _next = NewWait();
        }

        return Task.CompletedTask;
    }
}
