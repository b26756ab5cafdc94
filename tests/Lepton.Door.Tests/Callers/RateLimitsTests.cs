using Lepton.Door.Tests.Services;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Door.Tests.Callers;

public sealed class RateLimitsTests
{
    private static readonly (ServiceId, string) s_ann = (TestDoor.Service, "nlp/ann");

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_key_may_use_a_minutes_requests_at_once_and_then_its_rate()
    {
        var (limits, rules) = (new RateLimits(_time), new CallerRules { RequestsPerMinute = 2 });
        long[] Three() => [.. Enumerable.Range(0, 3).Select(_ => limits.Enter(s_ann, rules)?.RetryAfterSeconds ?? 0)];

        Assert.Equal([0, 0, 30], Three());
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal([0, 30, 30], Three());
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal([0, 0, 30], Three());
    }

    [Fact]
    public void Tokens_beyond_the_limit_delay_the_next_request_also_for_minutes()
    {
        var (limits, rules) = (new RateLimits(_time), new CallerRules { TokensPerMinute = 60 });

        limits.Spend(s_ann, rules, 299);

        Assert.Equal(240, limits.Enter(s_ann, rules)?.RetryAfterSeconds);
        _time.Advance(TimeSpan.FromMinutes(3));
        Assert.Equal(60, limits.Enter(s_ann, rules)?.RetryAfterSeconds);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(limits.Enter(s_ann, rules));
    }
}
