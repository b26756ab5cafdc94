using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Shows the roles of a job's gangs.</summary>
internal static class RoleView
{
    /// <summary>The roles under the names that their tasks have in the job.</summary>
    public static List<JobRole> Roles(this JobDetail job) =>
    [
        .. from step in job.Groups
           from role in step.Roles ?? []
           select job.Groups.Length == 1 ? role : role with { Name = $"{step.Name}.{role.Name}" },
    ];

    public static Grid Table(List<JobRole> roles)
    {
        var grid = new Grid(["ROLE", "TASKS", "EACH", "RESTARTS", "ENDS GANG"]);
        foreach (var role in roles)
        {
            var tasks = role.Count == 1 ? $"{role.FirstTask}" : $"{role.FirstTask}-{role.FirstTask + role.Count - 1}";
            var restarts = role.RestartAlone ? "alone" : "with all";
            grid.Add([role.Name, tasks, Words.Asked(role.Demand), restarts, role.EndsGang ? "yes" : "-"]);
        }

        return grid;
    }
}
