using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Services;

/// <summary>What one region has said of a service, or why it has said nothing.</summary>
/// <param name="Whole">Null: only its status is known.</param>
internal sealed record RegionWord(RegionId Region, ServiceStatus? Status, ServiceDescription? Whole, string? Silence);

/// <summary>Turns what regions say of a service into the words of the API.</summary>
internal sealed class ServiceMap(RegionDirectory directory, ServerSettings settings)
{
    private const int LongestHostLabel = 63;

    /// <summary>The first of these that any region has is the state of the service.</summary>
    private static readonly string[] s_states =
    [
        ServiceStates.Failing, ServiceStates.Updating, ServiceStates.Starting, ServiceStates.Canary,
        ServiceStates.Ready, ServiceStates.Idle, ServiceStates.Held, ServiceStates.Stopped,
    ];

    public static ServiceRevision? Previous(ServiceDefinition service) => service.Find(service.Stable)
        ?? (service.Find(service.Find(service.Current)?.Predecessor ?? default) is { Failure: null } good ? good : null)
        ?? service.Revisions.TakeWhile(revision => revision.Id != service.Current)
            .LastOrDefault(revision => revision.Failure is null);

    public ServiceDetail Of(ServiceDefinition service, IReadOnlyList<RegionWord> words, bool isWhole)
    {
        // A region without a word is of a release that forwards no requests.
        var others = directory.RegionIds().Where(service.Allows).Intersect(words.Select(word => word.Region))
            .Except(service.Regions);
        var regions = service.Regions.Intersect(directory.RegionIds()).Concat(others)
            .Select(region => Of(service, region, words.FirstOrDefault(word => word.Region == region)))
            .ToImmutableArray();
        var statuses = words.Select(word => word.Status).OfType<ServiceStatus>().ToList();
        var traffic = TrafficOf(statuses);
        var price = statuses.Exists(s => s.UsdMicrosPerHour is null)
            ? null
            : Usd(statuses.Sum(s => s.UsdMicrosPerHour));
        var at = service.Allows(directory.Self) ? directory.Self : service.Regions[0];
        var address = AddressOf(service, at) ?? AddressOf(service, directory.Self);
        var models = service.Rules.Callers?.Models ?? [];
        return new ServiceDetail
        {
            Name = service.Service.Name,
            Team = service.Service.Team.Value,
            State = service.IsRemoved ? ServiceStates.Removed
                : Array.Find(s_states, state => regions.Any(r => r.State == state)) ?? ServiceStates.Unreachable,
            Address = address!,
            Models = models.IsEmpty ? null : models,
            ModelAddress = models.IsEmpty || address is null ? null : new Uri(new Uri(address), "/v1").AbsoluteUri,
            PageAddress = service.Allows(directory.Self) ? PageOf(service.Service) : null,
            Revision = service.Find(service.Current)?.Number,
            PreviousRevision = Previous(service)?.Number,
            Canary = service.HasCanary
                ? CanaryOf(service.Rules.Canary!, statuses.FindAll(status => status.Revision == service.Current))
                : null,
            Access = service.Rules.Access.ToString().ToLowerInvariant(),
            Owner = service.Owner,
            Min = service.Rules.Min,
            Max = service.Rules.Max,
            FleetMax = service.Rules.FleetMax,
            Target = service.Rules.Target,
            Ready = regions.Sum(region => region.Ready),
            Desired = regions.Sum(region => region.Desired),
            Traffic = traffic,
            UsdPerHour = price,
            UsdPerThousandRequests = price is { } hourly && traffic.RequestsPerSecond > 0
                ? Math.Round(hourly / 3.6m / (decimal)traffic.RequestsPerSecond, 6)
                : null,
            Residency = service.Residency?.ToString(),
            ChangedAt = service.ChangedAt,
            ChangedBy = service.ChangedBy,
            Regions = regions,
            Revisions = isWhole ? [.. service.Revisions.Reverse().Select(Shown)] : null,
        };

        ServiceRevisionDetail Shown(ServiceRevision revision) =>
            Of(revision) with { Failure = service.Residency.Names().Shown(directory.Self, revision.Failure) };
    }

    private ServiceRegion Of(ServiceDefinition service, RegionId region, RegionWord? word)
    {
        var known = new ServiceRegion
        {
            Region = region.Value,
            State = StateOf(service, region, word),
            Address = AddressOf(service, region),
            Waits = word?.Silence,
        };
        if (word?.Status is not { } status) return known;
        string? Shown(string? text) => service.Residency.Names().Shown(directory.Self, text);
        var waits = status.Failures > 0 ? Shown(status.Waits) : status.Waits;
        var asked = string.Join(", ", status.Overflow.OrEmpty().Select(demand => demand.To));
        return known with
        {
            Revision = service.Find(status.Revision)?.Number,
            Ready = status.Ready,
            Desired = status.Desired,
            OpenRequests = status.Open,
            Traffic = TrafficOf([status]),
            UsdPerHour = Usd(status.UsdMicrosPerHour),
            Waits = asked == "" || waits is null ? waits : $"Its demand overflows to {asked}. {waits}",
            Replicas = word.Whole is { } whole ? [.. whole.Replicas.Select(r => Of(service, r, whole))] : null,
            LastFailure = word.Whole?.LastFailure is { } failure
                ? new ServiceFailure { Job = failure.Job.ToString(), Message = Shown(failure.Why)!, At = failure.At }
                : null,
        };
    }

