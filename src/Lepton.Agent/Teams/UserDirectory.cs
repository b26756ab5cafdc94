using System.Collections.Immutable;
using System.Globalization;
using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Teams;

/// <summary>Looks up users and groups through the system's name service, so LDAP counts too.</summary>
internal static class UserDirectory
{
    private const int NotFound = 2;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    /// <exception cref="IOException">There is no such user, or the name service does not answer.</exception>
    public static async Task<TeamUser> User(string name)
    {
        if (await Entry("passwd", name) is not [var known, _, var id, var group, _, var home, ..])
        {
            throw new IOException($"This machine has no user '{name}'.");
        }

        var groups = await EngineCall.Run("id", ["-G", "--", known], s_limit, CancellationToken.None);
        if (!groups.Ok) throw new IOException($"The groups of '{known}' cannot be listed: {groups.Why}");
        ImmutableArray<uint> all = [.. groups.Output.Split(' ', StringSplitOptions.TrimEntries).Select(Id)];
        return new TeamUser(known, Id(id), Id(group), all, home);
    }

    /// <exception cref="IOException">There is no such group, or the name service does not answer.</exception>
    public static async Task<uint> Group(string name) => await Entry("group", name) is [_, _, var id, ..]
        ? Id(id)
        : throw new IOException($"This machine has no group '{name}'.");

    /// <summary>No user and no group has this id.</summary>
    public static async Task<bool> IsFree(uint id) =>
        await Entry("passwd", $"{id}") is null && await Entry("group", $"{id}") is null;

    private static async Task<string[]?> Entry(string table, string key)
    {
        var said = await EngineCall.Run("getent", ["--", table, key], s_limit, CancellationToken.None);
        return said.Ok ? said.Output.TrimEnd('\n').Split(':')
            : said.Code == NotFound ? null
            : throw new IOException($"`getent {table} {key}` failed: {said.Why}");
    }

    private static uint Id(string text) => uint.Parse(text, CultureInfo.InvariantCulture);
}
