namespace Lepton.Specs;

/// <summary>Equal members of a gang. They inherit from the gang what they leave out.</summary>
internal sealed record RoleDocument
{
    public string Name { get; init; } = "";

    public int? Count { get; init; }

    public bool? RestartAlone { get; init; }

    public RunDocument? Run { get; init; }

    public SetupDocument? Setup { get; init; }

    public ResourcesDocument? Resources { get; init; }

    public PlacementDocument? Placement { get; init; }
}
