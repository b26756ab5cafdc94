using System.Net.Http.Headers;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>Lets the silo read an object as a node does, by a signed URL.</summary>
internal static class SignedReads
{
    public static readonly TimeSpan Life = TimeSpan.FromMinutes(15);

    /// <summary>Returns the answer, whatever its status, before its body has come.</summary>
    public static async Task<HttpResponseMessage> Get(
        this IObjectStore store, ObjectUri uri, long from, string? version, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, await store.SignRead(uri, Life, cancel));
        if (from > 0) request.Headers.Range = new RangeHeaderValue(from, null);
        if (version is not null) request.Headers.TryAddWithoutValidation("If-Match", version);
        return await Bounded(
            uri, stop => new ValueTask<HttpResponseMessage>(
                PartSender.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop)),
            cancel);
    }

    /// <exception cref="StoreUnavailableException">The connection broke or stalled.</exception>
    public static async ValueTask<T> Bounded<T>(
        ObjectUri uri, Func<CancellationToken, ValueTask<T>> call, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(StoreFailures.CallLimit);
        try
        {
            return await call(limit.Token);
        }
        catch (Exception cut) when (!cancel.IsCancellationRequested && StoreFailures.IsOfNetwork(cut))
        {
            var why = cut.GetBaseException().Message.TrimEnd('.');
            throw new StoreUnavailableException($"The store does not give {uri}: {why}.", unknown: false, cut);
        }
    }
}
