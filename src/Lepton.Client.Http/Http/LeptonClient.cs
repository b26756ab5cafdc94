using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Client.Http;
using Lepton.Client.Wire;
using Microsoft.Extensions.Logging;

namespace Lepton.Client;

/// <summary>
/// The calls of both clients. Each is a request to the REST API, which <see cref="HttpLepton"/> sends over HTTP, and
/// <c>OrleansLepton</c> over Orleans.
/// </summary>
public abstract partial class LeptonClient : ILepton
{
    /// <summary>Marks a request whose answer may be of any length.</summary>
    internal static readonly HttpRequestOptionsKey<bool> IsStreamed = new("Lepton.IsStreamed");

    private readonly Retrying _wire;
    private readonly TimeProvider _time;

    internal LeptonClient(HttpClient http, TimeProvider time) => (_wire, _time) = (new Retrying(http, time), time);

    /// <summary>
    /// Gets accepted jobs as information, failed calls as warnings, and each call at the debug level.
    /// </summary>
    public ILogger? Logger
    {
        init => _wire.Log = value;
    }

    internal Retrying Sender => _wire;

    internal TimeProvider Time => _time;

    internal HttpClient? Uploads { get; init; }

    internal Failover? Failover { get; init; }

    private AnyRegion? AnyRegion => Failover is null ? null : field ??= new AnyRegion(_wire, Failover, _time);

    /// <remarks>
    /// After a link breaks, it continues behind the last message, unless the filter says otherwise. With
    /// <see cref="HttpLepton.FailsOver"/>, a watch whose region is lost continues at another region with a snapshot.
    /// </remarks>
    public IAsyncEnumerable<WatchMessage> WatchAsync(WatchFilter filter, CancellationToken cancel = default) =>
        new WatchStream(Open, _wire, Failover, _time).Read(filter, cancel);

    private Task<HttpResponseMessage> Send(Func<HttpRequestMessage> request, CancellationToken cancel) =>
        AnyRegion?.Send(request, isStream: false, cancel) ?? _wire.Send(request, cancel);

    /// <summary>For an answer whose body may take any time.</summary>
    private Task<HttpResponseMessage> Open(Func<HttpRequestMessage> request, CancellationToken cancel)
    {
        return AnyRegion?.Send(Marked, isStream: true, cancel) ?? _wire.Send(Marked, cancel);

        HttpRequestMessage Marked()
        {
            var message = request();
            message.Options.Set(IsStreamed, true);
            return message;
        }
    }

    private Task<T> Get<T>(
        string path, JsonTypeInfo<T> type, CancellationToken cancel, [CallerMemberName] string method = "") =>
        Read(() => new HttpRequestMessage(HttpMethod.Get, path), type, cancel, method);

    private async Task<T> Read<T>(
        Func<HttpRequestMessage> request,
        JsonTypeInfo<T> type,
        CancellationToken cancel,
        [CallerMemberName] string method = "")
    {
        using var span = ClientTrace.Call(method);
        try
        {
            using var response = await Send(request, cancel);
            return await Body(response, type, cancel);
        }
        catch (Exception failure) when (ClientTrace.Failed(span, failure))
        {
            throw;
        }
    }

    private async Task<T> Body<T>(HttpResponseMessage response, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        try
        {
            await using var body = await response.Content.ReadAsStreamAsync(cancel);
            return await JsonSerializer.DeserializeAsync(body, type, cancel)
                ?? throw new JsonException("The body is null.");
        }
        catch (JsonException e)
        {
            throw LeptonException.Of(
                ProblemCodes.UnexpectedAnswer,
                $"{response.RequestMessage?.RequestUri} answered with a body this client does not understand: "
                + e.Message,
                "Another program may be at this address, or client and server may be of different versions: "
                + "compare `lepton version`.",
                inner: e);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw _wire.Unreachable(e);
        }
    }
}
