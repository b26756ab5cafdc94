using Lepton.Regions;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Silo.Tests;

public sealed class HandshakeQueueTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_crowd_enters_newest_first_and_as_fast_as_the_region_answers(bool answers)
    {
        var (time, answer) = (new FakeTimeProvider(), new TaskCompletionSource());
        using var queue = new HandshakeQueue(1, () => answer.Task, time);
        using var closed = new CancellationTokenSource();
        var open = TestContext.Current.CancellationToken;
        await queue.Enter(open, open);
        Task[] crowd = [.. Enumerable.Range(0, 4).Select(_ => queue.Enter(open, open).AsTask())];
        time.Advance(HandshakeQueue.ShortestTurn);
        Assert.Same(crowd[3], await Task.WhenAny(crowd));

        time.Advance(HandshakeQueue.ShortestTurn);
        var gone = queue.Enter(closed.Token, open).AsTask();
        await closed.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);
        Assert.False(crowd[2].IsCompleted);

        if (answers) answer.SetResult();
        else time.Advance(HandshakeQueue.LongestTurn);
        Assert.Same(crowd[2], await Task.WhenAny(crowd[..3]));
    }
}
