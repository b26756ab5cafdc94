using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Maps the roles of a gang to the API.</summary>
internal static class RoleMap
{
    public static ImmutableArray<JobRole>? Of(TaskGroup group) => group.Template.Role() is null ? null :
    [
        .. group.Template.Gang!.Roles.Select(role => new JobRole
        {
            Name = role.Name,
            FirstTask = group.First + role.Ranks.First,
            Count = role.Ranks.Count,
            Demand = WireMap.Of(role.Demand),
            RestartAlone = role.RestartsAlone,
            EndsGang = group.Template.Gang.EndsWith?.First == role.Ranks.First,
        }),
    ];
}
