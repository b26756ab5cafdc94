using Lepton.Agent.Containers;
using Lepton.Agent.Tests.Kit;
using Lepton.Agent.Tests.Runners;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Sessions;

/// <summary>Sessions in containers of a real Podman.</summary>
public sealed class PodmanSessionTests : SessionContract
{
    private protected override string Tool => "busybox ";

    private protected override async Task<Bench> NewBench()
    {
        var (program, hasInit) = await PodmanRunnerTests.Podman;
        return new Bench(containers: state => new ContainerEngine(EngineKind.Podman, program, state, hasInit));
    }

    private protected override TaskTemplate OfRunner(TaskTemplate template) =>
        template with { Image = PodmanImage.Name, Demand = new Demand(new Capacity(500, 64 << 20)) };

    private protected override string Counter(int port) => $"busybox nc -l -p {port} -e busybox wc -c; sleep 600";
}
