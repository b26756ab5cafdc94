using System.Collections.Immutable;
using System.Threading.Channels;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;
using Orleans.Streams;

namespace Lepton.Server.Watching;

/// <summary>The server's own region: one grain looks at it, and tells on a stream.</summary>
internal sealed class OwnRegion(IGrainFactory grains, IStreamProvider streams, RegionEndpoint region, TimeProvider time)
{
    /// <summary>Pulses that wait to be read; the oldest go, and what they said is asked again.</summary>
    private const int Waiting = 30;

    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private IWatchGrain Watch => grains.GetGrain<IWatchGrain>(region.Region.Value);

    public async Task Run(WatchBoard board, CancellationToken cancel)
    {
        var isHeard = false;
        var pulses = Channel.CreateBounded<RegionPulse>(new BoundedChannelOptions(Waiting) { FullMode = BoundedChannelFullMode.DropOldest });
        var stream = streams.GetStream<RegionPulse>(StreamId.Create(IWatchGrain.Provider, region.Region.Value));
        while (!cancel.IsCancellationRequested)
        {
            var subscribing = stream.SubscribeAsync((pulse, _) => pulses.Writer.WriteAsync(pulse, cancel).AsTask());
            try
            {
                while (true) await Follow(board, pulses.Reader, subscribing, () => Heard(board, ref isHeard), cancel);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error) when (error is TimeoutException or OrleansException)
            {
                if (board.Find(region.Region.Value) is { } last) board.Take(Lost(last, error.Message));
                Heard(board, ref isHeard);
                await Task.Delay(s_pause, time, cancel).ContinueWith(static _ => { }, TaskScheduler.Default);
            }
            finally
            {
                await Leave(subscribing);
            }
        }
    }

    /// <summary>Until something was missed: at the latest what was told before the subscription stood.</summary>
    private async Task Follow(WatchBoard board, ChannelReader<RegionPulse> pulses, Task subscribing, Action heard, CancellationToken cancel)
    {
        var map = new PulseMap(region.Region, region.Region, region.Http);
        var last = await Watch.Begin();
        board.Take(region.Region.Value, Whole(map.Take(last)));
        heard();
        await subscribing;
        var keepAt = time.GetUtcNow() + (IWatchGrain.Interest / 3);
        while (true)
        {
            using var limit = new CancellationTokenSource(s_silence, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
            RegionPulse pulse;
            try
            {
                pulse = await pulses.ReadAsync(either.Token);
            }
            catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
            {
                throw new TimeoutException($"Nothing was heard of {region.Region} for {s_silence.TotalSeconds:0} s.");
            }

            if (pulse.Run == last.Run && pulse.Number <= last.Number) continue;
            if (pulse.Run != last.Run || pulse.Number != last.Number + 1) return;
            last = pulse;
            if (pulse.Summary is null && board.Find(region.Region.Value) is { } known)
            {
                map.TellRegionAgain();
                var failing = WireMap.With(known, pulse.Failure);
                board.Take(Lost(failing, pulse.Trouble ?? "It does not answer.", pulse.CannotStore));
            }
            else
            {
                board.Take(map.Take(pulse));
            }

            if (time.GetUtcNow() < keepAt) continue;
            await Watch.Keep();
            keepAt = time.GetUtcNow() + (IWatchGrain.Interest / 3);
        }
    }

    private static void Heard(WatchBoard board, ref bool isHeard)
    {
        if (!isHeard) board.Heard();
        isHeard = true;
    }

    private WatchDelta Lost(RegionDetail last, string why, bool cannotStore = false) => new()
    {
        At = time.GetUtcNow(),
        Regions =
            [last with { State = cannotStore ? RegionDetail.StoreFailing : RegionDetail.Unreachable, Message = why }],
    };

    private static WatchSnapshot Whole(WatchDelta all) => new()
    {
        At = all.At,
        Regions = all.Regions ?? [],
        Nodes = all.Nodes ?? [],
        Queues = all.Queues ?? [],
        Loads = all.Loads ?? ImmutableSortedDictionary<string, string>.Empty,
    };

    private static async Task Leave(Task<StreamSubscriptionHandle<RegionPulse>> subscribing)
    {
        try
        {
            await (await subscribing).UnsubscribeAsync();
        }
        catch (Exception gone) when (gone is TimeoutException or OrleansException or InvalidOperationException)
        {
            // The silo goes down, and the subscription with it.
        }
    }
}
