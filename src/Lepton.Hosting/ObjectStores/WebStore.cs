using System.Net;
using System.Net.Http.Headers;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>Files on a web server. No redirect is followed, as it could lead to any address.</summary>
/// <param name="handler">Null: one that trusts the machine's authorities.</param>
internal sealed class WebStore(StoreEntry entry, HttpMessageHandler? handler = null) : IObjectStore
{
    private readonly HttpClient _http = new(handler ?? new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        Timeout = StoreFailures.CallLimit,
    };

    /// <summary>Asks for the first byte, because not every server answers HEAD.</summary>
    public async Task<StoredObject?> Find(ObjectUri uri, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{uri}");
        request.Headers.Range = new RangeHeaderValue(0, 0);
        try
        {
            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
            return answer.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Gone ? null : Described(uri, answer);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested && StoreFailures.IsOfNetwork(silent))
        {
            throw StoreFailures.Silent(entry, silent);
        }
    }

    public IAsyncEnumerable<StoredObject> List(ObjectUri prefix, CancellationToken cancel) =>
        throw new StoreRefusedException($"A web server cannot list {prefix}. Name each file.");

    public Task<string> SignRead(ObjectUri uri, TimeSpan life, CancellationToken cancel) => Task.FromResult($"{uri}");

    public void Dispose() => _http.Dispose();

    private StoredObject Described(ObjectUri uri, HttpResponseMessage answer)
    {
        var status = (int)answer.StatusCode;
        if (status is >= 300 and < 400)
        {
            throw new StoreRefusedException(
                $"{uri} redirects, which is not followed. Name its target, and list that as a store.");
        }

        if (StoreFailures.IsFinal(status) && status != 416) throw StoreFailures.Refused(entry, status, null, null);
        if (status != 416) answer.EnsureSuccessStatusCode();
        var content = answer.Content.Headers;
        var size = status == 416 ? 0 : status == 206 ? content.ContentRange?.Length : content.ContentLength;
        var version = answer.Headers.ETag is { IsWeak: false } tag ? tag.Tag : content.LastModified?.ToString("R");
        return size is { } bytes && (version is not null || bytes == 0)
            ? new StoredObject($"{uri}", bytes, version ?? "")
            : throw new StoreRefusedException(
                $"The server of {uri} gives no length, or neither ETag nor Last-Modified, so a change of the file "
                + "could not be noticed. Put the file into a bucket.");
    }
}