    private static string StateOf(ServiceDefinition service, RegionId region, RegionWord? word)
    {
        if (word?.Silence is not null) return ServiceStates.Unreachable;
        if (service.IsRemoved) return ServiceStates.Removed;
        if (!service.Regions.Contains(region) || word?.Status?.IsUnfit == true) return ServiceStates.Forwarding;
        if (service.IsStopped) return ServiceStates.Stopped;
        if (word?.Status is not { Revision.Number: > 0 } status) return ServiceStates.Starting;
        if (status is { IsEvacuated: true } or { IsHeldByBudget: true, Ready: 0 }) return ServiceStates.Held;
        if (status.Revision != service.Current) return ServiceStates.Updating;
        if (status.Failures > 0) return ServiceStates.Failing;
        if (service.HasCanary) return status.Waits is null ? ServiceStates.Canary : ServiceStates.Updating;
        if (!status.IsSettled) return service.Revisions.Length > 1 ? ServiceStates.Updating : ServiceStates.Starting;
        if (status.Ready < status.Desired || status.Version != service.Version) return ServiceStates.Starting;
        return status.Desired == 0 ? ServiceStates.Idle : ServiceStates.Ready;
    }

    private static ServiceReplica Of(ServiceDefinition service, Replica replica, ServiceDescription region) => new()
    {
        Job = replica.Job.ToString(),
        State = replica switch
        {
            { IsStopping: true } => "Draining",
            { IsReady: true } when replica.IsOutlier || region.Ejected.OrEmpty().Contains(replica.Job) => "Ejected",
            { IsReady: true } => "Ready",
            { IsPlaced: false } => "Pending",
            { IsSteady: true } => "NotReady",
            _ => "Starting",
        },
        Revision = service.Find(replica.Revision)?.Number,
        Node = replica.IsPlaced ? replica.News!.Node.ToString() : null,
        OpenRequests = region.Loads.FirstOrDefault(load => load.Replica == replica.Job).Open,
        CreatedAt = replica.CreatedAt,
    };

    private static ServiceRevisionDetail Of(ServiceRevision revision) => new()
    {
        Number = revision.Number,
        CreatedAt = revision.CreatedAt,
        CreatedBy = revision.CreatedBy,
        IsRestart = revision.IsRestart,
        Failure = revision.Failure,
        Spec = revision.Spec.Source,
    };

    private static ServiceCanary CanaryOf(CanaryRules rules, List<ServiceStatus> regions) => new()
    {
        Percent = rules.Percent,
        PromoteAfterSeconds = rules.PromoteAfter?.TotalSeconds,
        MinRequests = rules.MinRequests,
        Requests = regions.Sum(region => region.Candidate.Requests),
        Errors = regions.Sum(region => region.Candidate.Errors),
        StableRequests = regions.Sum(region => region.Baseline.Requests),
        StableErrors = regions.Sum(region => region.Baseline.Errors),
    };

    private static ServiceTraffic TrafficOf(IReadOnlyList<ServiceStatus> regions)
    {
        var counts = regions.Aggregate(RequestCounts.None, (sum, region) => sum.Add(region.Counts));
        return new ServiceTraffic
        {
            Requests = counts.Requests,
            RequestsPerSecond = Math.Round(regions.Sum(r => r.Counts.Requests / Math.Max(1, r.Window.TotalSeconds)), 3),
            Errors = counts.Errors,
            Refused = counts.Refused,
            LatencyP50Ms = Rounded(counts.LatencyMs(0.5)),
            LatencyP99Ms = Rounded(counts.LatencyMs(0.99)),
        };
    }

    private static double? Rounded(double? value) => value is { } known ? Math.Round(known, 2) : null;

    private static decimal? Usd(long? micros) => micros / 1_000_000m;

    /// <summary>Without sign-in, a region's public address serves only the services that anybody may call.</summary>
    private string? AddressOf(ServiceDefinition service, RegionId region)
    {
        var isPublic = settings.Keys is not null || service.Rules.Access == ServiceAccess.Anybody;
        var server = (isPublic && region == directory.Self ? settings.PublicAddress : null)
            ?? directory.Regions.FirstOrDefault(known => known.Region == region)?.Http;
        return server is null ? null : new Uri(server, $"/services/{service.Service}/").AbsoluteUri;
    }

    private string? PageOf(ServiceId service) =>
        $"{service.Name}--{service.Team}" is { Length: <= LongestHostLabel } label
        && settings.ServicePages is { } pages
            ? $"{pages.Scheme}://{label}.{pages.Authority}/"
            : null;
}
