using Lepton.Agent.Containers;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Runners;

/// <summary>The container runner over a real Podman.</summary>
[IntegrationTier]
public sealed class PodmanRunnerTests : RunnerContract
{
    private static readonly Lazy<Task<(string Program, bool HasInit)>> s_podman = new(async () =>
    {
        var folder = Directory.CreateTempSubdirectory("lepton-podman-").FullName;
        try
        {
            return await PodmanImage.MadeOrSkip(folder);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    });

    internal static Task<(string Program, bool HasInit)> Podman => s_podman.Value;

    [Fact]
    public Task Keeps_what_is_saved_at_the_path_of_another_machine() => KeepsWhatIsSavedAtThePathOfAnotherMachine();

    private protected override async Task<Bench> NewBench()
    {
        var (program, hasInit) = await s_podman.Value;
        return new Bench(containers: state => new ContainerEngine(EngineKind.Podman, program, state, hasInit));
    }

    private protected override TaskTemplate OfRunner(TaskTemplate template) =>
        template with { Image = PodmanImage.Name, Demand = new Demand(new Capacity(500, 64 << 20)) };

    private protected override bool IsFrozen() =>
        Bench.Parts.Containers!.ContainerOf(Attempt).Inspect().GetAwaiter().GetResult() is { Status: "paused" };
}
