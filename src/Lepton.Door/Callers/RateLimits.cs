using Lepton.Model;

namespace Lepton.Door;

/// <summary>Keeps a leaky bucket of one minute for the requests and the tokens of each caller of a service.</summary>
internal sealed class RateLimits(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(ServiceId, string), Bucket> _buckets = [];
    private long _sweptAt = time.GetTimestamp();

    /// <summary>Counts a request, or returns its refusal.</summary>
    public DoorRefusal? Enter((ServiceId Service, string Name) caller, CallerRules rules)
    {
        if (rules is { RequestsPerMinute: null, TokensPerMinute: null }) return null;
        double forRequests, forTokens;
        lock (_gate)
        {
            var bucket = BucketOf(caller, rules);
            forRequests = SecondsUntilFree(bucket.Requests, rules.RequestsPerMinute);
            forTokens = SecondsUntilFree(bucket.Tokens, rules.TokensPerMinute);
            if (forRequests <= 0 && forTokens <= 0)
            {
                bucket.Requests++;
                return null;
            }
        }

        var seconds = (long)Math.Ceiling(Math.Max(forRequests, forTokens));
        var (what, limit) = forTokens > forRequests
            ? ("tokens", rules.TokensPerMinute)
            : ("requests", rules.RequestsPerMinute);
        var detail = $"{caller.Name} has reached rateLimit.{what} of service {caller.Service}, {limit} a minute.";
        return new(429, "RateLimitExceeded", detail, $"Try again in {seconds} s.") { RetryAfterSeconds = seconds };
    }

    /// <summary>Tokens are known only from the answer, so they may exceed the limit and delay later requests.</summary>
    public void Spend((ServiceId, string) caller, CallerRules rules, long tokens)
    {
        if (rules.TokensPerMinute is null) return;
        lock (_gate) BucketOf(caller, rules).Tokens += tokens;
    }

    private static double SecondsUntilFree(double used, int? limit) => (used + 1 - limit) * 60 / limit ?? 0;

    private Bucket BucketOf((ServiceId, string) caller, CallerRules rules)
    {
        var now = time.GetTimestamp();
        if (time.GetElapsedTime(_sweptAt, now).TotalMinutes >= 1)
        {
            _sweptAt = now;
            foreach (var (name, old) in _buckets)
            {
                if (Leak(old, now) is { Requests: 0, Tokens: 0 }) _buckets.Remove(name);
            }
        }

        if (!_buckets.TryGetValue(caller, out var bucket)) _buckets[caller] = bucket = new Bucket(rules, now);
        bucket.Rules = rules;
        return Leak(bucket, now);
    }

    private Bucket Leak(Bucket bucket, long now)
    {
        var minutes = time.GetElapsedTime(bucket.At, now).TotalMinutes;
        bucket.Requests = Math.Max(0, bucket.Requests - (minutes * bucket.Rules.RequestsPerMinute) ?? 0);
        bucket.Tokens = Math.Max(0, bucket.Tokens - (minutes * bucket.Rules.TokensPerMinute) ?? 0);
        bucket.At = now;
        return bucket;
    }

    private sealed class Bucket(CallerRules rules, long at)
    {
        public CallerRules Rules { get; set; } = rules;

        public long At { get; set; } = at;

        public double Requests { get; set; }

        public double Tokens { get; set; }
    }
}
