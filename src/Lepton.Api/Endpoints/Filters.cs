using System.Collections.Immutable;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Api.Endpoints;

/// <summary>Reads of filters that several lists share.</summary>
internal static class Filters
{
    /// <summary>States are written in any case and come out in their one spelling.</summary>
    /// <exception cref="LeptonException">One that is not known.</exception>
    public static ImmutableArray<string> States(string? text, IReadOnlyList<string> known)
    {
        const StringSplitOptions Clean = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        return string.IsNullOrEmpty(text) ? [] : [.. text.Split(',', Clean).Select(Known)];

        string Known(string given) =>
            known.FirstOrDefault(s => string.Equals(s, given, StringComparison.OrdinalIgnoreCase))
            ?? throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"state '{given}' is not known.",
                $"Use one of: {string.Join(", ", known)}.");
    }

    /// <exception cref="LeptonException">One that is not name=value.</exception>
    public static ImmutableSortedDictionary<string, string> Labels(string[] given)
    {
        if (given.Length == 0) return ImmutableSortedDictionary<string, string>.Empty;
        var labels = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var text in given)
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals < 1)
            {
                throw LeptonException.Of(
                    ProblemCodes.BadParameter, $"label '{text}' is not name=value.", "Write it as label=team=nlp.");
            }

            labels[text[..equals]] = text[(equals + 1)..];
        }

        return labels.ToImmutable();
    }
}
