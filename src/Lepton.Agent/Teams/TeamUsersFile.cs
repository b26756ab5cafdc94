using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace Lepton.Agent.Teams;

/// <summary>Which Unix users the tasks of teams run as, by the machine's own file.</summary>
internal sealed record TeamUsersFile
{
    private const uint LowestId = 1_000;

    /// <summary>The ids for teams that are not named. The default lies below the subordinate ids.</summary>
    public (uint First, uint Last) Range { get; init; } = (70_000, 79_999);

    /// <summary>Groups that all tasks are in, such as those that own device files.</summary>
    public ImmutableArray<string> Groups { get; init; } = [];

    /// <summary>Existing users, by name or id.</summary>
    public ImmutableDictionary<TenantId, string> Teams { get; init; } = ImmutableDictionary<TenantId, string>.Empty;

    /// <summary>Returns null after it has added an error.</summary>
    public static TeamUsersFile? Read(string path, List<string> errors)
    {
        try
        {
            var isOpen = !OperatingSystem.IsWindows()
                && (File.GetUnixFileMode(path) & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) != 0;
            return isOpen
                ? throw new IOException("others than its owner may write it. Run `chmod go-w` on it")
                : Parse(File.ReadAllText(path));
        }
        catch (YamlException wrong)
        {
            errors.Add(
                $"--team-users {path}, line {wrong.Start.Line}: a map with range, groups and teams is needed, as in "
                + "{range: 70000-79999, groups: [video], teams: {vision: svc-vision}}.");
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or FormatException)
        {
            errors.Add($"--team-users {path} cannot be used: {wrong.Message}");
        }

        return null;
    }

    private static TeamUsersFile Parse(string text)
    {
        var reader = new DeserializerBuilder()
            .WithNamingConvention(CamelCaseNamingConvention.Instance)
            .WithDuplicateKeyChecking()
            .Build();
        var said = reader.Deserialize<Written?>(text) ?? new Written();
        var usual = new TeamUsersFile();
        return new TeamUsersFile
        {
            Range = said.Range is { } range ? RangeOf(range) : usual.Range,
            Groups = [.. (said.Groups ?? []).Select(group => group ?? "")],
            Teams = (said.Teams ?? []).ToImmutableDictionary(team => new TenantId(team.Key), team => team.Value ?? ""),
        };
    }

    private static (uint, uint) RangeOf(string text) =>
        text.Split('-', StringSplitOptions.TrimEntries).Select(IdOf).ToArray() is [>= LowestId and var first, var last]
        && first <= last
            ? (first, last)
            : throw new FormatException($"range is '{text}'. Write two ids from {LowestId} on, as in 70000-79999.");

    private static uint IdOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? (uint)id : 0;

    private sealed class Written
    {
        public string? Range { get; set; }

        public List<string?>? Groups { get; set; }

        public Dictionary<string, string?>? Teams { get; set; }
    }
}
