using System.Net;
using System.Net.Http.Json;
using Lepton.Identity;

namespace Lepton.Links;

/// <summary>
/// A held connection to a region, on which this machine asks and the region may speak first. Opened again whenever it ends, and anew when the
/// papers are renewed; there is no last try.
/// </summary>
public sealed class RegionLink : IAsyncDisposable
{
    /// <summary>POST, HTTP/2: both bodies are a <see cref="MessageStream"/>.</summary>
    public const string Route = "machines/messages";

    private const int WindowBytes = 4 << 20;

    /// <summary>A single machine whose connection breaks must be back well within its lease.</summary>
    private const double FirstPauseAtMostMs = 3_000;

    private static readonly TimeSpan s_connectWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_pingAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pingAnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>Answers that are on their way when new papers open another connection have this long to arrive.</summary>
    private static readonly TimeSpan s_lastAnswers = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(5);

    private readonly Uri _address;
    private readonly PapersFile _papers;
    private readonly MachineHttp _http;
    private readonly Func<SocketsHttpHandler> _plain;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _kept;
    private readonly bool _pings;
    private TaskCompletionSource _renewed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Opened? _current;
    private volatile string _why;
    private int _disposed;
    private int _timeouts;

    /// <param name="address">Of the region.</param>
    /// <param name="papers">Of this machine.</param>
    /// <param name="http">Knows who answers at the address.</param>
    /// <param name="plain">New connections, with the proxy settings of the house.</param>
    /// <param name="noted">The region has said something.</param>
    /// <param name="changed">Called with null when the region is reached, and with the reason when it is not; each once in a row.</param>
    public RegionLink(Uri address, PapersFile papers, MachineHttp http, Func<SocketsHttpHandler> plain, Action noted, Action<string?>? changed = null)
        : this(address, papers, http, plain, noted, changed, pings: true)
    {
    }

    /// <summary>An owner that does without pings has to <see cref="Cut"/> a connection that stays silent.</summary>
    internal RegionLink(
        Uri address, PapersFile papers, MachineHttp http, Func<SocketsHttpHandler> plain, Action noted,
        Action<string?>? changed, bool pings)
    {
        (_address, _papers, _http, _plain, _pings) = (address, papers, http, plain, pings);
        _why = $"{address} has not been reached yet.";
        papers.Replaced += Renew;
        BackgroundTask.Observe(_kept = Task.Run(() => Keep(noted, changed ?? (static _ => { }))));
    }

    /// <summary>How long the machines of a large region may need to connect again after an outage.</summary>
    internal TimeSpan ReturnWithin { get; set; }

    /// <summary>See <see cref="MessageStream.LateAnswers"/>.</summary>
    internal int LateAnswers => _current?.Messages.LateAnswers ?? 0;

    internal string? WhyClosed => IsOpen ? null : _why;

    public bool IsOpen => _current is { Ended.IsCompleted: false };

    /// <exception cref="LinkLostException">There is no connection, or it ended first.</exception>
    /// <exception cref="LinkFailureException">The region could not answer.</exception>
    public Task<ReadOnlyMemory<byte>> Ask(ReadOnlyMemory<byte> question, CancellationToken cancel) =>
        _current is { Ended.IsCompleted: false } open ? open.Messages.Ask(question, cancel) : throw new LinkLostException(_why);

    /// <summary>Ends the connection. The next one asks anew who is there.</summary>
    public void Cut() => _current?.Cut();

