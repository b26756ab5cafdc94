using Lepton.Client.Wire;
using Lepton.Model;
using static System.FormattableString;

namespace Lepton.Server.Pools;

/// <summary>Says what is wrong with a pool, in the same words for command line, doctor and dashboard.</summary>
internal static class PoolProblems
{
    /// <summary>A provider's words are cut to this length in a sentence. Their own field has them whole.</summary>
    private const int LongestQuote = 300;

    /// <param name="pool">The pool, without its problems.</param>
    /// <param name="isOutOfBudget">Its monthly budget cannot pay for a further machine.</param>
    public static IEnumerable<PoolProblem> Of(PoolDetail pool, bool isOutOfBudget)
    {
        var name = $"{pool.Name} in {pool.Region}";
        if (pool.State == PoolDetail.Removed)
        {
            yield return Problem(
                $"Pool {name} has left the region file and still has {Counted.Of(pool.Size, "machine")}, "
                + Invariant($"at ${pool.UsdPerHour:0.00} an hour."),
                "Put it back with its provider and max: 0, and restart the silo.");

            // Its provider is not known, so all else follows from this.
            yield break;
        }

        if (pool.ProviderError is { } error)
        {
            yield return Problem(
                $"Pool {name} has trouble with its provider{Quote(error)}",
                "Check the provider's command or credentials, and the silo's log. The pool repeats the call.");
        }

        if (pool.PausedUntil is { } until)
        {
            yield return Problem(
                Invariant($"Pool {name} launches nothing until {until.UtcDateTime:yyyy-MM-dd HH:mm} UTC, ")
                + "because its new machines failed.",
                "Check that a new machine starts its agent, reaches the region and has its type's devices. "
                + "Look for NodeUnhealthy events too. If it only boots slowly, raise joinWithin.");
        }

        if (pool.Budget is { MonthlyUsd: { } monthly } budget && (isOutOfBudget || budget.LeftUsd == 0))
        {
            var result = budget.OnExceed == "warn" ? "continues to launch machines" : "launches no more machines";
            yield return Problem(
                Invariant($"Pool {name} has spent ${pool.SpentUsd:0.00} of its monthly ${monthly:0.00}, and {result}."),
                Invariant($"Raise its budget, or wait until {budget.RenewsAt?.UtcDateTime:yyyy-MM-dd}."));
        }

        // A lack of capacity passes by itself, so it is nobody's problem.
        foreach (var offer in pool.Avoided.Where(offer => offer.Outcome != nameof(ProviderOutcome.NoCapacity)))
        {
            var what = offer.Market == nameof(Market.Spot) ? $"{offer.Type} (spot)" : offer.Type;
            yield return offer.Outcome == nameof(ProviderOutcome.Quota)
                ? Problem(
                    $"Pool {name} has reached the provider's quota for {what}{Quote(offer.Message)}",
                    "Ask the provider for a higher quota, or add another type to the pool.")
                : Problem(
                    $"Pool {name} avoids {what} after a failed launch{Quote(offer.Message)}",
                    "Check the type, the provider's settings and permissions, and the log of the machine.");
        }
    }

    private static PoolProblem Problem(string message, string advice) => new() { Message = message, Advice = advice };

    /// <summary>Ends a sentence with a provider's words, on one line.</summary>
    private static string Quote(string words)
    {
        var line = string.Join(' ', words.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)).TrimEnd('.');
        return line == "" ? "."
            : line.Length <= LongestQuote ? $": {line}."
            : $": {line[..(char.IsLowSurrogate(line[LongestQuote]) ? LongestQuote - 1 : LongestQuote)]}...";
    }
}
