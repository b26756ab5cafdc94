using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Spot;

/// <summary>Polls for the spot notice of the machine until it comes. A poll that fails is no notice.</summary>
/// <param name="time">The wall clock, in which the clouds name their times.</param>
internal sealed class NoticeWatch(NoticeAddress address, TimeProvider time, ILogger log)
{
    public static readonly TimeSpan PollEvery = TimeSpan.FromSeconds(1);

    /// <summary>A time that has passed may be the fault of a clock, so tasks still get their signal.</summary>
    public static readonly TimeSpan LeastTime = TimeSpan.FromSeconds(10);

    private const int LongestAnswer = 1 << 20;

    private static readonly TimeSpan s_pollTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_lastPollTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The notice has come.</summary>
    public bool IsNoticed { get; private set; }

    /// <summary>Calls back once, with the time that the machine has left.</summary>
    public Task Run(Action<TimeSpan> noticed, CancellationToken cancel) => Poll(noticed, repeats: true, cancel);

    /// <summary>Polls once more. Google begins the shutdown with the notice, so SIGTERM can come first.</summary>
    public async Task PollNow(Action<TimeSpan> noticed)
    {
        using var limit = new CancellationTokenSource(s_lastPollTimeout, time);
        if (!IsNoticed) await Poll(noticed, repeats: false, limit.Token);
    }

    private async Task Poll(Action<TimeSpan> noticed, bool repeats, CancellationToken cancel)
    {
        // A proxy would answer for its own machine.
        using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        using var http = new HttpClient(handler)
        {
            BaseAddress = address.Base,
            Timeout = s_pollTimeout,
            MaxResponseContentBufferSize = LongestAnswer,
        };
        var source = SourceOn(http);
        var answers = true;
        while (!cancel.IsCancellationRequested)
        {
            try
            {
                if (await source.Ask(cancel) is { } left)
                {
                    if (left < LeastTime) left = LeastTime;
                    IsNoticed = true;
                    SpotEvents.Noticed(log, (int)left.TotalSeconds);
                    noticed(left);
                    return;
                }

                if (!answers) SpotEvents.Answers(log, address.Base);
                answers = true;
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException
                or SocketException or JsonException or FormatException or InvalidOperationException
                or KeyNotFoundException)
            {
                if (answers && !cancel.IsCancellationRequested) SpotEvents.Silent(log, address.Base, failure.Message);
                answers = false;
            }

            if (!repeats) return;
            await Task.Delay(PollEvery, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private INoticeSource SourceOn(HttpClient http) => address.Protocol switch
    {
        NoticeProtocol.Gce => new GceNotices(http),
        NoticeProtocol.Azure => new AzureNotices(http, time),
        _ => new Ec2Notices(http, time),
    };
}
