using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>The region's OpenAI address. It lists a caller's models, and finds the service for a request.</summary>
/// <remarks>
/// A plain name means only a model of the caller's own team, and any other is <c>NAME@TEAM</c>. So no team can draw
/// another's requests by claiming a name.
/// </remarks>
internal sealed class ModelRouter(ServiceBook book, CallTools tools)
{
    public const string Prefix = "/v1";

    private static readonly TimeSpan s_longestListing = TimeSpan.FromSeconds(2);

    private readonly DoorGuard _guard = new(tools.Region, tools.Keys, tools.NotOwner);

    public static bool Takes(PathString path) => path.StartsWithSegments(Prefix, StringComparison.Ordinal);

    /// <exception cref="DoorRefusal">The proxy answers in place of a replica.</exception>
    public async ValueTask Serve(
        HttpContext context, Func<HttpContext, ServiceAddress, ServiceRoute, Caller, ValueTask> forward)
    {
        var request = context.Request;
        if (!book.HasListed && !await book.List(context.RequestAborted)) throw DoorRefusal.NotListed(tools.Region.Self);
        if (DoorGuard.IsForeignPage(request))
        {
            if (!Services(request).Any()) throw DoorGuard.ForbiddenOrigin();
            if (CrossOrigin.Handle(context, isListed: true)) return;
        }

        var caller = await _guard.Identify(context);
        var isListing = request.Path.StartsWithSegments($"{Prefix}/models", StringComparison.Ordinal, out var rest)
            && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method));
        var offers = OffersTo(caller, request);
        if (isListing || !offers.Exists(IsHere)) offers = await ListAnew(caller, context);
        if (offers.Count == 0 && caller.Refusal is { } refusal) throw refusal;
        if (isListing)
        {
            // Kestrel leaves an encoded slash in the path.
            var id = rest.Value is [_, .. var name] ? name.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase) : "";
            await Describe(context.Response, offers, id, caller);
            return;
        }

        // The body is read only if it may be for a service that allows this region.
        if (!offers.Exists(IsHere)) throw offers is [var first, ..] ? Misdirected(first) : NotFound("model");
        // A service that takes this body may have just been created.
        if (request.ContentLength > MaxBodyOf(offers)) offers = await ListAnew(caller, context);
        var owner = BodyOwner.Of(caller.HeaderValue, context);
        using var body = new ModelBody(context, tools.ModelBodies, owner, MaxBodyOf(offers));
        var field = await body.Read();
        if (!offers.Exists(offer => offer.IsCalled(field.Name))) offers = await ListAnew(caller, context);
        var (route, model, _) = Choose(offers, field.Name, caller);
        body.Restore(field, model);
        var address = new ServiceAddress(route.Definition.Service, AddressKind.Path, request.Path) { Model = model };
        await forward(context, address, route, caller);
    }

    private IEnumerable<ServiceRoute> Services(HttpRequest request)
    {
        var isForeign = DoorGuard.IsForeignPage(request);
        return book.Routes.Where(route => route is { Definition.IsRemoved: false, Models.IsEmpty: false }
            && (!isForeign || CrossOrigin.IsListed(request, route.Definition.Rules)));
    }

    private List<Offer> OffersTo(Caller caller, HttpRequest request) =>
    [
        .. from route in Services(request)
           let service = route.Definition
           where DoorGuard.Allows(caller, service)
           from model in route.Models
           select new Offer(route, model, IsOwn: service.Service.Team == caller.Team),
    ];

    /// <summary>Looks for services that were just created. While the region is silent, the known ones count.</summary>
    private async Task<List<Offer>> ListAnew(Caller caller, HttpContext context)
    {
        if (caller.Refusal is null)
        {
            Task listing = book.List(context.RequestAborted).WaitAsync(s_longestListing, tools.Time);
            await listing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return OffersTo(caller, context.Request);
    }

    private Offer Choose(List<Offer> offers, string id, Caller caller)
    {
        var best = offers.Where(offer => offer.IsCalled(id))
            .OrderBy(offer => (!IsHere(offer), offer.Route.Definition.IsStopped))
            .ThenBy(offer => offer.Route.Definition.Service.Name, StringComparer.Ordinal)
            .FirstOrDefault() ?? throw caller.Refusal ?? NotFound($"model '{id}'");
        return IsHere(best) ? best : throw Misdirected(best);
    }

    private Task Describe(HttpResponse response, List<Offer> offers, string id, Caller caller)
    {
        // Clients often take the first model, so the team's own come first.
        var all = offers.Where(offer => IsHere(offer) && !offer.Route.Definition.IsStopped)
            .OrderBy(offer => !offer.IsOwn).ThenBy(offer => offer.Id, StringComparer.Ordinal)
            .DistinctBy(offer => offer.Id);
        var json = id == ""
            ? new JsonObject { ["object"] = "list", ["data"] = new JsonArray([.. all.Select(offer => offer.ToJson())]) }
            : Choose(offers, id, caller).ToJson();
        (response.ContentType, response.Headers.CacheControl) = ("application/json", "no-store");
        return response.WriteAsync(json.ToJsonString());
    }

    private static long MaxBodyOf(List<Offer> offers) =>
        offers.Select(offer => offer.Route.Definition.Rules.MaxBodyBytes).DefaultIfEmpty().Max();

    private bool IsHere(Offer offer) => offer.Route.Definition.Allows(tools.Region.Self);

    private DoorRefusal Misdirected(Offer offer) =>
        DoorRefusal.Misdirected(offer.Route.Definition, tools.Region, Prefix);

    private static DoorRefusal NotFound(string what) => new(
        404,
        "ModelNotFound",
        $"There is no {what} that this caller may use.",
        "/v1/models lists the `models` in the specs of services. One of another team is called NAME@TEAM.");

    private sealed record Offer(ServiceRoute Route, string Model, bool IsOwn)
    {
        public string Id => IsOwn ? Model : $"{Model}@{Team}";

        private string Team => Route.Definition.Service.Team.Value;

        public bool IsCalled(string id) =>
            id == Model ? IsOwn : id.StartsWith(Model, StringComparison.Ordinal) && id == $"{Model}@{Team}";

        public JsonObject ToJson() => new()
        {
            ["id"] = Id,
            ["object"] = "model",
            ["created"] = Route.Definition.ChangedAt.ToUnixTimeSeconds(),
            ["owned_by"] = Team,
        };
    }
}
