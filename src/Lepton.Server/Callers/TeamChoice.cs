using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Finds the team that a call is about. Only an operator may name another than its own.</summary>
internal static class TeamChoice
{
    public static TenantId Of(Caller caller, string? team)
    {
        if (team is null || team == caller.Team.Value) return caller.Team;
        if (caller.IsOperator) return KeyWishes.Team(team);
        throw LeptonException.Of(
            ProblemCodes.NotAllowed,
            $"'{caller.Name}' belongs to team {caller.Team}; this is about team {team}.",
            "Ask somebody of that team, or an operator.");
    }
}
