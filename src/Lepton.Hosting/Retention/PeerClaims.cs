using System.Net.Http.Json;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>What asking the other regions has found beside their claims.</summary>
/// <param name="Silent">The regions that did not answer in full. They may claim more than is known.</param>
/// <param name="Rows">The most rows that one of them has read.</param>
internal sealed record PeerAnswers(IReadOnlyList<RegionId> Silent, long Rows)
{
    public static readonly PeerAnswers None = new([], 0);
}

/// <summary>Asks the other regions what their jobs name, and tells them what was deleted.</summary>
internal sealed class PeerClaims(RegionDirectory directory, HttpClient http) : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    /// <summary>A region reads all its rows for an answer.</summary>
    private static readonly TimeSpan s_wholeAnswer = TimeSpan.FromMinutes(15);

    public IEnumerable<RegionEndpoint> All => directory.Regions.Where(peer => peer.Region != directory.Self);

    public static PeerClaims Over(RegionDirectory directory, MachineHttp? machines, IMachineKey? key) => new(
        directory,
        machines is null
            ? RegionHttp.NewClient(_ => Task.FromResult(key?.Token), s_patience)
            : new HttpClient(machines.Over(RegionHttp.NewHandler())) { Timeout = s_patience });

    /// <summary>Hands on each claim of another region on these files, and on job secrets.</summary>
    public async Task<PeerAnswers> Ask(HashPrefixes files, Func<FileClaim, ValueTask> take, CancellationToken cancel)
    {
        var (silent, most) = (new List<RegionId>(), 0L);
        foreach (var peer in All.ToList())
        {
            if (!await Try(peer, Read, cancel)) silent.Add(peer.Region);
        }

        return new(silent, most);

        async Task<bool> Read(Uri peer, CancellationToken stop)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(peer, Claims.Route));
            request.Content = new ReadOnlyMemoryContent(files.Bytes);
            request.Content.Headers.ContentType = new("application/octet-stream");
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
            var body = await answer.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(stop);
            await foreach (var claim in JsonSerializer.DeserializeAsyncEnumerable(
                body, ClaimsJson.Default.FileClaim, stop))
            {
                if (claim is null) return false;
                most = Math.Max(most, claim.Rows);
                if (claim.Kind == ClaimKind.End) return true;
                await take(claim);
            }

            return false;
        }
    }

    /// <summary>Whether a region says that it has a file now.</summary>
    public async Task<bool> Has(RegionId region, string sha256, CancellationToken cancel) =>
        All.FirstOrDefault(peer => peer.Region == region) is { } source && await Try(
            source,
            async (peer, stop) =>
            {
                using var ask = new HttpRequestMessage(HttpMethod.Head, new Uri(peer, DataRoutes.ArtifactPath(sha256)));
                ask.Headers.Add(DataRoutes.RegionHeader, directory.Self.Value);
                using var answer = await http.SendAsync(ask, stop);
                return answer.IsSuccessStatusCode;
            },
            cancel);

    /// <summary>False: the region has not taken it.</summary>
    public Task<bool> Tell(RegionEndpoint region, DeletedFiles deleted, CancellationToken cancel) => Try(
        region,
        async (peer, stop) =>
        {
            var route = new Uri(peer, DeletedFiles.Route);
            using var answer = await http.PostAsJsonAsync(route, deleted, ClaimsJson.Default.DeletedFiles, stop);
            return answer.IsSuccessStatusCode;
        },
        cancel);

    public void Dispose() => http.Dispose();

    private static async Task<bool> Try(
        RegionEndpoint peer, Func<Uri, CancellationToken, Task<bool>> call, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_wholeAnswer);
        try
        {
            return await call(peer.Http, limit.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException
            || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return false;
        }
    }
}
