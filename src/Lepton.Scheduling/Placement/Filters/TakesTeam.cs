namespace Lepton.Scheduling.Placement.Filters;

/// <summary>No node that is kept for other teams.</summary>
internal sealed class TakesTeam : IFilter
{
    public string Name => nameof(TakesTeam);

    public bool IsLasting => true;

    public bool TurnsDown(TaskShape shape, NodeEntry node) => node.Spec?.Takes(shape.Team) == false;

    public FilterWords Words(TaskShape shape) => new(
        $"take no tasks of team {shape.Team}", $"ask an operator to add {shape.Team} to --teams of an agent");
}
