using System.Text.RegularExpressions;

namespace Lepton.Tests.Shared;

/// <summary>The manual's HAProxy file, with addresses on loopback.</summary>
internal static class ExampleBalancer
{
    /// <summary>Writes the file, and returns the arguments for HAProxy. Callers use plain HTTP.</summary>
    /// <param name="authority">The fleet's CA certificate; null: the regions use plain HTTP too.</param>
    public static string[] Arguments(string folder, int port, IReadOnlyList<int> regions, string? authority)
    {
        var text = File.ReadAllText(RepositoryRoot.PathOf("infra", "examples", "services", "haproxy.cfg"));
        text = Regex.Replace(text, "bind .*", $"bind 127.0.0.1:{port}");
        var next = 0;
        text = Regex.Replace(text, @"(?m)^( +server \S+) \S+", line => $"{line.Groups[1]} 127.0.0.1:{regions[next++]}");
        text = authority is null
            ? Regex.Replace(text, "default-server ssl.*| verifyhost.*", "")
            : text.Replace("/etc/haproxy/authority.pem", authority, StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(folder, "haproxy.cfg"), text);
        return ["-db", "-q", "-n", "2000", "-f", Path.Combine(folder, "haproxy.cfg")];
    }
}
