using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests;

public sealed class StoreProbeTests
{
    private readonly Clock _time = new();
    private readonly Store _store = new();
    private readonly StoreProbe _probe;

    public StoreProbeTests() => _probe = new(_store, _time);

    [Theory]
    [InlineData(null, true)]
    [InlineData("The disk is full.", false)]
    public async Task Callers_that_come_together_share_one_probe(string? trouble, bool takesWrites)
    {
        var calls = Enumerable.Range(0, 1000).Select(_ => _probe.TakesWrites()).ToList();
        Assert.All(calls, call => Assert.Same(calls[0], call));

        (await NextProbe()).SetResult(trouble);

        Assert.Equal(takesWrites, await calls[0]);
    }

    [Fact]
    public async Task A_caller_does_not_get_the_result_of_a_probe_that_began_before_its_call()
    {
        var early = _probe.TakesWrites();
        var running = await NextProbe();
        var late = _probe.TakesWrites();
        Assert.NotSame(early, late);

        running.SetResult(null);
        (await NextProbe()).SetResult("The disk is full.");

        Assert.Equal((true, false), (await early, await late));
    }

    private async Task<TaskCompletionSource<string?>> NextProbe()
    {
        _time.Advance(await _time.Delays.Reader.ReadAsync(TestContext.Current.CancellationToken));
        return await _store.Probes.Reader.ReadAsync(TestContext.Current.CancellationToken);
    }

    private sealed class Clock : FakeTimeProvider
    {
        public Channel<TimeSpan> Delays { get; } = Channel.CreateUnbounded<TimeSpan>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Delays.Writer.TryWrite(dueTime);
            return timer;
        }
    }

    private sealed class Store : IWatchedStore
    {
        public Channel<TaskCompletionSource<string?>> Probes { get; } =
            Channel.CreateUnbounded<TaskCompletionSource<string?>>();

        public string Name => "store";

        public Task<string?> Trouble()
        {
            var answer = new TaskCompletionSource<string?>();
            Probes.Writer.TryWrite(answer);
            return answer.Task;
        }
    }
}
