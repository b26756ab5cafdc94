using Lepton.Model;

namespace Lepton.Grains.Tests.Shell;

public sealed class SendWindowsTests
{
    [Fact]
    public async Task A_full_window_holds_back_only_its_own_kind_until_sends_end_or_fail()
    {
        var node = new NodeId(new("us-east"), "n1");
        var (windows, to, silence) = (new SendWindows(), Address.Of(node), new TaskCompletionSource<Reply>());
        var first = Enumerable.Range(0, SendWindows.Size)
            .Select(_ => windows.Send(to, new DescribeNode(node), (_, _) => silence.Task)).ToList();

        var next = windows.Send(to, new DescribeNode(node), Answer);
        Assert.Equal(Ack.Done, await windows.Send(to, new FenceNode(node, Epoch.None), Answer));
        Assert.False(next.IsCompleted);
        silence.SetException(new TimeoutException());

        Assert.Equal(Ack.Done, await next);
        await Assert.ThrowsAsync<TimeoutException>(() => Task.WhenAll(first));
    }

    private static Task<Reply> Answer(Address to, Message message) => Task.FromResult<Reply>(Ack.Done);
}
