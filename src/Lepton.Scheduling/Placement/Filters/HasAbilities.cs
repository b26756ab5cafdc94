namespace Lepton.Scheduling.Placement.Filters;

/// <summary>Only nodes whose agent has every ability that the task needs.</summary>
internal sealed class HasAbilities : IFilter
{
    public string Name => nameof(HasAbilities);

    public bool TurnsDown(TaskShape shape, NodeEntry node) => !shape.Rules.Needs.AreMetBy(node);
}
