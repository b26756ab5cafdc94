using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>A release archive that the machines of a pool download in the place of the region's own.</summary>
/// <param name="Platform"><c>linux-x64</c> or <c>linux-arm64</c>.</param>
public sealed record AgentArchiveEntry(string Platform, string Url, string Sha256)
{
    private static readonly string[] s_platforms = ["linux-x64", "linux-arm64"];

    internal static List<AgentArchiveEntry> Read(SettingsMap platforms)
    {
        var archives = new List<AgentArchiveEntry>();
        foreach (var platform in s_platforms)
        {
            if (platforms.Map(platform) is not { } map) continue;
            map.Require("url", "https://example.org/lepton.tar.gz").Require("sha256", "the output of sha256sum");
            archives.Add(new(platform, map.Text("url") ?? "", map.Text("sha256") ?? ""));
            map.Done();
        }

        platforms.Done();
        return archives;
    }

    internal void Check(string at, RegionConfigurationValidator.Found errors)
    {
        errors.Check(s_platforms.Contains(Platform), at, Platform, "linux-x64 or linux-arm64");
        errors.Check(PoolSection.IsUrl(Url), $"{at}.{Platform}.url", Url, "an http or https address");
        var isHash = Sha256.Length == 64 && Sha256.All(char.IsAsciiHexDigit);
        errors.Check(isHash, $"{at}.{Platform}.sha256", Sha256, "64 hexadecimal digits");
    }
}
