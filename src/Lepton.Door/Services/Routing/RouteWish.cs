using System.Globalization;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>What a request needs of its destination.</summary>
/// <param name="Prompt">The hash of its prompt's prefix; null: any replica will do.</param>
/// <param name="MayHop">It may go to another region.</param>
/// <param name="Not">Has failed it, or has it already.</param>
internal readonly record struct RouteWish(ulong? Prompt, bool MayHop, Destination? Not = null)
{
    /// <summary>The only revision that may answer; null: the caller has named none.</summary>
    public ServiceVersion? Revision { get; init; }

    /// <summary>The model that it names, if only some of the running revisions have that.</summary>
    public string? Model { get; init; }

    public Session? Session { get; init; }

    /// <summary>A number below 100. The request goes to a canary if that has a higher percentage.</summary>
    public int Percentile { get; init; }

    /// <summary>Reads the session and the revision that a request names.</summary>
    /// <exception cref="DoorRefusal">The service is stopped, or does not run that revision.</exception>
    public static RouteWish Of(HttpRequest request, ServiceRoute route, string? model, bool mayHop)
    {
        var service = route.Definition;
        if (service.IsStopped)
        {
            var hint = $"Start it: lepton service start {service.Service.Name}";
            throw new DoorRefusal(503, "ServiceStopped", $"Service {service.Service} is stopped.", hint);
        }

        var session = Door.Session.Of(request, service.Rules);
        return new RouteWish(null, mayHop)
        {
            Revision = request.Headers.TryGetValue(CallHeaders.Revision, out var number) ? Find(number, route) : null,
            Session = session,
            Model = model is not null && route.PartialModels.Contains(model) ? model : null,
            Percentile = session is { Id: var id } ? (int)(PromptPrefix.Weight(id, 0) % 100) : Random.Shared.Next(100),
        };
    }

    private static ServiceVersion Find(string? number, ServiceRoute route)
    {
        var service = route.Definition;
        var running = service.Revisions.Where(revision => revision.Id == service.Current
            || revision.Id == service.Stable || route.Replicas.Any(replica => replica.Revision == revision.Id));
        return running.FirstOrDefault(revision => revision.Number.ToString(CultureInfo.InvariantCulture) == number)?.Id
            ?? throw new DoorRefusal(
                404,
                "NotFound",
                $"{CallHeaders.Revision} names no revision that service {service.Service} runs.",
                $"Use one of: {string.Join(", ", running.Select(revision => revision.Number))}.");
    }
}
