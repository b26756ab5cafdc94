using Lepton.Contracts;
using Lepton.Linux;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Data;

/// <summary>Sends a file to the silo in parallel ranges. An upload of the same unchanged file resumes.</summary>
internal sealed class RangedUpload(
    UploadClient silo, SafeFileHandle file, long size, bool isPacked, TransferMeter.FileMeter? meter)
{
    private const int AtATime = 8;

    private static readonly TimeSpan s_retryLimit = TimeSpan.FromSeconds(30);

    private readonly FileState _state = FileCalls.StateOf(file) ?? default;
    private int _sent;

    private string Id => FormattableString.Invariant($"{_state.Device}-{_state.Inode}-{_state.WrittenAt}");

    /// <exception cref="WrongPartException">The file has changed.</exception>
    public Task<StoredArtifact> Send(CancellationToken cancel)
    {
        // The limit begins anew whenever a try has sent something.
        var seen = 0;
        return Patience.Try(s_retryLimit, Continue, cancel, isAway: () => seen < (seen = _sent));
    }

    private async Task<StoredArtifact> Continue(CancellationToken cancel)
    {
        var state = await silo.Ranges(Id, size, cancel);
        meter?.ResumeAt(size - state.Missing.Sum(offset => RangeRoutes.EndOf(offset, size) - offset));
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = cancel };
        await Parallel.ForEachAsync(state.Missing, options, async (offset, stop) =>
        {
            if (RandomAccess.GetLength(file) < size) throw new WrongPartException("The file has become shorter.");
            await using var own = new FileStream(FileCalls.OpenToRead(FileCalls.PathOf(file)), FileAccess.Read, 0);
            await using var range = new FirstBytes(own, RangeRoutes.EndOf(offset, size)) { Position = offset };
            using var thread = TransferThread.For(size);
            await silo.PutRange(Id, size, offset, range, isPacked, stop);
            meter?.Moved(range.Length - offset);
            Interlocked.Increment(ref _sent);
        });
        return state.Stored ?? (await silo.Ranges(Id, size, cancel)).Stored
            ?? throw new WrongPartException("The silo lacks ranges that it has taken.");
    }
}
