using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Runners;

[IntegrationTier]
public sealed class ProcessRunnerTests : RunnerContract
{
    [Fact]
    public async Task Pauses_processes_that_left_the_session_or_dropped_the_mark()
    {
        var execution = await Start("""
            setsid sh -c 'echo $$ >left; exec sleep 600' &
            env -i setsid /bin/sh -c 'echo $$ >unmarked; exec sleep 600' &
            echo up >up; wait
            """);
        string[] names = [await Within.Line(InWork("left")), await Within.Line(InWork("unmarked"))];
        IEnumerable<char?> States() => names.Select(pid => ProcStat.Read(int.Parse(pid, null))?.State);

        await execution.Pause();
        await Within.So(() => States().All(state => state == 'T'), "both are stopped");
        await execution.Resume();
        await Within.So(() => States().All(state => state == 'S'), "both sleep again");

        execution.Stop(null);
        await Ended(execution);
    }

    private protected override Task<Bench> NewBench() => Task.FromResult(new Bench());

    private protected override TaskTemplate OfRunner(TaskTemplate template) => template;

    /// <summary>A shell whose child was stopped before its exec waits in state D.</summary>
    private protected override bool IsFrozen() =>
        Marked() is var all && all.Exists(p => p.State == 'T') && all.TrueForAll(p => p.State is 'T' or 'D');
}
