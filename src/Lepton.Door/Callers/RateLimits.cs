using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Keeps a leaky bucket of one minute for the requests and the tokens of each caller of a service.</summary>
/// <remarks>
/// All silos share a caller's bucket. Each reports the part that it has filled, and lets that part leak by its share
/// of the whole. So a lost or repeated report does no lasting harm.
/// </remarks>
/// <param name="burst">Is called when the other silos should hear of a caller before the next report.</param>
internal sealed class RateLimits(ServiceId service, TimeProvider time, Action burst)
{
    /// <summary>A silo reports the callers that are nearest to their limits.</summary>
    private const int MostReported = 2_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, Bucket> _buckets = [];
    private bool _hasBurst;

    /// <summary>Returns the bucket of a caller. Its name does not leave the silo.</summary>
    public static long IdOf(string caller) => BitConverter.ToInt64(SHA256.HashData(Encoding.UTF8.GetBytes(caller)));

    /// <summary>Counts a request, or returns its refusal.</summary>
    public DoorRefusal? Enter(long caller, string name, CallerRules rules)
    {
        if (rules is { RequestsPerMinute: null, TokensPerMinute: null }) return null;
        double forRequests, forTokens;
        lock (_gate)
        {
            var bucket = BucketOf(caller, rules);
            (forRequests, forTokens) = (bucket.Requests.SecondsUntilFree, bucket.Tokens.SecondsUntilFree);
            if (forRequests <= 0 && forTokens <= 0)
            {
                Add(bucket.Requests, 1);
                return null;
            }
        }

        var seconds = (long)Math.Ceiling(Math.Max(forRequests, forTokens));
        var (what, limit) = forTokens > forRequests
            ? ("tokens", rules.TokensPerMinute)
            : ("requests", rules.RequestsPerMinute);
        var detail = $"{name} has reached rateLimit.{what} of service {service}, {limit} a minute.";
        return new(429, "RateLimitExceeded", detail, $"Try again in {seconds} s.") { RetryAfterSeconds = seconds };
    }

    /// <summary>Tokens are known only from the answer, so they may exceed the limit and delay later requests.</summary>
    public void Spend(long caller, CallerRules rules, long tokens)
    {
        if (rules.TokensPerMinute is null) return;
        lock (_gate) Add(BucketOf(caller, rules).Tokens, tokens);
    }

    /// <summary>Writes OpenAI's <c>x-ratelimit-*</c> headers.</summary>
    public void Describe(long caller, CallerRules rules, IHeaderDictionary headers)
    {
        if (rules is { RequestsPerMinute: null, TokensPerMinute: null }) return;
        lock (_gate)
        {
            var bucket = BucketOf(caller, rules);
            bucket.Requests.Describe("requests", headers);
            bucket.Tokens.Describe("tokens", headers);
        }
    }

    /// <summary>Adds this silo's part of each bucket to a report, and forgets the empty ones.</summary>
    public ReportLoad AddTo(ReportLoad report, CallerRules? rules)
    {
        lock (_gate)
        {
            foreach (var (caller, bucket) in _buckets)
            {
                bucket.Requests.Unreported = bucket.Tokens.Unreported = 0;
                if (rules is null || BucketOf(caller, rules).Fill <= 0) _buckets.Remove(caller);
            }

            var uses = _buckets.OrderByDescending(one => one.Value.Fill)
                .Select(one => new CallerUse(one.Key, one.Value.Requests.Own, one.Value.Tokens.Own))
                .Where(use => use.Requests + use.Tokens > 0);
            (report, _hasBurst) = (report with { Uses = [.. uses.Take(MostReported)], HasBurst = _hasBurst }, false);
            return report;
        }
    }

    /// <summary>Takes the other silos' parts from the answer to a report.</summary>
    /// <param name="reported">This silo's own parts, which the answer includes.</param>
    public void Follow(ServiceDescription told, ImmutableArray<CallerUse> reported, CallerRules? rules)
    {
        if (rules is null) return;
        var all = told.Peers.Where(peer => peer.Age < PeerRoutes.Silence).Select(peer => peer.Status)
            .Append(told.Status).SelectMany(status => status.Uses.OrEmpty())
            .Concat(reported.OrEmpty().Select(own => new CallerUse(own.Caller, -own.Requests, -own.Tokens)))
            .ToLookup(use => use.Caller);
        lock (_gate)
        {
            foreach (var parts in all)
            {
                // The part of a silo that has stopped leaks away like any other.
                var bucket = BucketOf(parts.Key, rules);
                bucket.Requests.Others = Math.Max(bucket.Requests.Others, parts.Sum(part => part.Requests));
                bucket.Tokens.Others = Math.Max(bucket.Tokens.Others, parts.Sum(part => part.Tokens));
            }
        }
    }

    private void Add(Level level, long amount)
    {
        (level.Own, level.Unreported) = (Math.Max(0, level.Own + amount), level.Unreported + amount);
        if (_hasBurst || level.Limit is not { } limit || level.Unreported < Math.Max(2, limit / 20)) return;
        _hasBurst = true;
        burst();
    }

    private Bucket BucketOf(long caller, CallerRules rules)
    {
        var now = time.GetTimestamp();
        if (!_buckets.TryGetValue(caller, out var bucket)) _buckets[caller] = bucket = new Bucket { At = now };
        var minutes = time.GetElapsedTime(bucket.At, now).TotalMinutes;
        bucket.Requests.Leak(minutes, rules.RequestsPerMinute);
        bucket.Tokens.Leak(minutes, rules.TokensPerMinute);
        bucket.At = now;
        return bucket;
    }

    private sealed class Bucket
    {
        public long At { get; set; }

        public Level Requests { get; } = new();

        public Level Tokens { get; } = new();

        public double Fill => Math.Max(Requests.Used / Requests.Limit ?? 0, Tokens.Used / Tokens.Limit ?? 0);
    }

    private sealed class Level
    {
        public int? Limit { get; private set; }

        public double Own { get; set; }

        public double Others { get; set; }

        public long Unreported { get; set; }

        public double Used => Own + Others;

        public double SecondsUntilFree => (Used + 1 - Limit) * 60 / Limit ?? 0;

        public void Leak(double minutes, int? limit)
        {
            var left = Math.Max(0, Used - (minutes * limit) ?? 0);
            Others = left > 0 ? Others * left / Used : 0;
            (Own, Limit) = (Math.Max(0, left - Others), limit);
        }

        public void Describe(string what, IHeaderDictionary headers)
        {
            if (Limit is not { } limit) return;
            var (seconds, plain) = ((long)Math.Ceiling(Used * 60 / limit), CultureInfo.InvariantCulture);
            headers[$"x-ratelimit-limit-{what}"] = limit.ToString(plain);
            headers[$"x-ratelimit-remaining-{what}"] = ((long)Math.Max(0, limit - Used)).ToString(plain);
            headers[$"x-ratelimit-reset-{what}"] = seconds < 60 ? $"{seconds}s" : $"{seconds / 60}m{seconds % 60}s";
        }
    }
}
