using System.Text;
using Lepton.Linux;

namespace Lepton.Cli;

/// <summary>Where a command reads and writes: data on <see cref="Out"/>, progress and notes on <see cref="Error"/>.</summary>
internal sealed class Terminal : IDisposable
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);
    private readonly Stream _out, _error;
    private IDisposable? _settings;

    public Terminal(Stream input, Stream output, Stream error, bool isTerminal, int width, Func<string, string?> environment)
    {
        In = input;
        (_out, _error) = (output, error);
        // What is waited for at one time writes as it comes.
        Out = TextWriter.Synchronized(new StreamWriter(output, Utf8) { NewLine = "\n" });
        Error = TextWriter.Synchronized(new StreamWriter(error, Utf8) { NewLine = "\n", AutoFlush = true });
        IsTerminal = isTerminal;
        Width = width;
        Environment = environment;
    }

    public Stream In { get; }

    public TextWriter Out { get; }

    public TextWriter Error { get; }

    /// <summary>True when a person looks at stdout. Everything else gets plain tables of full width, and nothing live.</summary>
    public bool IsTerminal { get; }

    /// <summary>True when a person looks at stderr: progress moves there.</summary>
    public bool IsErrorTerminal { get; init; }

    /// <summary>Columns of the terminal; for pipes what help texts are wrapped at.</summary>
    public int Width { get; }

    public Func<string, string?> Environment { get; }

    /// <summary>True when a person types what is read.</summary>
    public bool IsInputTerminal { get; init; }

    /// <summary>Is there a person now who reads stderr and can answer?</summary>
    public Func<bool> MayAsk { get; init; } = static () => false;

    /// <summary>Has the program that read stdout ended, as <c>head</c> does?</summary>
    public Func<bool> HasReaderLeft { get; init; } = static () => false;

    /// <summary>Does stdin hold data? With true, an open pipe counts that has none yet.</summary>
    public Func<bool, bool> HasInput { get; init; } = static _ => false;

    /// <param name="isByKey">Was it a person who interrupted, and not a program?</param>
    public static Terminal OfProcess(Func<bool> isByKey)
    {
        var (canMove, settings) = (System.Environment.GetEnvironmentVariable("TERM") != "dumb", default(IDisposable));
        if (OperatingSystem.IsWindows())
        {
            var console = new WindowsConsole();
            (canMove, settings) = (canMove && console.HasEscapes, console);
        }

        var isTerminal = !Console.IsOutputRedirected && canMove;
        return new Terminal(
            Console.OpenStandardInput(),
            Console.OpenStandardOutput(),
            Console.OpenStandardError(),
            isTerminal,
            // A terminal of kubectl exec has no size in its first moments.
            !isTerminal ? 120 : Console.WindowWidth is > 0 and var columns ? Math.Max(40, columns) : 80,
            System.Environment.GetEnvironmentVariable)
        {
            MayAsk = () => isByKey() && !Console.IsInputRedirected && !Console.IsErrorRedirected,
            IsErrorTerminal = !Console.IsErrorRedirected && canMove,
            IsInputTerminal = !Console.IsInputRedirected,
            HasReaderLeft = StandardStreams.HasReaderLeft,
            HasInput = StandardStreams.HasInput,
            _settings = settings,
        };
    }

    /// <summary>Bytes as they are: logs may hold anything.</summary>
    /// <exception cref="ReaderLeftException">Nobody reads them any more.</exception>
    public async Task Raw(ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        if (!bytes.IsEmpty && HasReaderLeft()) throw new ReaderLeftException();
        await Out.FlushAsync(cancel);
        await _out.WriteAsync(bytes, cancel);
        await _out.FlushAsync(cancel);
    }

    /// <summary>Writes bytes to stderr as they are.</summary>
    public async Task RawError(ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        await _error.WriteAsync(bytes, cancel);
        await _error.FlushAsync(cancel);
    }

    public void Dispose()
    {
        Out.Dispose();
        Error.Dispose();
        _settings?.Dispose();
    }
}
