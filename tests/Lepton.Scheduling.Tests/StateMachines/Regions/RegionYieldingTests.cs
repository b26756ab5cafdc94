using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A summary tells owners in which full regions a claim is promising.</summary>
public sealed class RegionYieldingTests
{
    private static readonly JobId Low = new(Some.East, "low");

    [Fact]
    public void Tells_others_what_it_would_put_off_and_for_whom()
    {
        var settings = Some.Settings() with { MinimumRun = TimeSpan.FromSeconds(20) };
        var region = RegionHarness.Confirmed(settings).WithNodes(Some.N1);
        region.Ask(Ready("low", 10, 3, 1000));
        region.AnswerDispatches();
        foreach (var order in region.Dispatches()) region.Ask(new TaskRuns(new AttemptId(order.Run.Task, 1), Some.N1, region.Now));
        region.Ask(Specs.Says(Some.N1, 2, holds: [.. region.Dispatches().Select(d => new Held(new AttemptId(d.Run.Task, 1), d.Run.Template.Demand.Capacity))]));
        region.Pass(TimeSpan.FromSeconds(5));
        Assert.Empty(Told(region));        // nobody is put off before its minimum run time

        region.Pass(TimeSpan.FromSeconds(20));
        Assert.Equal([new Yielding("default", 10, "", new Capacity(3000, 3 * Some.Cpus(0).MemoryBytes), 0)], Told(region));
        Assert.Equal(Low, region.Dispatches()[0].Run.Task.Job);
    }

    private static IEnumerable<Yielding> Told(MachineHarness region) => region.AllSent.Select(s => s.Body).OfType<RegionBeat>().Last().Summary.Yields;

    private static JobReady Ready(string key, int priority, int tasks, long milliCpu) => Specs.Ready(
        Specs.Job(Specs.Group("only", 0, tasks, Some.Template(milliCpu))) with { Priority = priority }, new JobId(Some.East, key));
}
