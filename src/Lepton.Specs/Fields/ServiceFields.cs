using Lepton.Model;

namespace Lepton.Specs;

/// <summary>The fields that only a service has.</summary>
internal static class ServiceFields
{
    private const int MostRequests = 100_000;

    private static readonly IntShape Requests = new(1, MostRequests);

    private static readonly UnitShape<TimeSpan> Span = SpanFrom(TimeSpan.FromMilliseconds(1));

    private static readonly UnitShape<TimeSpan> SpanOrZero = SpanFrom(TimeSpan.Zero);

    private static readonly TextShape Path = new("a path", SpecLimits.ShortChars, CheckPath, "^/");

    private static readonly TextShape HeaderName = new("a header's name", SpecLimits.ShortChars, CheckHeaderName);

    private static readonly TextShape HeaderValue = new("a header's value", SpecLimits.ValueChars) { AnyScalar = true };

    private static readonly TextShape Host = new("a host name", SpecLimits.ShortChars, CheckHost);

    private static readonly UnitShape<long> Body =
        new("a size", "100MiB", SizeText.TryParse, SizeText.Format, SizeText.Guess, 1, 1L << 40);

    private static readonly ObjectShape<ReplicasDocument> Replicas = new ObjectShape<ReplicasDocument>(() => new())
    {
        Short = ShortForm.Of("min", "integer", "For example {min: 1, max: 8}."),
    }
        .Field("min", new IntShape(0, ServiceRules.MostReplicas), d => d.Min, (d, v) => d with { Min = v },
            "The least number in each region. 0 scales to zero. Default 1.")
        .Field("max", new IntShape(1, ServiceRules.MostReplicas), d => d.Max, (d, v) => d with { Max = v },
            "The most in each region. Default `fleetMax`, or else `min` and at least 1.")
        .Field("fleetMax", new IntShape(1, ServiceRules.MostReplicas), d => d.FleetMax,
            (d, v) => d with { FleetMax = v }, "The most in all regions together. Default: no limit.")
        .Field("target", Requests, d => d.Target, (d, v) => d with { Target = v },
            "The open requests of one replica that scaling aims at. Default 16, or `requests.limit` if that is less.")
        .Field("scaleDownAfter", SpanFrom(TimeSpan.FromSeconds(1)), d => d.ScaleDownAfter,
            (d, v) => d with { ScaleDownAfter = v },
            "A replica is stopped when it has not been needed for this long. Default 5m.");

    private static readonly ObjectShape<ReadyDocument> Ready = new ObjectShape<ReadyDocument>(() => new())
    {
        Short = ShortForm.Of("path", "string", "For example {path: /health, within: 20m}."),
    }
        .Field("path", Path, d => d.Path, (d, v) => d with { Path = v },
            "The path that answers with 2xx when the replica is ready. `ready: /health` is short for it. Default: an "
            + "open port is enough.")
        .Field("within", Span, d => d.Within, (d, v) => d with { Within = v },
            "A replica that is not ready this long after its start has failed. Default 20m.")
        .Field("headers", new MapShape<string>(HeaderName, HeaderValue, 16, "headers", sorted: true), d => d.Headers,
            (d, v) => d with { Headers = v }, "Headers that the probe sends.")
        .Field("body", Rules.Any, d => d.Body, (d, v) => d with { Body = v },
            "The probe posts this: a text as it is, and anything else as JSON.")
        .Field("failAfter", Span, d => d.FailAfter, (d, v) => d with { FailAfter = v },
            "A replica that was ready has failed when it passes no probe and sends nothing for this long. Default 2m.");

    private static readonly ObjectShape<AffinityKeyDocument> Affinity =
        new ObjectShape<AffinityKeyDocument>(() => new())
            .Field("header", HeaderName, d => d.Header, (d, v) => d with { Header = v },
                "Requests with the same value of this header go to the same replica.")
            .Field("cookie", Rules.Flag, d => d.Cookie, (d, v) => d with { Cookie = v },
                "The proxy sets a cookie that keeps a caller at one replica.");

    private static readonly ObjectShape<CanaryDocument> Canary = new ObjectShape<CanaryDocument>(() => new(), "percent")
    {
        Short = ShortForm.Of("percent", "integer", "For example {percent: 10, promoteAfter: 30m}."),
    }
        .Field("percent", new IntShape(0, 99), d => d.Percent, (d, v) => d with { Percent = v },
            "The canary's share of the requests. With 0 it gets only those that name its revision.")
        .Field("promoteAfter", SpanOrZero, d => d.PromoteAfter, (d, v) => d with { PromoteAfter = v },
            "The canary is promoted when it has served this long. Default: a person promotes it.")
        .Field("minRequests", new IntShape(0, 1_000_000_000), d => d.MinRequests, (d, v) => d with { MinRequests = v },
            "An automatic promotion also waits for this many requests in one region. Default 20.");

    private static readonly EnumShape<RequestRouting> Route =
        new(("least", RequestRouting.Least), ("prefix", RequestRouting.Prefix));

