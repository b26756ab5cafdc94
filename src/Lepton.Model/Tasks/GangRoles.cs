namespace Lepton.Model;

/// <summary>Finds the roles of gang members. A gang that names no roles has one, with all its members.</summary>
internal static class GangRoles
{
    /// <summary>Whether the members of its gang differ.</summary>
    public static bool HasRoles(this TaskTemplate task) => task.Gang is { Roles.Length: > 1 };

    /// <summary>Null if its spec names no roles.</summary>
    public static GangRole? Role(this TaskTemplate task) => task.Gang?.Roles.ElementAtOrDefault(task.Gang.Role);

    /// <summary>The ranks in the gang that the members of its role have.</summary>
    public static TaskRange RoleRanks(this TaskTemplate task) => task.Role()?.Ranks ?? new(0, task.GangSize);

    /// <summary>The ranks in the gang that share its rendezvous and its checkpoint.</summary>
    public static TaskRange WorldRanks(this TaskTemplate task) =>
        task.Gang is { SharesWorld: true } ? new(0, task.GangSize) : task.RoleRanks();

    /// <summary>Returns 0 for a task that is of no gang.</summary>
    public static int RankInWorld(this RunSpec run) =>
        run.Task.Index - run.Gang?.First - run.Template.WorldRanks().First ?? 0;

    /// <summary>Whether the gang's end waits for the member with this rank.</summary>
    public static bool DecidesEnd(this TaskTemplate task, int rank) =>
        task.Gang?.EndsWith is not var (first, count) || (rank >= first && rank < first + count);

    /// <summary>The rank whose outputs include the final checkpoint folder of its world.</summary>
    public static int ResultRank(this TaskTemplate task) =>
        task.Gang is { SharesWorld: true, EndsWith: { } last } ? last.First : task.WorldRanks().First;

    /// <summary>The template of each role.</summary>
    public static IEnumerable<TaskTemplate> OfRoles(this TaskTemplate task) =>
        task.HasRoles() ? task.Gang!.Roles.Select(role => task.OfRank(role.Ranks.First)) : [task];

    /// <summary>The template of another member of the same gang.</summary>
    public static TaskTemplate OfRank(this TaskTemplate task, int rank)
    {
        if (task.Gang is not { Roles.Length: > 1 } gang) return task;
        var at = gang.Roles.Length - 1;
        while (gang.Roles[at].Ranks.First > rank % task.GangSize) at--;
        return at == gang.Role ? task : gang.Roles[at].ApplyTo(task with { Gang = gang with { Role = at } });
    }

    /// <summary>Gives each role the set-up that a function returns for its template.</summary>
    public static TaskTemplate WithSetups(this TaskTemplate task, Func<TaskTemplate, TaskSetup?> setupOf)
    {
        if (task.Gang is not { Roles.IsEmpty: false } gang) return task with { Setup = setupOf(task) };
        var roles = gang.Roles.Select(role => role with { Setup = setupOf(role.ApplyTo(task)) }).ToList();
        return roles[gang.Role].ApplyTo(task with { Gang = gang with { Roles = [.. roles] } });
    }
}
