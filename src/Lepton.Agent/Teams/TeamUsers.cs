using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;
using Lepton.Identity;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Teams;

/// <summary>Gives each team its Unix user: the one that the file names, or an id from the range.</summary>
/// <remarks>
/// An id follows from the team's name, so that it is the same on most nodes. A team's home folder belongs to its id,
/// and is the record that keeps the id from other teams after a restart.
/// </remarks>
internal sealed class TeamUsers
{
    private readonly Lock _gate = new();
    private readonly string _homes;
    private readonly (uint First, uint Last) _range;
    private readonly ImmutableArray<uint> _groups;
    private readonly Dictionary<TenantId, Task<TeamUser>> _users = [];
    private Task _last = Task.CompletedTask;

    private TeamUsers(string stateFolder, (uint, uint) range, ImmutableArray<uint> groups) =>
        (_homes, _range, _groups) = (TeamFolders.HomesIn(stateFolder), range, groups);

    /// <summary>Why this agent cannot run tasks as other users; null: it can.</summary>
    public static async Task<string?> WhyNot(string stateFolder, TeamUsersFile file)
    {
        if (FileRights.User != 0) return "it is not root";
        if (TeamUser.Switcher is null) return "setpriv is missing. Install util-linux";
        var stranger = new TeamUser("", file.Range.Last, file.Range.Last, [], "");
        if (await Run(stranger, "true") is { Ok: false } refused) return $"it may not change its user: {refused.Why}";
        var above = Path.GetDirectoryName(stateFolder)!;
        return (await Run(stranger, "test", "-x", above)).Ok
            ? null
            : $"other users cannot enter '{above}'. Use another --state, such as /var/lib/lepton/node";
    }

    public static Task<EngineCall> Run(TeamUser user, params string[] command) => EngineCall.Run(
        TeamUser.Switcher!, user.Run(command).Skip(1), TimeSpan.FromSeconds(30), CancellationToken.None);

    /// <exception cref="IOException">The file names a user or group that cannot be used.</exception>
    public static async Task<TeamUsers> Open(string stateFolder, TeamUsersFile file)
    {
        var groups = await Task.WhenAll(file.Groups.Select(UserDirectory.Group));
        var users = new TeamUsers(stateFolder, file.Range, [.. groups]);
        var taken = new HashSet<uint>();
        foreach (var (team, name) in file.Teams)
        {
            var user = await UserDirectory.User(name);
            if (user.Id == 0 || !taken.Add(user.Id))
            {
                throw new IOException($"Team {team} cannot run as '{name}': that is root, or another team's user.");
            }

            users._users[team] = Task.FromResult(user with { Groups = [.. user.Groups.Union(users._groups)] });
        }

        return users;
    }

    /// <exception cref="PreparationException">The team cannot get a user.</exception>
    public Task<TeamUser> Of(TenantId team)
    {
        lock (_gate)
        {
            if (_users.TryGetValue(team, out var known) && !known.IsFaulted) return known;
            _last = _users[team] = Make(team, _last);
            return _users[team];
        }
    }

    /// <param name="before">Ids are given one at a time.</param>
    private async Task<TeamUser> Make(TenantId team, Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (!MachineName.IsPart(team.Value.TrimEnd('-')))
        {
            throw new PreparationException($"The team '{team}' has a name that no user can have.");
        }

        var home = Path.Combine(_homes, team.Value);
        var id = FileCalls.StateOf(home) is { Owner: > 0 } kept ? kept.Owner : await FreeId(team);
        TeamFolders.MakeHome(home, id);
        return new TeamUser($"lepton-{team}", id, id, _groups, home);
    }

    private async Task<uint> FreeId(TenantId team)
    {
        var taken = Directory.GetDirectories(_homes).Select(home => FileCalls.StateOf(home)?.Owner).ToHashSet();
        var size = _range.Last - _range.First + 1;
        var first = BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(team.Value))) % size;
        for (uint step = 0; step < size; step++)
        {
            var id = _range.First + ((first + step) % size);
            if (!taken.Contains(id) && await UserDirectory.IsFree(id)) return id;
        }

        throw new PreparationException(
            $"No user id from {_range.First} to {_range.Last} is free for team {team}. "
            + "Widen the range of --team-users.");
    }
}
