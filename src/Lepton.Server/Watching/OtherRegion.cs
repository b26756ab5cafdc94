using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Watching;

/// <summary>Another region, by its own watch. One that does not answer is told as it was last heard of.</summary>
/// <param name="connect">Its API, in the name of this region.</param>
/// <param name="region">Where it is.</param>
/// <param name="fleet">Knows what was last heard of it.</param>
/// <param name="time">For pauses.</param>
internal sealed class OtherRegion(Func<CancellationToken, Task<ILepton>> connect, RegionEndpoint region, FleetPicture fleet, TimeProvider time)
{
    /// <summary>A link that lives says so more often.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    public async Task Run(WatchBoard board, CancellationToken cancel)
    {
        var isHeard = false;
        while (!cancel.IsCancellationRequested)
        {
            string why;
            try
            {
                why = await Follow(board, () => Heard(board, ref isHeard), cancel);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error) when (error is LeptonException or JsonException or TimeoutException or IOException or OperationCanceledException or NotSupportedException)
            {
                why = error.Message;
            }

            await TellLost(board, why, cancel);
            Heard(board, ref isHeard);
            await Task.Delay(s_pause, time, cancel).ContinueWith(static _ => { }, TaskScheduler.Default);
        }
    }

    private async Task<string> Follow(WatchBoard board, Action heard, CancellationToken cancel)
    {
        using var silence = new CancellationTokenSource(s_silence, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, silence.Token);
        var peer = await connect(either.Token);
        var filter = new WatchFilter(region.Region.Value) { EndsAtBreak = true };
        await foreach (var message in peer.WatchAsync(filter, either.Token))
        {
            silence.CancelAfter(s_silence);
            if (message.Kind == WatchMessage.Snapshot)
            {
                var whole = JsonSerializer.Deserialize(message.Json.Span, LeptonJson.Default.WatchSnapshot)!;
                board.Take(region.Region.Value, whole with { Regions = [.. whole.Regions.Select(Seen)] });
                heard();
            }
            else if (message.Kind == WatchMessage.Delta)
            {
                var change = JsonSerializer.Deserialize(message.Json.Span, LeptonJson.Default.WatchDelta)!;
                board.Take(change with { Regions = change.Regions is { } told ? [.. told.Select(Seen)] : null });
            }
        }

        return "Its watch has ended.";
    }

    /// <summary>As others see it from here.</summary>
    private RegionDetail Seen(RegionDetail told) => told with { Here = false, Server = region.Http.ToString(), Links = null };

    /// <summary>Its counts may come another way; its nodes stay as they were last told.</summary>
    private async Task TellLost(WatchBoard board, string why, CancellationToken cancel)
    {
        try
        {
            var now = time.GetUtcNow();
            var answer = (await fleet.Ask([region.Region], cancel))[0];
            var detail = Seen(WireMap.Of(answer, default, now));
            if (answer.View is not null)
            {
                detail = detail with { Message = detail.Message ?? $"Its nodes are not being updated: {why}" };
            }

            var last = board.Find(region.Region.Value);
            if (last is not null && last.State == detail.State && last.State == RegionDetail.Unreachable) return;
            board.Take(new WatchDelta { At = now, Regions = [detail], Nodes = last is null ? NodesOf(answer, now) : null });
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // Nobody watches any more.
        }
    }

    /// <summary>As it said them when it was heard, for whoever has seen none of them since.</summary>
    private static ImmutableArray<NodeDetail>? NodesOf(FleetPicture.RegionAnswer answer, DateTimeOffset now) =>
        answer.Remembered is not { } then || answer.View is not null
            ? null
            : [.. then.View.Nodes.Select(n => WireMap.Of(n, null, now) with { LastHeardAt = then.HeardAt })];

    private static void Heard(WatchBoard board, ref bool isHeard)
    {
        if (!isHeard) board.Heard();
        isHeard = true;
    }
}
