using Lepton.Linux;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Teams;

/// <summary>How an agent keeps teams apart at the moment.</summary>
/// <param name="Users">Null: tasks run as the agent's user.</param>
internal sealed record TeamMode(TeamIsolation Isolation, TeamUsers? Users)
{
    /// <summary>The region has sign-in, the agent is root, and its operator has not let tasks be that too.</summary>
    public bool ForbidsRoot { get; init; }

    /// <summary>Why the agent starts no task; null: it does.</summary>
    public string? Refusal { get; init; }
}

/// <summary>Chooses the <see cref="TeamMode"/> by the agent's options, and by whether its region has sign-in.</summary>
internal sealed partial class TeamPolicy(TeamOptions options, string stateFolder, ILogger log)
{
    /// <summary>Stands for the agent's user in tests.</summary>
    public bool IsRoot { get; init; } = FileRights.User == 0;

    /// <param name="users">Those that the teams have already.</param>
    /// <exception cref="InvalidOperationException">Users were asked for, and the agent cannot switch.</exception>
    public async Task<TeamMode> Choose(bool hasSignIn, TeamUsers? users)
    {
        var asked = options.Isolation ?? (options.Users is null ? null : TeamIsolation.Users);
        var plain = new TeamMode(asked ?? TeamIsolation.None, null);

        // Teams keep their users when sign-in ends. Otherwise, what they have submitted would run as root.
        var needsUsers = hasSignIn || asked == TeamIsolation.Users || TeamFolders.HasHomes(stateFolder);
        if (asked == TeamIsolation.None || !needsUsers) return plain;

        var file = options.Users ?? new TeamUsersFile();
        if (users is not null || await TeamUsers.WhyNot(stateFolder, file) is not { } why)
        {
            return new(asked ?? TeamIsolation.Users, users ?? await Open(file)) { ForbidsRoot = hasSignIn };
        }

        if (asked == TeamIsolation.Users)
        {
            throw new InvalidOperationException($"Tasks cannot run as users of their teams: {why}.");
        }

        if (hasSignIn && IsRoot)
        {
            var refusal = "The region has sign-in, so this agent runs no task as root. It cannot run them as other "
                + $"users: {why}. Mend that and restart it, or allow root with --team-isolation none.";
            LogRefusal(log, refusal);
            return plain with { ForbidsRoot = true, Refusal = refusal };
        }

        if (!hasSignIn || asked is not null || !options.Only.IsEmpty) return plain;
        LogOneAtATime(log, why);
        return new TeamMode(TeamIsolation.Exclusive, null);
    }

    private Task<TeamUsers> Open(TeamUsersFile file)
    {
        FileRights.CreatePrivately();
        TeamFolders.Open(stateFolder);
        return TeamUsers.Open(stateFolder, file);
    }

    [LoggerMessage(
        1, LogLevel.Warning, "This agent runs one team at a time, because tasks cannot run as other users: {Why}.")]
    private static partial void LogOneAtATime(ILogger log, string why);

    [LoggerMessage(2, LogLevel.Error, "{Refusal}")]
    private static partial void LogRefusal(ILogger log, string refusal);
}
