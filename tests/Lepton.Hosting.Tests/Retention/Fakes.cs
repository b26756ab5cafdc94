using System.Net;
using System.Net.Http.Json;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>Another region, which answers from its rows.</summary>
internal sealed class ClaimingPeer : HttpMessageHandler
{
    public static readonly RegionId Region = new("ap-south");

    public MemoryRegionStore Store { get; } = new();

    public HashSet<string> Files { get; } = [];

    public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

    /// <summary>Its answer lacks the end.</summary>
    public bool BreaksOff { get; set; }

    public int Questions { get; private set; }

    public PeerClaims Claims => field ??= new(
        new RegionDirectory(Some.Region, [new(Region, "", new Uri("http://127.0.0.1:1/"))]), new HttpClient(this));

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var last = request.RequestUri!.Segments[^1];
        if (request.Method == HttpMethod.Head) return new(Files.Contains(last) ? Status : HttpStatusCode.NotFound);
        if (last != "claims") return new(Status);
        Questions++;
        var files = new HashPrefixes(await request.Content!.ReadAsByteArrayAsync(cancellationToken));
        var claims = new RowClaims(Store, cancellationToken).About(files, cancellationToken)
            .Where(claim => !BreaksOff || claim.Kind != ClaimKind.End);
        return new(Status) { Content = JsonContent.Create(claims, ClaimsJson.Default.FileClaims) };
    }
}

/// <summary>The jobs of a store, which record deletions as their state machines do.</summary>
internal sealed class RecordingJobs(IRegionStore store) : IRegionGateway
{
    public async Task<Reply> Ask(Address to, Message message, CancellationToken cancel)
    {
        if (message is not DeleteJob { Deletion: var deletion }
            || await store.Read($"job/{to.Key}", cancel) is not { Value.Row: JobRow job } record)
        {
            return new Refused(RefusalCode.NotFound, "");
        }

        if (JobDeletions.Refusal(job, deletion) is { } refused) return refused;
        await store.Write([new(record.Key, record.ETag, new(JobDeletions.After(job, deletion), []))], cancel);
        return new DeletionDone(null);
    }
}
