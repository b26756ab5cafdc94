using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Door;

/// <summary>
/// The front of a silo's HTTP pipeline. It takes the requests for services, and passes all others on.
/// </summary>
internal sealed class ServiceDoor(ServiceBook book, ServiceMeters meters, CallCharges charges, CallTools tools)
{
    private readonly DoorGuard _guard = new(tools.Region, tools.Keys, tools.NotOwner);
    private readonly BrowserSignIn? _browsers = tools.Keys is { } keys ? new(keys) : null;
    private readonly ModelRouter _models = new(book, tools);

    public Task Invoke(HttpContext context, RequestDelegate next)
    {
        var address = ServiceAddress.Of(context.Request, tools.Region.Domain);
        return address is not null || ModelRouter.Takes(context.Request.Path) ? Serve(context, address) : next(context);
    }

    /// <param name="address">Null: the request is for the OpenAI address.</param>
    private async Task Serve(HttpContext context, ServiceAddress? address)
    {
        // Services have metrics of their own, and their streams would distort those of the API.
        if (context.Features.Get<IHttpMetricsTagsFeature>() is { } metrics) metrics.MetricsDisabled = true;
        var browsers = address?.Kind == AddressKind.Host ? _browsers : null;
        try
        {
            tools.Drain.Enter(context);
            if (address is not { } own) await _models.Serve(context, Forward);
            else if (browsers is not null && own.Path == BrowserSignIn.Path) await browsers.End(context);
            else await Admit(context, own);
        }
        catch (DoorRefusal refusal) when (!context.Response.HasStarted)
        {
            if (refusal.Status == 401 && browsers is not null && BrowserSignIn.IsPage(context.Request))
            {
                browsers.Begin(context);
            }
            else
            {
                await refusal.Write(context, isForOpenAI: address is not { } own || ModelRouter.Takes(own.Path));
            }
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The caller has left.
        }
        finally
        {
            tools.Drain.Leave(context);
        }
    }

    /// <summary>
    /// Only a caller who is let in learns whether a service exists, or has the list of them read anew.
    /// </summary>
    private async ValueTask Admit(HttpContext context, ServiceAddress address)
    {
        var isCertain = book.HasListed || await book.List(context.RequestAborted);
        var route = book.Find(address.Service);
        var isHop = address.Kind == AddressKind.Hop;
        var isScrape = !isHop && ReplicaMetrics.Takes(address.Path);
        var rules = route is null ? null : Guarded(route.Definition).Rules;
        if (!isHop && rules?.Callers is { Origins.IsEmpty: false }
            && CrossOrigin.Handle(context, CrossOrigin.IsListed(context.Request, rules))) return;
        var caller = await _guard.Identify(context, address.Kind, rules);
        if (route is null)
        {
            isCertain = isCertain && await book.List(context.RequestAborted);
            route = book.Find(address.Service);
        }

        if (route is null && !isCertain) throw DoorRefusal.NotListed(tools.Region.Self);
        if (route?.Definition is not { } service || !DoorGuard.Allows(caller, Guarded(service)))
        {
            throw DoorRefusal.NotFound(address.Service.ToString());
        }

        // A region outside the residency reads no body and passes nothing on.
        if (!service.Allows(tools.Region.Self))
        {
            throw DoorRefusal.Misdirected(service, tools.Region, $"{address.PathPrefix}/");
        }

        if (isHop)
        {
            // The first region has identified, limited and counted the caller. Without sign-in there is none.
            AllowedPaths.Require(context, address, service.Rules);
            string? named = tools.Keys is null ? default : context.Request.Headers[Caller.Header];
            await Call(context, address with { CallerHeader = named }, route);
        }
        else
        {
            await (isScrape
                ? ReplicaMetrics.Serve(context, address, route, tools.Time)
                : Forward(context, address, route, caller));
        }

        ServiceDefinition Guarded(ServiceDefinition asked) => isScrape ? ReplicaMetrics.Restrict(asked) : asked;
    }

    /// <summary>Forwards the request of an admitted caller within its rate limit, and counts what it uses.</summary>
    private async ValueTask Forward(HttpContext context, ServiceAddress address, ServiceRoute route, Caller caller)
    {
        AllowedPaths.Require(context, address, route.Definition.Rules);
        address = address with { CallerHeader = caller.HeaderValue };
        using var key = caller.Token is { } token
            ? new KeyWatch(tools.Time, () => _guard.IsRefused(token), context.Abort)
            : null;
        if (route.Definition.Rules.Callers is not { } rules || rules is { Models: [], RequestsPerMinute: null })
        {
            await Call(context, address, route);
            return;
        }

        var name = caller.Name ?? CallerNetwork.Of(context.Connection.RemoteIpAddress);
        var (limits, id) = (route.Limits, RateLimits.IdOf(name));
        context.Response.OnStarting(() =>
        {
            limits.Describe(id, rules, context.Response.Headers);
            return Task.CompletedTask;
        });
        if (limits.Enter(id, name, rules) is { } refusal)
        {
            // The route's tally does not hear of it, as more replicas would not help.
            meters.Count(address.Service, CallOutcome.Refused, TimeSpan.Zero);
            throw refusal;
        }

        var tokens = !rules.Models.IsEmpty && HttpMethods.IsPost(context.Request.Method)
            ? new TokenCounter(context, more => limits.Spend(id, rules, more))
            : null;
        await Call(context, address, route, wasAborted =>
        {
            var amounts = tokens?.End(wasAborted) ?? new(1, 0, 0, 0);
            if (!wasAborted && !context.Response.Headers.ContainsKey(ReplicaProtocol.ReplicaHeader)) return;
            var model = address.Model ?? (rules.Models is [var only] ? only : null);
            charges.Add(address.Service, model, caller.Name, amounts);
        });
    }

    /// <param name="ended">Is told <see cref="ServiceCall.WasAborted"/>.</param>
    private async ValueTask Call(
        HttpContext context, ServiceAddress address, ServiceRoute route, Action<bool>? ended = null)
    {
        ServiceHop? hop = address.Kind == AddressKind.Hop ? ServiceHop.Read(context.Request.Headers) : null;
        var (began, demand) = (tools.Time.GetTimestamp(), hop?.IsDemand ?? true ? 1 : 0);
        var (call, outcome) = (new ServiceCall(address, route, hop, tools), CallOutcome.Error);
        route.Tally.Demand(demand);
        try
        {
            outcome = await call.Run(context);
        }
        catch (DoorRefusal refusal) when (refusal.Status < 500)
        {
            outcome = refusal.Status == 429 ? CallOutcome.Refused : CallOutcome.Answered;
            throw;
        }
        finally
        {
            route.Tally.Demand(-demand);
            ended?.Invoke(call.WasAborted);
            // A request counts where it has arrived.
            if (hop is null) route.Tally.Count(outcome, call.Latency);
            if (hop is null) meters.Count(address.Service, outcome, call.Latency ?? tools.Time.GetElapsedTime(began));
        }
    }
}
