using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Checks the roles of a gang and how it ends, and turns them into the model.</summary>
internal static class GangOf
{
    private const string First = "first";

    /// <summary>Plans each role. The task then has the work of its first role.</summary>
    public static PlannedTask WithRoles(PlannedTask task, SplitScope scope)
    {
        if (task.Work.Gang is not { } gang) return task;
        var at = task.Path.Field("gang");
        CheckEnd(task, gang, at, scope);
        if (gang.Roles is not [_, ..] roles)
        {
            if (gang.SharedWorld is not null) scope.Add(at.Field("sharedWorld"), "needs gang.roles.", "Remove it.");
            return task;
        }

        CheckWhole(task, gang, scope);
        var work = task.Work with { Gang = gang with { Size = gang.Members } };
        var planned = roles.Select((role, i) => task with { Path = at.Field("roles").Item(i), Work = Of(work, role) })
            .ToList();
        for (var i = 0; i < roles.Count; i++) CheckRole(planned[i], gang, i, scope);
        return task with { Work = planned[0].Work, Roles = planned };
    }

    /// <summary>Null if all fields have their defaults.</summary>
    public static GangSpec? Model(PlannedTask task)
    {
        var (gang, roles) = (task.Work.Gang, new List<GangRole>());
        foreach (var (role, planned) in (gang?.Roles ?? []).Zip(task.Roles))
        {
            var ranks = new TaskRange(roles.Sum(before => before.Ranks.Count), role.Count ?? 1);
            roles.Add(GangRole.Of(role.Name, ranks, Templates.Of(planned), role.RestartAlone == true));
        }

        var spec = new GangSpec
        {
            Roles = [.. roles],
            EndsWith = gang is { EndsWith: First } or { Mpi: true }
                ? new TaskRange(0, 1)
                : roles.Find(role => role.Name == gang!.EndsWith)?.Ranks,
            RunsMpi = gang?.Mpi == true,
            SharesWorld = gang?.SharedWorld == true,
            RestoresOwnFiles = task.Work.Checkpoint?.OwnFilesOnly == true,
        };
        return spec is { Roles: [], EndsWith: null, RestoresOwnFiles: false } ? null : spec;
    }

    private static WorkDocument Of(WorkDocument gang, RoleDocument role)
    {
        var run = Inheritance.Run(gang.Run, role.Run) ?? gang.Run;
        if (!HasProgram(role) && gang.Run is { } shared)
        {
            run = run! with
            {
                Command = shared.Command,
                Script = shared.Script,
                Interpreter = run.Interpreter ?? shared.Interpreter,
                EntryPointArgs = shared.EntryPointArgs,
                Handler = run.Handler ?? shared.Handler,
            };
        }

        return gang with
        {
            Run = run,
            Setup = role.Setup ?? gang.Setup,
            Resources = Inheritance.Resources(gang.Resources, role.Resources),
            Placement = role.Placement is not { } own ? gang.Placement : (gang.Placement ?? own) with
            {
                NodeSelector = Inheritance.Join(gang.Placement?.NodeSelector, own.NodeSelector),
                Constraints = own.Constraints ?? gang.Placement?.Constraints,
                Tolerations = own.Tolerations ?? gang.Placement?.Tolerations,
            },
        };
    }

    private static bool HasProgram(RoleDocument role) =>
        role.Run is not (null or { Command: null, Script: null, EntryPointArgs: null });

    private static void CheckEnd(PlannedTask task, GangDocument gang, SpecPath at, SplitScope scope)
    {
        string[] names = [First, .. (gang.Roles ?? []).Select(role => role.Name)];
        var ends = at.Field("endsWith");
        if (gang.EndsWith is { } name && !names.Contains(name))
        {
            var known = string.Join(", ", names.Select(one => Words.Shown(one)));
            scope.Add(ends, $"there is no role {Words.Shown(name)}.", $"Use one of {known}.");
        }

        if (gang is { Mpi: true, EndsWith: not (null or First) })
        {
            scope.Add(ends, "a gang with mpi ends with its first member.", "Remove it.");
        }

        if (gang is { Mpi: true, Roles: null } && task.Work.Run is { Command: null, Script: null })
        {
            scope.Add(at.Field("mpi"), "needs a command or a script.", "For example command: [mpirun, ./solve].");
        }

        var field = gang.Roles is not null ? "roles" : gang.Mpi == true ? "mpi"
            : gang.EndsWith is null ? "" : "endsWith";
        if (field != "" && (task.Work.Elastic is not null || gang.MinAvailable is not null))
        {
            scope.Add(at.Field(field), "is not supported in an elastic gang.", "Remove elastic and gang.minAvailable.");
        }
    }

    private static void CheckWhole(PlannedTask task, GangDocument gang, SplitScope scope)
    {
        var (at, members) = (task.Path.Field("gang"), Words.Number(gang.Members));
        if (gang.Size > 0 && gang.Size != gang.Members)
        {
            scope.Add(at.Field("size"), $"differs from the {members} members of the roles.", "Remove it.");
        }

        if (gang.Members > RoleFields.MostMembers)
        {
            scope.Add(at.Field("roles"), $"have {members} members; the limit is 100,000.", "Use fewer.");
        }

        if (gang.MixedModels == true)
        {
            scope.Add(at.Field("mixedModels"), "is not supported with roles: each gets one model.", "Remove it.");
        }

        if (task.Work.Placement?.Spread is not null)
        {
            scope.Add(at.Field("roles"), "are not supported with placement.spread.", "Use placement.antiAffinity.");
        }
    }

    private static void CheckRole(PlannedTask task, GangDocument gang, int position, SplitScope scope)
    {
        var (role, work) = (gang.Roles![position], task.Work);
        if (gang.Roles.Take(position).Select(before => before.Name).Append(First).Contains(role.Name))
        {
            var taken = role.Name == First ? "means the first member" : "is the name of another role";
            scope.Add(task.Path.Field("name"), $"{role.Name} {taken}.", "Choose another name.");
        }

        var runsMpi = gang.Mpi == true && (position == 0 || gang.SharedWorld == true);
        var unsupported = work switch
        {
            { Run.Handler: not null } => "run.handler",
            { Run.Interpreter: ["lepton-sbatch", ..] } => "a batch script of Slurm",
            { Resources.WholeNode: true } => "resources.wholeNode",
            { Resources.Accelerators.Choices: var all } when all.Any(one => one.Most > one.Least) => "a range of GPUs",
            { Run.UsesEntryPoint: true } when role.RestartAlone == true || runsMpi =>
                "an image's entry point with restartAlone or gang.mpi",
            _ when runsMpi && role.RestartAlone == true => "restartAlone with gang.mpi",
            _ when runsMpi && position > 0 && HasProgram(role) => "a second command with gang.mpi and sharedWorld",
            _ => null,
        };
        if (unsupported is not null) scope.Add(task.Path, $"{unsupported} is not supported in a role.", "Remove it.");
    }
}
