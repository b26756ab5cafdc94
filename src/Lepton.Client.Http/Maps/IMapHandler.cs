namespace Lepton.Client;

/// <summary>Answers the items of a map in batches. A worker makes one call at a time.</summary>
public interface IMapBatchHandler<in TItem, TResult>
{
    /// <summary>Returns one result for each item. After an exception, the items are tried one by one.</summary>
    /// <param name="items">Up to <see cref="MapOptions.Batch"/> items.</param>
    /// <param name="cancel">The worker is asked to stop.</param>
    ValueTask<IReadOnlyList<TResult>> HandleBatchAsync(IReadOnlyList<TItem> items, CancellationToken cancel);
}

/// <summary>Answers the items of a map one by one. A worker makes one call at a time.</summary>
public interface IMapHandler<in TItem, TResult> : IMapBatchHandler<TItem, TResult>
{
    /// <summary>Returns the item's result. An exception fails the item.</summary>
    /// <param name="cancel">The worker is asked to stop.</param>
    ValueTask<TResult> HandleAsync(TItem item, CancellationToken cancel);

    async ValueTask<IReadOnlyList<TResult>> IMapBatchHandler<TItem, TResult>.HandleBatchAsync(
        IReadOnlyList<TItem> items, CancellationToken cancel)
    {
        var results = new TResult[items.Count];
        for (var i = 0; i < results.Length; i++)
        {
            cancel.ThrowIfCancellationRequested();
            results[i] = await HandleAsync(items[i], cancel);
        }

        return results;
    }
}
