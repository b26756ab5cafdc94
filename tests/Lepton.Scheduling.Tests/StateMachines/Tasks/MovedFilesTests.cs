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

    private void End(int number, AttemptEnd end) =>
        _task.Post(new AttemptEnded(new(Some.Task(), number), end, Some.N1));
}
