using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Lepton.Agent.Bridge;

/// <summary>A bridge's requests to its region, with the certificate that counts at the moment.</summary>
internal sealed class BridgeLink(Func<Papers> papers) : IDisposable
{
    private readonly ServiceProvider _serializing = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private readonly Lock _gate = new();
    private (Papers Of, HttpClient Http)? _client;

    /// <summary>An invitation for one node; null: the key that it has still counts.</summary>
    /// <exception cref="IdentityRefusedException">The region refuses the bridge, or this name.</exception>
    /// <exception cref="IOException">No answer came.</exception>
    public async Task<string?> Admit(string node, string? key, CancellationToken cancel)
    {
        using var asked = JsonContent.Create(new AdmitRequest(node, key), ClusterJson.Default.AdmitRequest);
        var answer = await Post(ClusterRoutes.Admit, asked, cancel);
        return JsonSerializer.Deserialize(answer, ClusterJson.Default.Admission)!.Invitation;
    }

    /// <returns>False: the region wants a full report.</returns>
    /// <exception cref="IdentityRefusedException">The region refuses the bridge, or a name.</exception>
    /// <exception cref="IOException">No answer came.</exception>
    public async Task<bool> Report(ClusterReport report, CancellationToken cancel)
    {
        var codec = new MessageCodec(_serializing.GetRequiredService<Serializer>());
        using var said = new ByteArrayContent(codec.Encode(report));
        return codec.Decode<Reply>(await Post(ClusterRoutes.Report, said, cancel)) is Ack;
    }

    public void Dispose()
    {
        _client?.Http.Dispose();
        _serializing.Dispose();
    }

    private HttpClient Http()
    {
        lock (_gate)
        {
            var now = papers();
            if (_client?.Of == now) return _client.Value.Http;
            _client?.Http.Dispose();
            return (_client = (now, BridgeIdentity.ClientOf(now))).Value.Http;
        }
    }

    private async Task<byte[]> Post(string route, HttpContent content, CancellationToken cancel)
    {
        var http = Http();
        try
        {
            using var answer = await http.PostAsync(route, content, cancel);
            var body = await answer.Content.ReadAsByteArrayAsync(cancel);
            if (answer.IsSuccessStatusCode) return body;
            var problem = body is [(byte)'{', ..]
                ? JsonSerializer.Deserialize(body, JoinJson.Default.JoinProblem)
                : null;
            var why = problem?.Detail ?? $"{http.BaseAddress} answers {(int)answer.StatusCode}.";
            throw answer.StatusCode == HttpStatusCode.Forbidden
                ? new IdentityRefusedException(why, problem?.Hint ?? "")
                : new IOException(why);
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or JsonException
            or ObjectDisposedException)
        {
            cancel.ThrowIfCancellationRequested();
            var why = failure.GetBaseException().Message.TrimEnd('.');
            throw new IOException($"{http.BaseAddress} gives no answer: {why}.", failure);
        }
    }
}
