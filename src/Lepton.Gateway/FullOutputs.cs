using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Fills in the outputs of tasks that have too many for their record, from the list that was kept.</summary>
/// <param name="open">Opens an artifact, wherever it lies; null: the records stand as they are.</param>
internal sealed class FullOutputs(Func<ArtifactRef, CancellationToken, Task<Stream>>? open)
{
    /// <summary>Names that one answer may gain; what is beyond stays short, with the list as its last name.</summary>
    public const int InOneAnswer = 200_000;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    private int _left = InOneAnswer;

    /// <summary>All outputs; those of the record when the list cannot be had now.</summary>
    public async Task<ImmutableArray<ArtifactRef>> Of(ImmutableArray<ArtifactRef> outputs, CancellationToken cancel)
    {
        if (open is null || OutputList.In(outputs) is not { } list || list.Listed > _left) return outputs;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_patience);
        try
        {
            await using var content = await open(list, limit.Token);
            var all = await OutputList.Read(content, limit.Token);
            _left -= all.Length;
            return all;
        }
        catch (Exception failure) when (!cancel.IsCancellationRequested && IsPassing(failure))
        {
            return outputs;
        }
    }

    /// <summary>The row with all outputs of its last attempt.</summary>
    public async Task<TaskRow?> Of(TaskRow? row, CancellationToken cancel)
    {
        if (row?.Current is not { End: { } end } last) return row;
        var full = last with { End = end with { Artifacts = await Of(end.Artifacts, cancel) } };
        return row with { Attempts = row.Attempts.SetItem(row.Attempts.Length - 1, full) };
    }

    private static bool IsPassing(Exception failure) => failure is OperationCanceledException or IOException
        or InvalidDataException or StoreUnavailableException or KeyNotFoundException;
}
