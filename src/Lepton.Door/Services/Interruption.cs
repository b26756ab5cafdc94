using System.Diagnostics.CodeAnalysis;

namespace Lepton.Door;

/// <summary>Cancels the requests that wait for something now, and leaves later ones alone.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, so it has nothing to dispose.")]
internal sealed class Interruption
{
    private CancellationTokenSource _source = new();

    public CancellationToken Token => Volatile.Read(ref _source).Token;

    public void Raise() => BackgroundTask.Observe(Interlocked.Exchange(ref _source, new()).CancelAsync());
}
