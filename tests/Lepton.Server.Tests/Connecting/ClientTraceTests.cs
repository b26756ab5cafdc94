namespace Lepton.Server.Tests.Connecting;

public sealed class ClientTraceTests
{
    [Fact]
    public void Without_a_listener_spans_allocate_nothing()
    {
        Assert.Null(ClientTrace.Call("SubmitAsync") ?? ClientTrace.Wait() ?? ClientTrace.Quiet());
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 1000; i++) _ = ClientTrace.Call("SubmitAsync") ?? ClientTrace.Wait() ?? ClientTrace.Quiet();
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }
}
