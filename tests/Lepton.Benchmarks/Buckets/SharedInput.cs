using System.Net;
using System.Net.Sockets;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Buckets;

/// <summary>Many tasks read one object through a relay, which counts what the store really sends.</summary>
internal sealed class SharedInput(int storePort, long? killAt)
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _killed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _sent;

    /// <param name="killAt">After so many bytes the agent gets kill -9; null: never.</param>
    public static async Task<long> SentBytes(TestBucket bucket, int tasks, long? killAt, CancellationToken cancel)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var relay = new SharedInput(bucket.Port, killAt);
        _ = relay.Accept(listener);
        var endpoint = $"http://{listener.LocalEndpoint}/";
        var store = bucket.Yaml("in/").Replace(bucket.Endpoint, endpoint, StringComparison.Ordinal);
        await using var region = await DataRegion.Start($"stores: [{store}]", cancel);
        var fields = $$"""
            array: {count: {{tasks}}}
            inputs: {a: "{{bucket.Prefix}}in/shared"}
            run: {script: 'test -s $LEPTON_INPUT_A'}
            """;
        var job = await region.Submit("TaskArray", fields, cancel);
        if (killAt is not null)
        {
            await relay._reached.Task.WaitAsync(cancel);
            await region.KillAgent();
            relay._killed.SetResult();
            region.StartAgent();
        }

        await region.Succeeded(job, cancel);
        return Interlocked.Read(ref relay._sent);
    }

    private async Task Accept(TcpListener listener)
    {
        // The loop ends with the listener.
        while (true) _ = Pass(await listener.AcceptTcpClientAsync());
    }

    private async Task Pass(TcpClient caller)
    {
        using var store = new TcpClient();
        using (caller)
        {
            await store.ConnectAsync(IPAddress.Loopback, storePort);
            var (near, far) = (caller.GetStream(), store.GetStream());
            await Task.WhenAny(near.CopyToAsync(far), Count(far, near));
        }
    }

    private async Task Count(Stream from, Stream to)
    {
        var buffer = new byte[256 << 10];
        for (int read; (read = await from.ReadAsync(buffer)) > 0;)
        {
            if (Interlocked.Add(ref _sent, read) >= killAt)
            {
                _reached.TrySetResult();
                await _killed.Task;
            }

            await to.WriteAsync(buffer.AsMemory(0, read));
        }
    }
}
