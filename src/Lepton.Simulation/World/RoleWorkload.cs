using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>Gives roles to half of the gangs. No role asks for more than the gang did, so each still fits.</summary>
internal sealed class RoleWorkload(ulong seed)
{
    private SeedStream _chance = SeedStream.For(seed, "roles");

    public ClientJob Add(ClientJob job) => new(
        job.Id,
        job.Spec with { Groups = [.. job.Spec.Groups.Select(group => group with { Template = Add(group.Template) })] },
        job.BodyHash,
        job.Satisfiable);

    private TaskTemplate Add(TaskTemplate task)
    {
        if (task is not { GangSize: > 1, Elastic: null, Spread: null } || _chance.Chance(0.5)) return task;
        var (cores, memory) = (task.Demand.Capacity.MilliCpu, task.Demand.Capacity.MemoryBytes);
        var small = task with { Demand = new Demand(new Capacity(cores / 2, memory)) };
        var roles = new List<GangRole>();
        for (var (first, isSmall) = (0, _chance.Chance(0.5)); first < task.GangSize; isSmall = !isSmall)
        {
            // The region may have only one GPU of each model.
            var most = !isSmall && task.Demand.NeedsDevices ? 1 : task.GangSize - Math.Max(1, first);
            roles.Add(GangRole.Of($"r{roles.Count}", new(first, 1 + _chance.Next(most)), isSmall ? small : task));
            first += roles[^1].Ranks.Count;
        }

        var gang = new GangSpec
        {
            Roles = [.. roles],
            EndsWith = _chance.Chance(0.6) ? roles[_chance.Next(roles.Count)].Ranks : null,
            SharesWorld = _chance.Chance(0.2),
        };
        return roles[0].ApplyTo(task with { Gang = gang });
    }
}
