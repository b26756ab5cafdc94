using System.Text.RegularExpressions;

namespace Lepton.Model;

/// <summary>Reads <c>progressPattern</c> in the same way at the submit and on the node.</summary>
internal static class ProgressPatterns
{
    public const string Step = "step";
    public const string Total = "total";

    /// <summary>Python's way to name a group works too. A match takes linear time, whatever the pattern.</summary>
    /// <exception cref="ArgumentException">It is no regular expression.</exception>
    /// <exception cref="NotSupportedException">It needs backtracking, or is too large.</exception>
    public static Regex Parse(string pattern) => new(
        pattern.Replace("(?P<", "(?<", StringComparison.Ordinal),
        RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        TimeSpan.FromSeconds(1));
}
