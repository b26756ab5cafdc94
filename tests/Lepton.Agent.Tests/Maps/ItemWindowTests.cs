using System.Text;
using Lepton.Agent.Maps;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Agent.Tests.Maps;

public sealed class ItemWindowTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Answers_in_any_order_are_stored_in_order()
    {
        var window = Holding(new(MapItems.Count), new ItemRange(5, 3));
        Assert.Equal([5, 6, 7], Sent(window).Select(request => request.First));

        Answer(window, """{"index": 7, "result": [1, 2]}""");
        Answer(window, """{"index": 5, "result": null}""");

        Assert.Equal(6, window.Oldest!.First);
        Assert.Empty(window.TakeAnswered(withParts: false));
        Assert.Equal("{\"index\":5,\"result\":null}\n", Text(window));
        Answer(window, """{"index": 6, "error": "no", "details": 1}""");
        Assert.Equal("{\"index\":6,\"error\":\"no\",\"details\":1}\n{\"index\":7,\"result\":[1, 2]}\n", Text(window));
        Assert.True(window.IsEmpty);
    }

    [Fact]
    public void A_failed_batch_is_repeated_item_by_item_with_the_retries()
    {
        var window = Holding(new(MapItems.Count) { Batch = 2, Retries = 1 }, new ItemRange(0, 2));
        Assert.Equal(2, Assert.Single(Sent(window)).Count);
        Answer(window, """{"index": 0, "results": [0]}""", isBatch: true);
        Assert.Equal(2, Sent(window).Count);
        Answer(window, """{"index": 0, "results": [0]}""", isBatch: true);
        Answer(window, """{"index": 1, "error": "once"}""", isBatch: true);
        Assert.Empty(Sent(window));
        _time.Advance(TimeSpan.FromSeconds(0.5));
        Assert.Equal(1, Assert.Single(Sent(window)).First);
        Answer(window, """{"index": 1, "error": "twice"}""", isBatch: true);

        var answered = Assert.Single(window.TakeAnswered(withParts: false));
        Assert.Equal((2, 1, "item 1: twice"), (answered.Count, Assert.Single(answered.Failed), answered.FirstError));
    }

    [Fact]
    public void A_suspect_is_sent_while_nothing_else_is_open()
    {
        var window = Holding(new(MapItems.Count), new(0, 1), new(1, 1, IsSuspect: true), new(2, 2));

        foreach (var index in new[] { 0, 1 })
        {
            Assert.Equal(index, Assert.Single(Sent(window)).First);
            Answer(window, $$"""{"index": {{index}}, "result": 0}""");
        }

        Assert.Equal(2, Sent(window).Count);
    }

    [Theory]
    [InlineData("..x.xx..", "no", null, 8)]
    [InlineData("......xx", "no", null, 8)]
    [InlineData("xxxxxxxx", "no", null, 8)]
    [InlineData(".x.xxxxx", "no", 3, 3)]
    [InlineData("..x.....", "CUDA error: device-side assert triggered", 2, 2)]
    [InlineData("..x.....", "CUDA error: out of memory", null, 8)]
    public void The_failures_of_a_broken_process_do_not_count(string outcomes, string error, int? suspect, int kept)
    {
        var window = Holding(new(MapItems.Count), new ItemRange(0, 8));

        foreach (var (index, _, _, _) in Sent(window))
        {
            window.Take(outcomes[index] == 'x' ? new(index, null, error) : new(index, [[(byte)'0']]));
        }

        Assert.Equal((suspect, kept), (window.Broken?.Suspect!.First, window.TakeAnswered(withParts: true)[0].Count));
    }

    [Fact]
    public void The_retries_of_scattered_failures_are_no_streak()
    {
        var window = Holding(new(MapItems.Count) { Retries = 1 }, new ItemRange(0, 20));
        foreach (var (index, _, _, _) in Sent(window))
        {
            window.Take(index % 2 == 0 ? new(index, null, "no") : new(index, [[(byte)'0']]));
        }

        _time.Advance(TimeSpan.FromSeconds(1));
        foreach (var retry in Sent(window)) window.Take(new(retry.First, null, "no"));

        Assert.Equal((null, 10), (window.Broken, window.TakeAnswered(withParts: false)[0].Failed.Count));
    }

    [Fact]
    public void A_suspect_that_fails_again_keeps_its_error_and_ends_the_process()
    {
        var window = Holding(new(MapItems.Count), new ItemRange(0, 2, IsSuspect: true));

        window.Take(new(Assert.Single(Sent(window)).First, null, "no"));

        Assert.Empty(Sent(window));
        Assert.Equal((null, "{\"index\":0,\"error\":\"no\"}\n"), (window.Broken!.Suspect, Text(window)));
    }

    [Fact]
    public void Leases_grow_with_the_age_of_their_worker_and_are_late_when_items_become_slow()
    {
        var size = new LeaseSize(1, grows: true);

        Assert.Equal(20, After(10));
        Assert.Equal(600, After(10_000));
        Assert.False(size.IsLate(1_200, TimeSpan.Zero));
        size.Measure(60, 60, TimeSpan.FromMinutes(1), TimeSpan.Zero);
        Assert.Equal((true, false), (size.IsLate(1_000, TimeSpan.Zero), size.IsLate(1_000, TimeSpan.FromHours(1))));

        int After(int seconds)
        {
            for (var i = 0; i < seconds; i++) size.Measure(10, 10, TimeSpan.FromSeconds(1), TimeSpan.Zero);
            return size.Ask(new(0)).MostItems;
        }
    }

    [Theory]
    [InlineData("""{"index": 0, "result": NaN}""", "is not one line of JSON")]
    [InlineData("""{"index": 0, "item": 0}""", "has neither result nor error")]
    [InlineData("""{"result": 0}""", "lacks the index")]
    [InlineData("""{"index": 9, "result": 0}""", "no open request")]
    public void A_wrong_answer_is_named(string line, string says)
    {
        var window = Holding(new(MapItems.Count), new ItemRange(0, 1));
        Sent(window);

        Assert.Contains(says, Assert.Throws<InvalidDataException>(() => Answer(window, line)).Message);
        Assert.Null(MapLines.ReadAnswer("loading the model"u8.ToArray(), isBatch: false));
    }

    private ItemWindow Holding(MapSpec map, params ItemRange[] leases)
    {
        var window = new ItemWindow(map, 1, _time);
        window.Hold(leases);
        window.Hold(leases);
        return window;
    }

    private static List<ItemRequest> Sent(ItemWindow window) =>
        [.. Enumerable.InfiniteSequence(0, 1).Select(_ => window.Next()!).TakeWhile(next => next is not null)];

    private static void Answer(ItemWindow window, string line, bool isBatch = false) =>
        window.Take(MapLines.ReadAnswer(Encoding.UTF8.GetBytes(line), isBatch)!);

    private static string Text(ItemWindow window) =>
        Encoding.UTF8.GetString(Assert.Single(window.TakeAnswered(withParts: true)).Lines.WrittenSpan);
}