    /// <summary>May be called again: containers do, for a service that stands in them twice.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        _papers.Replaced -= Renew;
        await _stop.CancelAsync();
        await _kept;
        _stop.Dispose();
    }

    private void Renew() => Interlocked.Exchange(ref _renewed, new(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();

    private async Task Keep(Action noted, Action<string?> changed)
    {
        var (failures, told) = (0, (string?)"");
        var stopped = Task.Delay(Timeout.InfiniteTimeSpan, _stop.Token);
        while (!_stop.IsCancellationRequested)
        {
            var renewed = Volatile.Read(ref _renewed).Task;
            try
            {
                var opened = await Open(noted);
                var before = _current;
                _current = opened;
                if (before is not null) BackgroundTask.Observe(before.EndLater());
                (failures, _timeouts) = (0, 0);
                if (told is not null) changed(told = null);
                await Task.WhenAny(opened.Ended, renewed, stopped);
                if (!opened.Ended.IsCompleted) continue;        // new papers: the next connection shows them
                _why = $"{_address} has closed the connection.";
            }
            catch (LinkLostException lost)
            {
                _why = lost.Message;
                if (lost.InnerException is OperationCanceledException) _timeouts++;
                if (told != _why && !IsOpen) changed(told = _why);
            }

            // Many machines lose their region at one moment: they do not come back at one moment.
            var first = TimeSpan.FromMilliseconds(
                Math.Clamp(ReturnWithin.TotalMilliseconds / 50, s_firstPause.TotalMilliseconds, FirstPauseAtMostMs));
            var pause = new Backoff(first, s_longestPause + (ReturnWithin / 10), jitter: 0.8).Pause(failures++);
            await Task.Delay(pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (_current is { } last) await last.DisposeAsync();
    }

    private async Task<Opened> Open(Action noted)
    {
        var plain = _plain();
        HandshakeWait.Allow(plain, s_connectWithin, HandshakeWait.Of(ReturnWithin, _timeouts));
        plain.InitialHttp2StreamWindowSize = WindowBytes;
        plain.KeepAlivePingDelay = _pings ? s_pingAfter : Timeout.InfiniteTimeSpan;
        plain.KeepAlivePingTimeout = s_pingAnswerWithin;
        plain.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always;
        plain.ActivityHeadersPropagator = null;
        var client = _http.NewClient(plain, _address, Timeout.InfiniteTimeSpan);

        // This client makes one connection. A callback would have the certificate's chain built anew for it.
        plain.SslOptions.LocalCertificateSelectionCallback = null;
        plain.SslOptions.ClientCertificateContext = _papers.Now.Context;
        var body = new OpenBody();
        try
        {
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            patience.CancelAfter(plain.ConnectTimeout + s_pingAnswerWithin);
            var request = new HttpRequestMessage(HttpMethod.Post, Route) { Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact, Content = body };
            var answer = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, patience.Token);
            if (!answer.IsSuccessStatusCode) throw new LinkLostException(await Refusal(answer, patience.Token));
            var messages = new MessageStream(await answer.Content.ReadAsStreamAsync(patience.Token), await body.Stream.WaitAsync(patience.Token)) { Noted = noted };
            return new Opened(client, body, messages);
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
        {
            body.Close();
            client.Dispose();
            throw failure as LinkLostException ?? new LinkLostException(Words(failure), failure);
        }
    }

    /// <summary>A region that refuses a certificate can only cut the connection: that is told as what it may mean.</summary>
    private string Words(Exception failure) => failure switch
    {
        OperationCanceledException => $"{_address} does not answer.",
        _ when failure.GetBaseException() is IdentityRefusedException removed => removed.Whole,
        _ when failure.GetBaseException().Message.EndsWith(": NotTimeValid", StringComparison.Ordinal) =>
            $"The certificate of {_address} has expired, or the clock of this machine is wrong.",
        { InnerException: System.Security.Authentication.AuthenticationException refused } => $"{_address} is not the region that this machine belongs to: {refused.GetBaseException().Message.TrimEnd('.')}.",
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError } => $"{_address} cannot be reached: {failure.Message.TrimEnd('.')}.",
        _ =>
            $"{_address} has cut the connection: {failure.Message.TrimEnd('.')}. "
            + "It may not trust the certificate of this machine. Check its log.",
    };

    private async Task<string> Refusal(HttpResponseMessage answer, CancellationToken cancel)
    {
        try
        {
            if (await answer.Content.ReadFromJsonAsync(JoinJson.Default.JoinProblem, cancel) is { Detail: { } detail } problem) return $"{_address} refuses: {detail} {problem.Hint}".TrimEnd();
        }
        catch (Exception e) when (e is System.Text.Json.JsonException or NotSupportedException)
        {
            // Not an answer of a region; the status says what there is to say.
        }

        return $"{_address} answers {(int)answer.StatusCode} {answer.ReasonPhrase}.";
    }

    private sealed class Opened : IAsyncDisposable
    {
        private readonly HttpClient _client;
        private readonly OpenBody _body;
        private readonly CancellationTokenSource _end = new();

        public Opened(HttpClient client, OpenBody body, MessageStream messages)
        {
            (_client, _body, Messages) = (client, body, messages);
            Ended = Run();
        }

        public MessageStream Messages { get; }

        public Task Ended { get; }

        public async ValueTask DisposeAsync()
        {
            await _end.CancelAsync();
            await Ended;
            _end.Dispose();
        }

        public void Cut()
        {
            try
            {
                _end.Cancel();
            }
            catch (ObjectDisposedException)
            {
                // It has ended.
            }
        }

        public async Task EndLater()
        {
            await TaskWait.EndsWithin(Ended, s_lastAnswers);
            await DisposeAsync();
        }

        private async Task Run()
        {
            await Messages.Run(_end.Token);
            _body.Close();
            _client.Dispose();
        }
    }

    /// <summary>A request body that stays open for what is still to be said.</summary>
    private sealed class OpenBody : HttpContent
    {
        private readonly TaskCompletionSource<Stream> _stream = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Stream> Stream => _stream.Task;

        public void Close() => _closed.TrySetResult();

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.FlushAsync();
            _stream.TrySetResult(stream);
            await _closed.Task;
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
