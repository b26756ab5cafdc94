using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>All runners of an agent.</summary>
internal sealed class RunnerSet(params IRunner[] runners)
{
    public IRunner For(Assignment assignment) => runners.First(runner => runner.Runs(assignment.Run.Template));

    public async Task RemoveStrays(IEnumerable<AttemptId> known)
    {
        foreach (var runner in runners) await runner.RemoveStrays(known);
    }
}
