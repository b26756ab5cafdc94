using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.Tests.Queueing;

public sealed class GangRestoreTests
{
    /// <summary>Each member has its steps, newest first; '-' stands for no checkpoint.</summary>
    [Theory]
    [InlineData("200,100 100", "100 100", null)]
    [InlineData("300,200,100 200,100 300,200", "200 200 200", null)]
    [InlineData("200,100 - -", "200 - -", null)]
    [InlineData("100 -", "100 -", null)]
    [InlineData("200,100 - 100 -", "100 - 100 -", null)]
    [InlineData("100 100 -", "- - -", "begins anew")]
    [InlineData("- 100", "- -", "begins anew")]
    [InlineData("400,300 200,100", "400 200", "steps 200 to 400")]
    [InlineData("0 0", "0 0", "only if their manifests name one")]
    [InlineData("- -", "- -", null)]
    public void Members_resume_from_the_newest_step_that_all_have(string kept, string restored, string? note)
    {
        var restore = GangRestore.Of([.. kept.Split(' ').Select(Sets)]);

        Assert.Equal(restored, string.Join(' ', restore.References.Select(reference => reference ?? "-")));
        Assert.Equal(note is null, restore.Note is null);
        Assert.Contains(note ?? "", restore.Note ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_step_that_the_gang_went_back_behind_is_not_used_again()
    {
        var end = AttemptEnd.Bare(AttemptEndCause.Preempted, "", default);
        var first = new AttemptRecord(1, Some.East, null, default, end with { CheckpointRef = "b", CheckpointStep = 2 })
        {
            Checkpoints = [new KeptCheckpoint("a", default, 1, 1, 1)],
        };
        var row = new TaskRow
        {
            Task = new TaskId(new JobId(Some.East, "gang"), 0),
            Tenant = TenantId.Default,
            Name = "gang-0",
            Phase = TaskPhase.Pending,
            Attempt = 1,
            Attempts = [first],
            SubmittedAt = default,
        };
        var second = new AttemptRecord(2, Some.East, null, default, end) { RestoredFrom = "a" };

        Assert.Equal([new("b", 2), new CheckpointStep("a", 1)], CheckpointStep.Of(row));
        Assert.Equal([new CheckpointStep("a", 1)], CheckpointStep.Of(row with { Attempts = [first, second] }));
    }

    private static ImmutableArray<CheckpointStep> Sets(string steps) =>
        steps == "-" ? [] : [.. steps.Split(',').Select(step => new CheckpointStep(step, long.Parse(step, null)))];
}
