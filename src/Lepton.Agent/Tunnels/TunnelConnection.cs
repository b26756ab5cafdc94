using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Lepton.Agent.Tunnels;

/// <summary>A connection that the agent has dialled, in the form in which Kestrel takes accepted ones.</summary>
internal sealed class TunnelConnection : DefaultConnectionContext, IDuplexPipe
{
    private readonly Stream _stream;
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TunnelConnection(Stream stream)
    {
        _stream = stream;
        Input = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 32 << 10, leaveOpen: true));
        Output = PipeWriter.Create(stream, new StreamPipeWriterOptions(minimumBufferSize: 32 << 10, leaveOpen: true));
        Transport = this;
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    public Task Closed => _closed.Task;

    /// <summary>Waits for the silo's first bytes and leaves them unread. Returns false if it closes first.</summary>
    public async Task<bool> IsUsed(CancellationToken cancel)
    {
        try
        {
            var first = (await Input.ReadAsync(cancel)).Buffer;
            var isUsed = !first.IsEmpty;
            Input.AdvanceTo(first.Start);
            return isUsed;
        }
        catch (Exception closed) when (closed is IOException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    public override void Abort(ConnectionAbortedException abortReason) => _stream.Dispose();

    public override ValueTask DisposeAsync()
    {
        _stream.Dispose();
        _closed.TrySetResult();
        return base.DisposeAsync();
    }
}
