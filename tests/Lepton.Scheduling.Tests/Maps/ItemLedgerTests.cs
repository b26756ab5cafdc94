using Lepton.Model;
using Lepton.Scheduling.Maps;

namespace Lepton.Scheduling.Tests.Maps;

public sealed class ItemLedgerTests
{
    private static readonly ItemExchange Want = new(1) { Leases = 2, LeastItems = 1, MostItems = 10 };

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_item_is_accepted_once_through_repeats_late_messages_and_deaths(int seed)
    {
        var (random, map) = (new Random(seed), Of(2_000));
        var (accepted, sent) = (new List<int>(), new List<(AttemptId, ItemExchange)>());
        var workers = Enumerable.Range(0, 4)
            .Select(i => (Id: Some.Attempt(1, i), Number: 0L, Held: Array.Empty<ItemRange>())).ToArray();
        for (var step = 0; !map.IsOver; step++)
        {
            Assert.InRange(step, 0, 100_000);
            ref var worker = ref workers[random.Next(workers.Length)];
            if (random.Next(20) == 0)
            {
                if (random.Next(2) == 0) map = ItemLedger.Release(map, worker.Id.Task.Index, worker.Id.Number);
                worker = (worker.Id with { Number = worker.Id.Number + 1 }, 0, []);
            }

            var parts = worker.Held.Take(random.Next(3)).Select(l => Done(l.First, random.Next(l.Count) + 1));
            sent.Add((worker.Id, Want with { Number = ++worker.Number, Finished = [.. parts] }));
            worker.Held = [.. Take(sent[^1])!.Held];
            Take(sent[random.Next(sent.Count)]);
        }

        Assert.Equal(Enumerable.Range(0, 2_000), accepted.Order());
        Assert.Null(map.Failure);

        ItemLeases? Take((AttemptId Attempt, ItemExchange Ask) message)
        {
            if (ItemLedger.Exchange(map, message.Attempt, message.Ask) is not { } done) return null;
            map = done.Map;
            accepted.AddRange(done.Accepted.SelectMany(range => Enumerable.Range(range.First, range.Count)));
            return done.Reply;
        }
    }

    [Fact]
    public void An_attempt_that_is_over_gets_no_items_and_its_results_do_not_count()
    {
        var leased = ItemLedger.Exchange(Of(100), Some.Attempt(), Want)!.Map;
        var map = ItemLedger.Release(leased, 0, 1);

        Assert.Null(ItemLedger.Exchange(map, Some.Attempt(), Want with { Number = 2, Finished = [Done(0, 10)] }));
        Assert.Equal(0, ItemLedger.Exchange(map, Some.Attempt(1, 1), Want)!.Reply.Held[0].First);
    }

    [Fact]
    public void Results_of_items_that_a_worker_does_not_hold_are_refused()
    {
        var map = ItemLedger.Exchange(Of(100), Some.Attempt(), Want)!.Map;

        Assert.Null(ItemLedger.Exchange(map, Some.Attempt(1, 1), Want with { Finished = [Done(0, 10)] }));
        Assert.Null(ItemLedger.Exchange(map, Some.Attempt(), Want with { Number = 2, Finished = [Done(0, 11)] }));
    }

    [Fact]
    public void Only_the_request_at_which_a_worker_died_becomes_a_suspect()
    {
        var map = ItemLedger.Exchange(Of(100), Some.Attempt(), Want)!.Map;
        map = ItemLedger.Exchange(map, Some.Attempt(), new(2) { Finished = [Done(0, 3)], Suspect = new(4, 2) })!.Map;

        Assert.Equal([new(3, 1), new(4, 2, true), new(6, 4), new(10, 10)], ItemLedger.ReleaseAll(map).Returned);
    }

    [Fact]
    public void Leases_shrink_towards_the_end_in_whole_batches()
    {
        var ask = Want with { LeastItems = 8, MostItems = 800 };

        Assert.Equal([800, 800], Sizes(100_000));
        Assert.Equal([24, 16], Sizes(100));
        Assert.Equal([8, 2], Sizes(10));

        int[] Sizes(int items) =>
            [.. ItemLedger.Exchange(Of(items), Some.Attempt(), ask)!.Reply.Held.Select(lease => lease.Count)];
    }

    [Fact]
    public void A_map_stops_for_other_items_too_many_failures_or_a_program_that_always_dies()
    {
        var failing = Of(50_000) with { Cursor = 10_001, Failed = 10_001, Succeeded = 1 };
        var dying = Of(100) with { Cursor = 16, Failed = 16, Fatal = ItemLedger.FatalAtMost };

        Assert.Contains("not the same", Stopped(Of(5), Want with { Items = new(5, "other") }));
        Assert.Contains("more than 10000 items", Stopped(failing, Want));
        Assert.Contains("killed their workers", Stopped(dying, Want));
        Assert.Null(Stopped(dying with { Succeeded = 1 }, Want));

        static string? Stopped(MapState map, ItemExchange ask) =>
            ItemLedger.Exchange(map, Some.Attempt(), ask)!.Map.Failure;
    }

    [Fact]
    public void A_retry_keeps_what_succeeded_and_leases_the_rest()
    {
        var earlier = Of(30) with { Cursor = 20, Succeeded = 7, Failed = 3, Returned = [new(10, 10)] };
        var retry = new MapRetry(earlier);
        var range = Done(0, 10) with { Failed = [2, 3, 9] };

        var parts = retry.TakeOver(range);

        Assert.Equal([(0, 2, 0), (4, 5, 4)], parts.Select(part => (part.First, part.Count, part.Skip!.Value)));
        Assert.Equal([new(2, 2), new(9, 1), new(10, 10)], retry.State.Returned);
        Assert.True(retry.State is { Cursor: 20, Succeeded: 7, Failed: 0, Ranges: 2 });
    }

    [Theory]
    [InlineData(9, "", true)]
    [InlineData(8, "", false)]
    [InlineData(9, "other", false)]
    public void Workers_must_agree_on_the_items_and_not_on_the_skipped_rows(int total, string digest, bool agrees)
    {
        var ask = Want with { Items = new(total, digest) { SkippedRows = 2 } };

        Assert.Equal(agrees, ItemLedger.Exchange(Of(9), Some.Attempt(), ask)!.Map.Aborted is null);
    }

    internal static RangeResults Done(int first, int count) => new(first, count, new("results", Some.East, "00", 1));

    private static MapState Of(int items) => new("map") { Items = new(items, "") };
}
