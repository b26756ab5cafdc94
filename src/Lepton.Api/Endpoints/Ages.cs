using System.Globalization;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Api.Endpoints;

/// <summary>Reads a moment as people write it: a time, or how long ago it was.</summary>
internal static class Ages
{
    /// <summary>Null: none was given.</summary>
    /// <exception cref="LeptonException">Neither a time nor an age.</exception>
    public static DateTimeOffset? Time(string parameter, string? text, DateTimeOffset now)
    {
        if (string.IsNullOrWhiteSpace(text)) return null;
        text = text.Trim();
        if (int.TryParse(text.AsSpan(0, text.Length - 1), NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            TimeSpan? age = char.ToLowerInvariant(text[^1]) switch
            {
                's' => TimeSpan.FromSeconds(count),
                'm' => TimeSpan.FromMinutes(count),
                'h' => TimeSpan.FromHours(count),
                'd' => TimeSpan.FromDays(Math.Min(count, 36_500)),
                _ => null,
            };
            if (age is { } past) return now - past;
        }

        // A plus of the address bar comes as a space.
        if (DateTimeOffset.TryParse(text.Replace(' ', '+'), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            || DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time))
        {
            return time.ToUniversalTime();
        }

        throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"{parameter} '{text}' is not a time.",
            "Write 30m, 12h or 7d, or a time such as 2026-11-23T20:00:00Z.");
    }
}
