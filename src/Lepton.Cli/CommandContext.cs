using Lepton.Cli.Output;
using Lepton.Client;

namespace Lepton.Cli;

/// <summary>What a command has while it runs.</summary>
internal sealed class CommandContext(Terminal terminal, Printer printer, TimeProvider time, Func<HttpClient> connect, CancellationToken cancel)
{
    private HttpLepton? _lepton;
    private HttpClient? _http;

    public Terminal Terminal => terminal;

    public Printer Print => printer;

    public TimeProvider Time => time;

    public CancellationToken Cancel => cancel;

    /// <summary>Cancelled by Ctrl-C or SIGTERM, and by nothing else.</summary>
    public CancellationToken Interrupted { get; init; }

    /// <summary>The server; commands that need none never ask for it.</summary>
    public ILepton Lepton => _lepton ??= new HttpLepton(Http, time) { Token = Token };

    public Client.Http.WebSocketOpener WebSockets => field ??= new(Http, Token, time);

    /// <summary>The API key that is shown to the server, and to other regions of its fleet; null: none.</summary>
    public string? Token => TokenOf();

    /// <summary>Finds it when it is first needed.</summary>
    public Func<string?> TokenOf { get; init; } = static () => null;

    /// <summary>Address of the server.</summary>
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
    public CommandContext Until(CancellationToken later) => new(terminal, printer, time, () => Http, later) { Interrupted = later, TokenOf = TokenOf };

    /// <summary>The same at another server, with another key.</summary>
    public CommandContext At(Uri server, string token) =>
        new(terminal, printer, time, () => HttpLepton.NewHttpClient(server), cancel) { Interrupted = Interrupted, TokenOf = () => token };

    /// <exception cref="UsageException"><c>-o</c> was given to a command that writes no data.</exception>
    public void RefuseOutput(string because)
    {
        if (Print.Asked is { } asked) throw new UsageException($"{because}; -o {asked.ToString().ToLowerInvariant()} means nothing here.", "Leave -o out.");
    }
}
