namespace Lepton.Contracts;

/// <summary>Lets the thread pool start one more thread without delay, for as long as a transfer lasts.</summary>
/// <remarks>Parallel transfers block on the disk, and heartbeats would otherwise wait for their threads.</remarks>
internal sealed class TransferThread : IDisposable
{
    private static readonly Lock s_gate = new();

    private TransferThread() => Add(1);

    /// <summary>Returns null for a transfer that is too small to delay anything.</summary>
    public static TransferThread? For(long bytes) => bytes >= 256 << 10 ? new() : null;

    public void Dispose() => Add(-1);

    private static void Add(int count)
    {
        lock (s_gate)
        {
            ThreadPool.GetMinThreads(out var workers, out var completions);
            ThreadPool.SetMinThreads(workers + count, completions);
        }
    }
}