    private static readonly ObjectShape<RequestsDocument> Routing = new ObjectShape<RequestsDocument>(() => new())
        .Field("limit", Requests, d => d.Limit, (d, v) => d with { Limit = v },
            "The most open requests of one replica. Default: twice `replicas.target`.")
        .Field("wait", SpanOrZero, d => d.Wait, (d, v) => d with { Wait = v },
            "How long a request may wait for a replica before it gets 429. Default 30s.")
        .Field("maxWaiting", new IntShape(0, MostRequests), d => d.MaxWaiting, (d, v) => d with { MaxWaiting = v },
            "How many requests may wait at one silo. Default 1000.")
        .Field("drain", SpanOrZero, d => d.Drain, (d, v) => d with { Drain = v },
            "How long open requests may continue before a replica is stopped. A change applies to replicas that start "
            + "later. Default 5m.")
        .Field("route", Route, d => d.Route, (d, v) => d with { Route = v },
            "`least`: to the replica with the fewest open requests. `prefix`: prompts that begin alike stay together. "
            + "Default `least`.")
        .Field("deadline", Span, d => d.Deadline, (d, v) => d with { Deadline = v },
            "A request without a complete answer by then is ended, with 504 if no answer has begun.")
        .Field("idempotent", Rules.Flag, d => d.Idempotent, (d, v) => d with { Idempotent = v },
            "Requests are safe to repeat, so one that fails gets a second try at another replica. Default false.")
        .Field("hedgeAfter", Span, d => d.HedgeAfter, (d, v) => d with { HedgeAfter = v },
            "An idempotent request without an answer after this long goes to a second replica too.")
        .Field("maxBody", Body, d => d.MaxBodyBytes, (d, v) => d with { MaxBodyBytes = v },
            "The largest body of a request. Default 100MiB.")
        .Field("affinity", Affinity, d => d.Affinity, (d, v) => d with { Affinity = v },
            "Keeps the requests of a session at one replica.")
        .Field("host", Host, d => d.Host, (d, v) => d with { Host = v },
            "The `Host` header that replicas get. Ollama needs `localhost`. Default: the caller's.");

    private static readonly ObjectShape<UpdateDocument> Update = new ObjectShape<UpdateDocument>(() => new())
        .Field("unavailable", new IntShape(0, ServiceRules.MostReplicas), d => d.Unavailable,
            (d, v) => d with { Unavailable = v },
            "How many replicas may stop before their successors are ready, when there is no other capacity. Default 1.")
        .Field("steady", SpanOrZero, d => d.Steady, (d, v) => d with { Steady = v },
            "A new replica has started well when it has been ready for this long. Default 30s.")
        .Field("canary", Canary, d => d.Canary, (d, v) => d with { Canary = v },
            "A new revision gets a share of the requests until it is promoted or rolled back.");

    private static readonly EnumShape<ServiceAccess> Access =
        new(("team", ServiceAccess.Team), ("owner", ServiceAccess.Owner), ("anybody", ServiceAccess.Anybody));

    public static ObjectShape<JobDocument> AddService(this ObjectShape<JobDocument> shape) => shape
        .Field("replicas", Replicas, d => d.Replicas, (d, v) => d with { Replicas = v },
            "How many replicas each region runs. `replicas: 3` is exactly three.", Places.Service)
        .Field("ready", Ready, d => d.Ready, (d, v) => d with { Ready = v }, "When a replica takes requests.",
            Places.Service)
        .Field("requests", Routing, d => d.Requests, (d, v) => d with { Requests = v }, "How requests reach replicas.",
            Places.Service)
        .AddCallers(Path)
        .Field("update", Update, d => d.Update, (d, v) => d with { Update = v }, "How replicas are replaced.",
            Places.Service)
        .Field("access", Access, d => d.Access, (d, v) => d with { Access = v }, "Who may call. Default `team`.",
            Places.Service);

    private static UnitShape<TimeSpan> SpanFrom(TimeSpan least) => new(
        "a duration", "30s", DurationText.TryParse, DurationText.Format, DurationText.Guess,
        least, TimeSpan.FromDays(1));

    private static TextProblem? CheckHeaderName(string name, Scope scope) =>
        !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            ? new TextProblem("is not the name of a header.", "Use letters, digits and hyphens.")
        : name.ToUpperInvariant() is "CONTENT-LENGTH" or "TRANSFER-ENCODING"
            ? new TextProblem("follows from the body.", "Remove it.")
        : null;

    private static TextProblem? CheckHost(string host, Scope scope) =>
        host.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or ':')
        && Uri.TryCreate($"http://{host}", UriKind.Absolute, out _)
            ? null
            : new TextProblem("is not a host name.", "For example localhost.");

    private static TextProblem? CheckPath(string path, Scope scope) =>
        path[0] != '/' ? new TextProblem("does not begin with /.", "For example /health.")
        : path.Any(c => c is <= ' ' or > '~' or '#')
            ? new TextProblem("is not the path of a URL.", "Percent-encode it.")
        : null;
}
