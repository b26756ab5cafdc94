using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Teams;

/// <summary>
/// Holds every attempt to the way in which this agent keeps teams apart. The region does so too, but only by
/// what the agent has reported so far.
/// </summary>
internal sealed class TeamGate(ImmutableArray<TenantId> only, TeamIsolation isolation, TeamUsers? users)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<AttemptId, TenantId> _living = [];
    private volatile TeamMode _mode = new(isolation, users);
    private Task _chosen = Task.CompletedTask;

    /// <summary>Null: the mode never changes.</summary>
    public TeamPolicy? Policy { get; init; }

    public ImmutableArray<TenantId> Only => only;

    public TeamMode Mode => _mode;

    public bool HasSignIn { get; private set; }

    /// <summary>See <see cref="LeaseReply.SiloUser"/>.</summary>
    public string? SiloUser { get; private set; }

    /// <param name="hasSignIn">Counts until the region says what it requires now.</param>
    /// <exception cref="InvalidOperationException">Users were asked for, and the agent cannot switch.</exception>
    public static async Task<TeamGate> Open(ImmutableArray<TenantId> only, TeamPolicy policy, bool hasSignIn) =>
        new(only, TeamIsolation.None, null)
        {
            Policy = policy, _mode = await policy.Choose(hasSignIn, null), HasSignIn = hasSignIn,
        };

    /// <summary>Takes in what a lease says of the region. No attempt of that lease may enter before.</summary>
    public Task Follow(bool? hasSignIn, string? siloUser)
    {
        lock (_gate)
        {
            SiloUser = siloUser;
            if (hasSignIn is not { } now || (now == HasSignIn && !_chosen.IsFaulted)) return _chosen;
            HasSignIn = now;
            return _chosen = Choose(now, _chosen);
        }
    }

    /// <summary>Lets a new attempt in, and returns its user; null: it runs as the agent's user.</summary>
    /// <exception cref="PreparationException">The node does not take its team, or not now.</exception>
    public async Task<TeamUser?> Enter(Assignment assignment)
    {
        var (team, mode) = (assignment.Run.Tenant, _mode);
        if (mode.Refusal is { } refusal) throw new PreparationException(refusal) { MayWorkLater = true };
        if (!only.IsEmpty && !only.Contains(team))
        {
            throw new PreparationException($"This node takes no tasks of team {team}.") { MayWorkLater = true };
        }

        if (mode.Isolation == TeamIsolation.Exclusive)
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

        if (mode.Users is null) return null;
        var user = await mode.Users.Of(team);
        return mode.ForbidsRoot && MachineUser.NameOf(user.Id) == SiloUser
            ? throw new PreparationException(
                $"Team {team} would run as {user.Name}, the user of the silo, who owns the region. "
                + "Give the team another user in the agent's --team-users.")
            : user;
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

    private async Task Choose(bool hasSignIn, Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (Policy is not null) _mode = await Policy.Choose(hasSignIn, _mode.Users);
    }
}
