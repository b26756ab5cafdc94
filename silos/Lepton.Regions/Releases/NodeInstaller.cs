using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Lepton.Hosting.Pools;
using Lepton.Identity;

namespace Lepton.Regions.Releases;

/// <summary>Gives Lepton to an invited machine that does not have it.</summary>
/// <remarks>
/// The machine does not trust the region's authority yet. So the command holds the hash of a script, and the script
/// holds the hashes of the archives.
/// </remarks>
/// <param name="installation">The folder of the release that this silo runs from, if it does.</param>
/// <param name="archives">The folder in which the operator may put release archives.</param>
internal sealed class NodeInstaller(string installation, string archives) : IRegionRelease
{
    public const string ScriptName = "install.sh";

    private static readonly string[] s_platforms = ["linux-x64", "linux-arm64"];

    private readonly ConcurrentDictionary<string, (string Stamp, string Hash)> _hashes = new();

    public static string Version { get; } = typeof(NodeInstaller).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    public static string OwnPlatform => $"linux-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();

    /// <summary>In a release, the silo is in <c>local/silo</c>.</summary>
    public static NodeInstaller OfThisSilo(string dataFolder) =>
        new(Path.GetFullPath("../..", AppContext.BaseDirectory), Path.Combine(dataFolder, "releases"));

    public NodeArchive? Archive(string platform) => !s_platforms.Contains(platform)
        ? null
        : NodeArchive.OfFile(Path.Combine(archives, $"lepton-{Version}-{platform}.tar.gz"))
            ?? (platform == OwnPlatform ? NodeArchive.OfInstallation(installation) : null);

    /// <summary>Returns the line for the new machine's shell, or null if there is no archive.</summary>
    public async Task<string?> Command(Invitation invitation)
    {
        if (await Script(invitation.Address, invitation.Ticket) is not { } script) return null;
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(script)));
        var folder = JoinRoutes.ReleaseFolder(invitation.Address, invitation.Ticket);
        return $"sh -c 's=$(curl -fgksS \"{folder}{ScriptName}\")"
            + $" && [ \"$(printf %s \"$s\" | sha256sum)\" = \"{hash}  -\" ]"
            + " || { echo \"The installer is unreachable, expired or changed.\" >&2; exit 2; };"
            + $" eval \"$s\"' lepton '{invitation}'";
    }

    /// <summary>Returns null if there is no archive. The text ends without a line break, as a shell reads it.</summary>
    public async Task<string?> Script(Uri region, string ticket)
    {
        using var template = new StreamReader(typeof(NodeInstaller).Assembly.GetManifestResourceStream(ScriptName)!);
        var script = new StringBuilder((await template.ReadToEndAsync()).ReplaceLineEndings("\n").TrimEnd());
        script.Replace("@ADDRESS@", JoinRoutes.ReleaseFolder(region, ticket)).Replace("@VERSION@", Version);
        var hashes = await Hashes();
        foreach (var platform in s_platforms) script.Replace($"@{platform}@", hashes.GetValueOrDefault(platform));
        return hashes.Count > 0 ? script.ToString() : null;
    }

    public async Task<IReadOnlyDictionary<string, string>> Hashes()
    {
        var hashes = new Dictionary<string, string>();
        foreach (var platform in s_platforms)
        {
            if (await Hash(platform) is { } hash) hashes[platform] = hash;
        }

        return hashes;
    }

    private async Task<string?> Hash(string platform)
    {
        try
        {
            if (Archive(platform) is not { } archive) return null;
            if (!_hashes.TryGetValue(platform, out var known) || known.Stamp != archive.Stamp)
            {
                _hashes[platform] = known = (archive.Stamp, await archive.ComputeHash());
            }

            return known.Hash;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The invitation still serves a machine that has Lepton.
            await Console.Error.WriteLineAsync($"The release for {platform} cannot be read: {failure.Message}");
            return null;
        }
    }
}
