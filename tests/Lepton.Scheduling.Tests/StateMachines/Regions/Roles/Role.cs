using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Roles;

/// <summary>A role of a test's gang.</summary>
internal sealed record Role(int Count, int Gpus, int Cores = 1, string? Model = null)
{
    public Demand Demand => new(Some.Cpus(Cores * 1000))
    {
        Asks = Gpus == 0 ? [] : [new() { Count = Gpus, Models = Model is null ? [] : [Model] }],
    };

    public static TaskTemplate Template(params Role[] roles)
    {
        var task = Some.Template() with { GangSize = roles.Sum(role => role.Count) };
        var all = roles.Select((role, at) => GangRole.Of(
            $"r{at}", new(roles.Take(at).Sum(before => before.Count), role.Count), task with { Demand = role.Demand }));
        return task with { Demand = roles[0].Demand, Gang = new() { Roles = [.. all] } };
    }

    public static Training Gang(params Role[] roles) =>
        new("gang", 1_000_000, roles.Sum(role => role.Count)) { Change = _ => Template(roles) };
}
