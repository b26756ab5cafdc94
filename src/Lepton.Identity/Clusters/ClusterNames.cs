using System.Security.Cryptography;
using System.Text;

namespace Lepton.Identity;

/// <summary>
/// Lepton's names for the nodes of a Kubernetes cluster: <c>CLUSTER--NODE</c>. No cluster's name has two dashes in a
/// row, so a node's name belongs to one cluster at most.
/// </summary>
internal static class ClusterNames
{
    public const string Rule = "lower-case letters, digits and single '-' between them, at most 20";

    private const string Between = "--";
    private const int Longest = 20;
    private const int HashBytes = 5;

    public static bool IsCluster(string? name) =>
        MachineName.IsPart(name) && name!.Length <= Longest && !name.Contains(Between, StringComparison.Ordinal);

    /// <summary>The cluster under whose prefix a node's name stands; null: none.</summary>
    public static string? ClusterOf(string node) =>
        MachineName.IsPart(node) && node.IndexOf(Between, StringComparison.Ordinal) is > 0 and var at
            ? node[..at]
            : null;

    /// <summary>A name that has dots or is too long is changed, and a hash keeps it apart from all others.</summary>
    public static string NodeOf(string cluster, string kubernetesName)
    {
        var whole = cluster + Between + kubernetesName;
        if (MachineName.IsPart(whole)) return whole;
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(kubernetesName)), 0, HashBytes);
        var plain = string.Concat(whole.Select(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) ? c : '-'));
        return $"{plain[..Math.Min(plain.Length, MachineName.Longest - hash.Length - 1)]}-{hash}";
    }
}
