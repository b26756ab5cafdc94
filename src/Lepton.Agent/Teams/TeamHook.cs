using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Teams;

/// <summary>Counts an attempt for its team, and gives its folders to the team's user.</summary>
internal sealed class TeamHook(Assignment assignment, AttemptFolder folder, TeamGate teams) : IAttemptHook
{
    public async Task Reserve(Reservation reservation, CancellationToken cancel) =>
        reservation.User = await teams.Enter(assignment);

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        if (draft.User is not { } user) return Task.CompletedTask;
        TeamFolders.HandOver(folder, user);
        var template = assignment.Run.Template;

        // A container sees no home folder of the machine.
        var home = template.Image is null ? user.Home : folder.Work;
        foreach (var (name, value) in new[] { ("USER", user.Name), ("LOGNAME", user.Name), ("HOME", home) })
        {
            if (!template.Env.ContainsKey(name)) draft.Variables[name] = value;
        }

        return Task.CompletedTask;
    }

    public void Adopt() => teams.Adopt(assignment);

    public void Release() => teams.Leave(assignment.Attempt);
}
