using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>Tasks that cannot be preempted take no quota that another queue could want back.</summary>
public sealed class FirmQuotaTests
{
    private static readonly TaskTemplate Local = Some.Template() with { Regions = [Some.East] };

    [Theory]
    [InlineData(true, null, ReclaimPolicy.Any, 4)]
    [InlineData(false, null, ReclaimPolicy.Any, 1)]
    [InlineData(true, 0, ReclaimPolicy.Any, 1)]
    [InlineData(false, null, ReclaimPolicy.LowerPriority, 1)]
    [InlineData(false, null, ReclaimPolicy.Never, 4)]
    public void Borrows_only_what_nobody_reclaims(bool isPreemptible, int? maxMoves, ReclaimPolicy reclaim, int started)
    {
        var region = RegionHarness.Confirmed(Lab(reclaim)).WithNodes(Some.N1);

        region.Ask(Specs.Ready(Job(Local with { Preemptible = isPreemptible, MaxMoves = maxMoves })));

        Assert.Equal(started, region.Dispatches().Count);
    }

    [Fact]
    public void Says_why_it_waits_and_counts_the_same_after_a_restart()
    {
        var job = Job(Local with { Preemptible = false });
        var region = RegionHarness.Confirmed(
            Lab(ReclaimPolicy.Any), Specs.Row(job), Specs.TaskRow(0, TaskPhase.Running)).WithNodes(Some.N1);

        Assert.Empty(region.Dispatches());
        var said = region.Explain(Some.Task(1));
        Assert.Equal(PendingReason.QuotaExceeded, said.Reason);
        Assert.Contains("cannot be preempted do not borrow", said.Evidence, StringComparison.Ordinal);

        region.Ask(new TaskSettled(Some.Task()));
        Assert.Single(region.Dispatches());
    }

    private static JobSpec Job(TaskTemplate template) =>
        Specs.Job(Specs.Group("only", 0, 4, template)) with { Queue = "nlp" };

    private static RegionSettings Lab(ReclaimPolicy reclaim) => Some.Settings() with
    {
        Queues =
        [
            new() { Name = "lab" },
            new() { Name = "vision", Parent = "lab", Quotas = [new("cpu", 3000)], Reclaim = reclaim },
            new() { Name = "nlp", Parent = "lab", Quotas = [new("cpu", 1000)] },
        ],
    };
}
