using System.Runtime.CompilerServices;
using Lepton.Agent.Data;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Maps.Tables;

/// <summary>One file of a table, on the node or in a bucket.</summary>
/// <param name="Name">Its path below the table's folder or prefix.</param>
/// <param name="Open">Takes the size of the blocks in which an object is fetched.</param>
internal sealed record TableFile(string Name, Func<int, TableStream> Open);

/// <summary>Reads a file on the node, or those parts of an object that were fetched.</summary>
internal sealed class TableStream(SafeFileHandle file, SparseDownload? download = null)
    : FileStream(file, FileAccess.Read, bufferSize: 0)
{
    public override long Length => download?.SizeBytes ?? base.Length;

    public Task Fetch(long from, long to, CancellationToken cancel) =>
        download?.Fetch(from, to, cancel) ?? Task.CompletedTask;

    /// <summary>The reader of page headers recurses, and a damaged file must not overflow the agent's stack.</summary>
    public override int ReadByte()
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return base.ReadByte() is >= 0 and var next ? next : throw new EndOfStreamException();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) download?.Dispose();
        base.Dispose(disposing);
    }
}
