namespace Lepton.Specs;

/// <summary>The fields of a service that name its models and paths, admit pages and limit keys.</summary>
internal static class CallerFields
{
    private const int MostNames = 256;

    private static readonly IntShape Rate = new(1, 1_000_000_000);

    private static readonly ListShape<string> Models = Names("a model's name", "models", CheckModel);

    private static readonly ListShape<string> Origins = Names("an origin", "origins", CheckOrigin);

    private static readonly ListShape<string> Paths = Names("a path", "paths", CheckPath);

    private static readonly ObjectShape<RateLimitDocument> RateLimit = new ObjectShape<RateLimitDocument>(() => new())
        .Field("requests", Rate, d => d.Requests, (d, v) => d with { Requests = v }, "Requests in a minute.")
        .Field("tokens", Rate, d => d.Tokens, (d, v) => d with { Tokens = v },
            "Input and output tokens in a minute. It needs `models`.");

    public static ObjectShape<JobDocument> AddCallers(this ObjectShape<JobDocument> shape, TextShape path) => shape
        .Field("models", Models, d => d.Models, (d, v) => d with { Models = v },
            "The names that the region's OpenAI address routes to this service. Its tokens are then counted.",
            Places.Service)
        .Field("origins", Origins, d => d.Origins, (d, v) => d with { Origins = v },
            "The origins whose pages may call (CORS), or `*` for all.", Places.Service)
        .Field("paths", Paths, d => d.Paths, (d, v) => d with { Paths = v },
            "The only paths that callers may use. One that ends with `/*` admits all below it. Required with "
            + "`access: anybody`. Default: all, with a warning.",
            Places.Service)
        .Field("rateLimit", RateLimit, d => d.RateLimit, (d, v) => d with { RateLimit = v },
            "How much each key may use in all regions together. Default: no limit.", Places.Service)
        .Field("metricsPath", path, d => d.MetricsPath, (d, v) => d with { MetricsPath = v },
            "Where a replica serves its own metrics to Prometheus. Default `/metrics`.", Places.Service);

    private static ListShape<string> Names(string one, string several, Func<string, Scope, TextProblem?> check) =>
        new(new TextShape(one, SpecLimits.ShortChars, check), 1, MostNames, several)
        {
            Unique = true,
            Single = ListShape<string>.One,
        };

    /// <summary>The proxy writes the name into JSON unescaped, and reads a team after an @.</summary>
    private static TextProblem? CheckModel(string name, Scope scope) =>
        name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '/' or ':' or '+')
            ? null
            : new TextProblem("is not a model's name.", "Use ASCII letters, digits and - _ . / : +");

    private static TextProblem? CheckPath(string path, Scope scope) =>
        path[0] != '/' ? new("does not begin with /.", "For example /v1/chat/completions.")
        : path.Any(c => c is <= ' ' or > '~' or '#' or '?' or '\\')
            ? new("is not the path of a URL.", "Leave out the query, and percent-encode other characters.")
        : path[..^(path.EndsWith("/*", StringComparison.Ordinal) ? 1 : 0)].Contains('*', StringComparison.Ordinal)
            ? new("has a * that is not its whole last part.", "For example /static/*.")
        : path.Split('/').Any(part => part is "." or "..")
            ? new("has . or .. in it.", "Name the path that it leads to.")
        : null;

    private static TextProblem? CheckOrigin(string origin, Scope scope) =>
        origin == "*" || (Uri.TryCreate(origin, UriKind.Absolute, out var url) && url.Host != ""
            && origin == $"{url.Scheme}://{url.Authority}" && origin.All(char.IsAscii))
            ? null
            : new TextProblem(
                "is not an origin as browsers send it.",
                "For example https://app.example: in lower case, without a path or the default port.");
}
