using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Tasks;

/// <summary>A task records where the working files of its attempts lie.</summary>
public sealed class MovedFilesTests
{
    private static readonly ArtifactRef s_stored = new("m.pt", Some.East, "ab", 1);
    private static readonly ArtifactRef s_held = s_stored with { Held = new(Some.N1, "disk", Some.Attempt()) };
    private static readonly WorkingFilesMoved s_moved = new(Some.Attempt(), Some.N1, [s_stored]);

    private readonly MachineHarness _task =
        new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();

    [Fact]
    public void Only_the_node_of_an_ended_attempt_is_heard_and_a_repeat_writes_nothing()
    {
        Assert.IsType<Refused>(_task.Ask(s_moved));
        _task.Ask(Some.Dispatch(node: Some.N1));
        Assert.IsType<Busy>(_task.Ask(s_moved));
        End(1, Some.End() with { WorkingFiles = [s_held] });
        Assert.IsType<Refused>(_task.Ask(s_moved with { Node = Some.N2 }));

        Assert.Equal(Ack.Done, _task.Restart().Ask(s_moved));
        var writes = _task.Writes;

        Assert.Equal((Ack.Done, writes), (_task.Ask(s_moved), _task.Writes));
        Assert.Equal([s_stored], _task.RowAs<TaskRow>().Current!.End!.WorkingFiles!.Value);
    }

    [Fact]
    public void The_files_of_an_attempt_outlast_its_record()
    {
        for (var number = 1; number <= TaskRow.AttemptsKept + 2; number++)
        {
            _task.Ask(Some.Dispatch(node: Some.N1, order: number));
            End(number, Some.End(AttemptEndCause.Preempted) with { WorkingFiles = number == 1 ? [s_held] : null });
        }

        Assert.Equal([s_held], _task.RowAs<TaskRow>().EarlierWorkingFiles);
        Assert.Equal(Ack.Done, _task.Ask(s_moved));
        Assert.Equal([s_stored], _task.RowAs<TaskRow>().EarlierWorkingFiles);
    }

    [Fact]
    public void An_attempt_that_was_declared_lost_gets_its_outputs_and_its_checkpoint_for_downloads()
    {
        var left = new ResultsLeft(Some.Attempt(), Some.N1, [s_stored], "us-east/cd");
        _task.Ask(Some.Dispatch(node: Some.N1));
        Assert.IsType<Busy>(_task.Ask(left));
        End(1, AttemptEnd.Bare(AttemptEndCause.LeaseExpired, "", Some.End().EndedAt));
        var before = _task.RowAs<TaskRow>();
        _task.Ask(left with { Node = Some.N2 });
        Assert.Empty(_task.RowAs<TaskRow>().Current!.End!.Artifacts);

        Assert.Equal(Ack.Done, _task.Ask(left));
        var (row, writes) = (_task.RowAs<TaskRow>(), _task.Writes);

        Assert.Equal([s_stored], row.Current!.End!.Artifacts);
        Assert.Equal(["us-east/cd"], row.SetsNotResumed());
        Assert.Equal((before.Phase, 0), (row.Phase, row.CheckpointsNewestFirst().Count()));
        Assert.Equal((Ack.Done, writes), (_task.Ask(left), _task.Writes));
    }

    [Theory]
    [InlineData("lepton.dev/interactive", 1, 1)]
    [InlineData("lepton.dev/interactive", TaskRow.AttemptsKept + 2, 1)]
    [InlineData("training", 1, 0)]
    public void Later_saves_replace_the_late_save_of_a_training_but_not_of_a_workspace(
        string label, int sentAfter, int kept)
    {
        var plain = Some.Run().Template;
        var template = plain with { Labels = plain.Labels.Add(label, "yes") };
        for (var number = 1; number <= TaskRow.AttemptsKept + 4; number++)
        {
            _task.Ask(Some.Dispatch(node: Some.N1, order: number, template: template));
            var saved = Some.End(AttemptEndCause.Preempted) with
            {
                CheckpointRef = $"us-east/{number}", CheckpointWrittenAt = Some.End().EndedAt,
            };
            End(number, number == 1 ? AttemptEnd.Bare(AttemptEndCause.LeaseExpired, "", saved.EndedAt) : saved);
            if (number == sentAfter) _task.Ask(new ResultsLeft(Some.Attempt(), Some.N1, [], "us-east/late"));
        }

        var row = _task.Restart().RowAs<TaskRow>();
        Assert.Equal(TaskRow.AttemptsKept + 4, row.Current!.Number);
        Assert.Equal(Enumerable.Repeat("us-east/late", kept), row.SetsNotResumed());
    }

    private void End(int number, AttemptEnd end) =>
        _task.Post(new AttemptEnded(new(Some.Task(), number), end, Some.N1));
}
