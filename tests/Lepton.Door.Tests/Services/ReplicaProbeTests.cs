using System.Collections.Immutable;
using System.Net;
using Lepton.Agent.Serving;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Door.Tests.Services;

/// <summary>When an agent takes a replica for ready, and when for failed. The test plays program and clock.</summary>
public sealed class ReplicaProbeTests : HttpMessageHandler
{
    private readonly FakeTimeProvider _time = new();
    private readonly LocalReplica _replica = new(61_000, _ => { });
    private Func<HttpStatusCode> _program = () => HttpStatusCode.OK;
    private bool _ownsPort = true;
    private readonly List<string?> _seen = [];
    private string? _sent;

    [Theory]
    [InlineData("loads", "GET /health answers 503")]
    [InlineData("closed", "nothing listens on 127.0.0.1:61000, which is its ${port}")]
    [InlineData("foreign", "another program listens on its port 61000")]
    public async Task A_replica_has_until_its_limit_to_become_ready(string program, string words)
    {
        _ownsPort = program != "foreign";
        if (program == "loads") _program = () => HttpStatusCode.ServiceUnavailable;
        if (program == "closed") _program = () => throw new HttpRequestException(HttpRequestError.ConnectionError);
        var failed = Probe();

        await Pass(599, failed);
        Assert.False(failed.IsCompleted || _replica.IsReady);
        await Pass(3, failed);

        Assert.Equal($"not ready within 600 s: {words}", await failed);
    }

    [Fact]
    public async Task A_busy_replica_may_miss_its_probes_and_one_that_answers_nobody_fails()
    {
        var (failed, isBusy) = (Probe(), true);
        await Pass(1, failed);
        _program = () =>
        {
            if (isBusy) _replica.Answered();
            throw new HttpRequestException(HttpRequestError.ResponseEnded);
        };

        await Pass(900, failed);
        Assert.True(_replica.IsReady);
        isBusy = false;
        await Pass(100, failed);
        Assert.False(failed.IsCompleted || _replica.IsReady);
        await Pass(25, failed);

        Assert.StartsWith("no answer for 120 s", await failed);
    }

    [Fact]
    public async Task A_probe_sends_its_body_and_the_time_for_loading_ends_with_the_first_readiness()
    {
        var failed = Probe(new ReplicaSpec("chat", "/v1/completions", TimeSpan.FromMinutes(10))
        {
            ReadyBody = "hi",
            ReadyHeaders = ImmutableSortedDictionary<string, string>.Empty.Add("X-A", "b").Add("Content-Type", "a/b"),
            FailAfter = TimeSpan.FromSeconds(30),
        });
        await Pass(1, failed);
        _program = () => HttpStatusCode.ServiceUnavailable;

        await Pass(35, failed);

        Assert.Equal("X-A: b\na/b 2", _sent);
        Assert.Equal(["POST /v1/completions answers 503"], _seen);
        Assert.Equal($"not ready for 30 s: {_seen[0]}", await failed);
    }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        _sent = $"{request.Headers}{request.Content?.Headers.ContentType} {request.Content?.Headers.ContentLength}";
        return Task.FromResult(new HttpResponseMessage(_program()));
    }

    /// <summary>Without a context, the probe goes on within each step of the clock.</summary>
    private Task<string> Probe(ReplicaSpec? spec = null)
    {
        SynchronizationContext.SetSynchronizationContext(null);
        spec ??= new ReplicaSpec("chat", "/health", TimeSpan.FromMinutes(10));
        return new ReplicaProbe(_replica, spec, new HttpMessageInvoker(this), () => _ownsPort, _time)
            .Run(_seen.Add, default);
    }

    private Task Pass(int seconds, Task failed) => Task.Run(() =>
    {
        for (var step = 0; step < seconds * 2 && !failed.IsCompleted; step++) _time.Advance(TimeSpan.FromSeconds(0.5));
    });
}
