using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>All runners of an agent.</summary>
internal sealed class RunnerSet(AttemptTools tools)
{
    private readonly IRunner[] _runners = tools.Pods is { } site
        ? [new PodRunner(tools, site)]
        : [new ProcessRunner(tools), new ContainerRunner(tools)];

    public IRunner For(Assignment assignment) => _runners.First(runner => runner.Runs(assignment.Run.Template));

    public async Task RemoveStrays(IEnumerable<AttemptId> known)
    {
        foreach (var runner in _runners) await runner.RemoveStrays(known);
    }
}
