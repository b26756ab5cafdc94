using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>No agent starts a task with a field that it would skip.</summary>
/// <remarks>The checker reads the accepted spec and the agent's real abilities, not what any node has stored.</remarks>
internal sealed class AbleAgents(IWorldView world) : IChecker
{
    public void Observe(SimulationEvent happened)
    {
        if (happened is not ProcessStarted started) return;
        var task = started.Attempt.Task;
        if (world.Read(task.Owner, JobRow.KeyOf(task.Job))?.Value.Row is not JobRow job) return;
        var template = job.Spec.TemplateOf(task.Index);
        foreach (var lacking in TaskNeeds.OfAgent(template).Except(started.Abilities))
        {
            world.Violate(
                Rules.AbleAgents,
                $"{started.Attempt} starts on {started.Node}, whose agent lacks the ability {lacking}.",
                task.ToString(),
                started.Node.ToString());
        }
    }

    public void End()
    {
    }
}
