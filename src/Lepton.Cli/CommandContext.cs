using Lepton.Cli.Output;
using Lepton.Cli.Settings;
using Lepton.Client;
using Lepton.Client.Http;

namespace Lepton.Cli;

/// <summary>What a command has while it runs.</summary>
internal sealed class CommandContext(Terminal terminal, Printer printer, TimeProvider time, Func<HttpClient> connect, CancellationToken cancel)
{
    private HttpLepton? _lepton;
    private HttpClient? _http;
    private Failover? _failover;

    public Terminal Terminal => terminal;

    public Printer Print => printer;

    public TimeProvider Time => time;

    public CancellationToken Cancel => cancel;

    /// <summary>Cancelled by Ctrl-C or SIGTERM, and by nothing else.</summary>
    public CancellationToken Interrupted { get; init; }

    /// <summary>The server; commands that need none never ask for it.</summary>
    public ILepton Lepton => _lepton ??= WithKey(Token);

    /// <summary>The given server itself, never another region in its place.</summary>
    public ILepton GivenServer => new HttpLepton(Http, time) { Token = Token };

    public WebSocketOpener WebSockets => field ??= new(Http, Token, time) { Failover = Failover };

    /// <summary>Knows which region answers, also from earlier commands.</summary>
    public Failover Failover => _failover ??= NewFailover();

    /// <summary>The region that answered when the files of a spec were uploaded; null: none were.</summary>
    public string? UploadRegion { get; set; }

    /// <summary>The API key that is shown to the server, and to other regions of its fleet; null: none.</summary>
    public string? Token => TokenOf();

    /// <summary>Finds it when it is first needed.</summary>
    public Func<string?> TokenOf { get; init; } = static () => null;

    /// <summary>Address of the server, as it was given.</summary>
    public Uri Server => Http.BaseAddress!;

    private HttpClient Http => _http ??= connect();

    /// <summary>Exit code when the time given by <c>--timeout</c> passes now.</summary>
    public int TimeoutExit { get; set; } = ExitCodes.TimedOut;

    /// <summary>What is to be said when the time passes before it is known whether anything was begun; null: nothing.</summary>
    public (string Says, string Hint)? InDoubt { get; set; }

    /// <summary>What goes on when this program stops waiting for it; null: nothing was begun.</summary>
    public string? GoesOn { get; set; }

    /// <summary>Remarks on the spec that were told already.</summary>
    public HashSet<string> Remarks { get; } = new(StringComparer.Ordinal);

    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>The same after <see cref="Cancel"/>: for what is still to be done then.</summary>
    public CommandContext Until(CancellationToken later) => new(terminal, printer, time, () => Http, later)
    {
        Interrupted = later,
        TokenOf = TokenOf,
        _failover = _failover,
    };

    /// <summary>The same at one region, with a key that counts there only.</summary>
    public CommandContext At(Uri server, string token)
    {
        var there = new CommandContext(terminal, printer, time, () => HttpLepton.NewHttpClient(server), cancel)
        {
            Interrupted = Interrupted,
            TokenOf = () => token,
        };
        there._lepton = new HttpLepton(there.Http, time) { Token = token };
        return there;
    }

    /// <summary>The server, asked with another key or with none.</summary>
    public HttpLepton WithKey(string? token) => new(Http, time) { Token = token, Failover = Failover };

    /// <exception cref="UsageException"><c>-o</c> was given to a command that writes no data.</exception>
    public void RefuseOutput(string because)
    {
        if (Print.Asked is { } asked) throw new UsageException($"{because}; -o {asked.ToString().ToLowerInvariant()} means nothing here.", "Leave -o out.");
    }

    private Failover NewFailover()
    {
        var known = new KnownRegions(terminal.Environment);
        return new Failover(Http, time, known.Of(Server))
        {
            Say = printer.Warn,
            Remember = regions => known.Keep(Server, regions),
        };
    }
}
