using System.Collections.Immutable;
using Lepton.Agent.Link;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Agent.Tests.Link;

/// <summary>Heartbeats as deltas, against a silo that puts them together again.</summary>
public sealed class BeatSenderTests
{
    private static readonly NodeId s_node = new(new("us-east"), "n1");
    private static readonly NodeSpec s_spec = new(new(1, 1), [], ImmutableSortedDictionary<string, string>.Empty, "");
    private static readonly DeviceLoad s_busy = new("gpu", default, 50, 1, 60, 1, new(false, null, null, null));

    private readonly FakeTimeProvider _time = new();
    private readonly BeatSender _sender;
    private AgentBeat _beat = new(s_node, 1, 0, s_spec, [Attempt(0)], false) { Loads = [s_busy] };
    private TimeSpan? _metricsEvery = TimeSpan.FromSeconds(30);
    private AgentBeat? _atSilo;
    private Message? _sent;
    private bool _losesReply;

    public BeatSenderTests() => _sender = new BeatSender(Silo, _time);

    [Fact]
    public async Task Metrics_wait_until_they_are_due()
    {
        await Send(_beat);
        var used = Attempt(0) with { Usage = new(1, null, null, false) };

        await Send(_beat with { Loads = [s_busy with { KernelPercent = 70 }], Attempts = [used] });
        Assert.Equal(new BeatDelta(2, null), _sent);

        _time.Advance(_metricsEvery!.Value);
        await Send(_beat);
        Assert.Equal((70, used), (_atSilo!.Loads[0].KernelPercent, _atSilo.Attempts[0]));
    }

    [Theory]
    [InlineData(0.0, false)]
    [InlineData(null, false)]
    [InlineData(50.0, true)]
    public async Task A_device_that_falls_idle_or_fails_is_told_at_once(double? kernels, bool isLost)
    {
        await Send(_beat);
        var load = s_busy with { KernelPercent = kernels, Reading = new(isLost, null, null, null) };

        await Send(_beat with { Loads = [load] });

        Assert.Equal(load, _atSilo!.Loads[0]);
    }

    [Fact]
    public async Task A_silo_that_asks_for_no_deltas_gets_whole_heartbeats()
    {
        _metricsEvery = null;
        await Send(_beat);
        await Send(_beat);

        Assert.Same(_beat, _sent);
    }

    [Fact]
    public async Task The_silo_knows_what_the_agent_holds_through_lost_replies_and_new_connections()
    {
        var (random, deltas) = (new Random(1), 0);
        for (var i = 1; i <= 2_000; i++)
        {
            var held = _beat.Attempts.Where(_ => random.Next(8) > 0)
                .Select(one => random.Next(5) == 0 ? one with { IsPaused = !one.IsPaused } : one);
            if (random.Next(10) == 0) _atSilo = null;
            _losesReply = random.Next(10) == 0;

            await Send(_beat with
            {
                Attempts = [.. random.Next(2) == 0 ? held : held.Append(Attempt(i))],
                LeaseLeft = TimeSpan.FromSeconds(random.Next(15)),
                StartsNothing = _beat.StartsNothing ^ (random.Next(20) == 0),
            });

            Assert.Equal(_beat.Attempts.ToArray(), _atSilo!.Attempts.ToArray());
            Assert.Equal(_beat, _atSilo with { Attempts = _beat.Attempts });
            if (_sent is BeatDelta) deltas++;
        }

        Assert.InRange(deltas, 1_400, 1_700);
    }

    private static AgentAttempt Attempt(int index) =>
        new(new(new(new(s_node.Region, "j"), index), 1), default, TaskPhase.Running, null, null, []);

    private Task<Reply> Send(AgentBeat beat) =>
        _sender.Send(_beat = beat with { Sequence = beat.Sequence + 1 }, CancellationToken.None);

    private Task<Reply> Silo(Message message, CancellationToken cancel)
    {
        (_sent, _atSilo) = (message, message as AgentBeat ?? ((BeatDelta)message).ApplyTo(_atSilo));
        return Task.FromResult<Reply>(_atSilo is null ? WantFull.Please
            : _losesReply ? new Unanswered("lost")
            : new LeaseReply(default, _atSilo.Sequence, default, [], [], [], default) { MetricsEvery = _metricsEvery });
    }
}
