using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Teams;

/// <summary>
/// Decides how this agent keeps teams apart, and holds every attempt to that. The region does so too, but one of
/// version 0.1.0 knows nothing of it.
/// </summary>
internal sealed partial class TeamGate(ImmutableArray<TenantId> only, TeamIsolation isolation, TeamUsers? users)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<AttemptId, TenantId> _living = [];

    public ImmutableArray<TenantId> Only => only;

    public TeamIsolation Isolation => isolation;

    /// <param name="joinedWithSignIn">Machines that joined earlier work as before, until an option says else.</param>
    /// <exception cref="InvalidOperationException">Users were asked for, and the agent cannot switch.</exception>
    public static async Task<TeamGate> Open(TeamOptions options, string stateFolder, bool joinedWithSignIn, ILogger log)
    {
        var asked = options.Isolation ?? (options.Users is null ? null : TeamIsolation.Users);
        if (asked is TeamIsolation.None or TeamIsolation.Exclusive || (asked is null && !joinedWithSignIn))
        {
            return new TeamGate(options.Only, asked ?? TeamIsolation.None, null);
        }

        var file = options.Users ?? new TeamUsersFile();
        if (await TeamUsers.WhyNot(stateFolder, file) is not { } why)
        {
            FileRights.CreatePrivately();
            TeamFolders.Open(stateFolder);
            return new TeamGate(options.Only, TeamIsolation.Users, await TeamUsers.Open(stateFolder, file));
        }

        if (asked is not null) throw new InvalidOperationException($"Tasks cannot run as users of their teams: {why}.");
        if (!options.Only.IsEmpty) return new TeamGate(options.Only, TeamIsolation.None, null);
        LogOneAtATime(log, why);
        return new TeamGate([], TeamIsolation.Exclusive, null);
    }

    /// <summary>Lets a new attempt in, and returns its user; null: it runs as the agent's user.</summary>
    /// <exception cref="PreparationException">The node does not take its team, or not now.</exception>
    public async Task<TeamUser?> Enter(Assignment assignment)
    {
        var team = assignment.Run.Tenant;
        if (!only.IsEmpty && !only.Contains(team))
        {
            throw new PreparationException($"This node takes no tasks of team {team}.") { MayWorkLater = true };
        }

        if (isolation == TeamIsolation.Exclusive)
        {
            lock (_gate)
            {
                if (_living.Values.Any(other => other != team))
                {
                    throw new PreparationException("This node runs one team at a time.") { MayWorkLater = true };
                }

                _living[assignment.Attempt] = team;
            }
        }

        return users is null ? null : await users.Of(team);
    }

    /// <summary>Counts an attempt that an earlier agent has started.</summary>
    public void Adopt(Assignment assignment)
    {
        lock (_gate) _living[assignment.Attempt] = assignment.Run.Tenant;
    }

    public void Leave(AttemptId attempt)
    {
        lock (_gate) _living.Remove(attempt);
    }

    [LoggerMessage(
        1, LogLevel.Warning, "This agent runs one team at a time, because tasks cannot run as other users: {Why}.")]
    private static partial void LogOneAtATime(ILogger log, string why);
}
