namespace Lepton.Specs;

/// <summary>The table of an entry of <c>gang.roles</c>.</summary>
internal static class RoleFields
{
    public const int MostRoles = 16, MostMembers = 100_000;

    public static readonly ObjectShape<RoleDocument> Shape = new ObjectShape<RoleDocument>(() => new(), "name")
        .Field("name", Rules.Name, d => d.Name, (d, v) => d with { Name = v }, "Name of the role.")
        .Field("count", new IntShape(1, MostMembers), d => d.Count, (d, v) => d with { Count = v },
            "Members that have the role. Default 1.")
        .Field("elastic", new AnyShape(), _ => null, (d, _) => d, "Roles have a fixed size.", Places.None)
        .Field("restartAlone", Rules.Flag, d => d.RestartAlone, (d, v) => d with { RestartAlone = v },
            "A member whose program fails is restarted in place, while the others keep running. Default false.")
        .Field("run", RunFields.Shape, d => d.Run, (d, v) => d with { Run = v }, "What its members execute.")
        .Field("setup", SetupFields.Shape, d => d.Setup, (d, v) => d with { Setup = v },
            "The environment that its command runs in.")
        .Field("resources", ResourceFields.Shape, d => d.Resources, (d, v) => d with { Resources = v },
            "Resources that each of its members requests.")
        .Field("placement", PlacementFields.Shape.Only("nodeSelector", "constraints", "tolerations"),
            d => d.Placement, (d, v) => d with { Placement = v }, "The nodes on which its members may run.");
}
