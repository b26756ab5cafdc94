using Lepton.Door.Tests.Services;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Door.Tests.Callers;

public sealed class RateLimitsTests
{
    private const long Ann = 1;

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_key_may_use_a_minutes_requests_at_once_and_then_its_rate()
    {
        var (limits, rules) = (Silo(), new CallerRules { RequestsPerMinute = 2 });
        long[] Three() =>
            [.. Enumerable.Range(0, 3).Select(_ => limits.Enter(Ann, "", rules)?.RetryAfterSeconds ?? 0)];

        Assert.Equal([0, 0, 30], Three());
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal([0, 30, 30], Three());
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal([0, 0, 30], Three());
    }

    [Fact]
    public void Tokens_beyond_the_limit_delay_the_next_request_also_for_minutes()
    {
        var (limits, rules) = (Silo(), new CallerRules { TokensPerMinute = 60 });

        limits.Spend(Ann, rules, 299);

        Assert.Equal(240, limits.Enter(Ann, "", rules)?.RetryAfterSeconds);
        _time.Advance(TimeSpan.FromMinutes(3));
        Assert.Equal(60, limits.Enter(Ann, "", rules)?.RetryAfterSeconds);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(limits.Enter(Ann, "", rules));
    }

    [Theory]
    [InlineData(1, 3_550, 3_650)]
    [InlineData(3, 3_400, 3_800)]
    public void Silos_that_report_each_second_share_one_limit(int busy, int least, int most)
    {
        var (silos, rules) = (new[] { Silo(), Silo(), Silo() }, new CallerRules { RequestsPerMinute = 600 });
        var served = 0;
        for (var second = 0; second < 300; second++)
        {
            var uses = Array.ConvertAll(silos, silo => silo.AddTo(new("door", 1, 0), rules).Uses);
            var told = new ServiceDescription(
                null, new(default, default) { Uses = [.. uses.SelectMany(u => u)] }, [], []);
            foreach (var (silo, own) in silos.Zip(uses)) silo.Follow(told, own, rules);
            for (var i = 0; i < 50; i++, _time.Advance(TimeSpan.FromMilliseconds(20)))
            {
                served += silos.Take(busy).Count(silo => silo.Enter(Ann, "", rules) is null);
            }
        }

        Assert.InRange(served, least, most);
    }

    private RateLimits Silo() => new(TestDoor.Service, _time, () => { });
}
