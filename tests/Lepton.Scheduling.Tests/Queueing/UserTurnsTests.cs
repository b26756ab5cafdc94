using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.Tests.Queueing;

public sealed class UserTurnsTests
{
    private const string Name = QueueSettings.DefaultName;

    private static readonly DateTimeOffset Now = MachineHarness.Start;

    private readonly TaskQueue _queue = new([Some.East]);
    private int _linesSeen;

    public UserTurnsTests() => _queue.TakeOrders([new() { Name = Name, Order = QueueOrder.UserTurns }]);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 40)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Tasks_start_in_the_order_of_their_positions(int seed)
    {
        var chance = new Random(seed);
        var jobs = Enumerable.Range(0, 2 + chance.Next(12))
            .Select(i => Add(i, $"u{chance.Next(4)}", 1 + chance.Next(4), 50 + chance.Next(3), 1 + chance.Next(2)))
            .ToList();
        _ = Starts().Take(chance.Next(6)).ToList();

        var positions = (from job in jobs
                         from index in Enumerable.Range(0, job.TaskCount)
                         let task = new TaskId(job.Job, index)
                         let position = _queue.PositionOf(task, Name, job.Key)
                         where position is not null
                         orderby position
                         select (task, position.Value)).ToList();

        Assert.Equal(Starts().Select((task, i) => (task, i + 1)), positions);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(5_000)]
    public void A_decision_looks_at_as_many_lines_however_many_wait(int jobs)
    {
        for (var i = 0; i < jobs; i++) Add(i, "ada");
        _ = Starts().First();
        var late = Add(jobs, "bob");
        _linesSeen = 0;

        Assert.Equal(late.Job, Starts().First().Job);
        Assert.Equal(1, _linesSeen);
    }

    [Fact]
    public void Users_who_submit_one_job_at_a_time_do_not_starve_another()
    {
        Add(0, "ada", tasks: 100);
        Add(1, "bob");
        Add(2, "eve");
        var users = new List<string>();
        for (var i = 3; i < 12; i++)
        {
            users.Add(_queue.Find(Starts().First().Job)!.Spec.User!);
            if (users[^1] != "ada") Add(i, users[^1]);
        }

        Assert.Equal("ada bob eve ada bob eve ada bob eve", string.Join(' ', users));
    }

    [Fact]
    public void A_gang_takes_one_turn_and_counts_with_all_its_members()
    {
        var gang = Specs.Job(Specs.Group("only", 0, 4, Some.Template() with { GangSize = 4 })) with { User = "ada" };
        var job = _queue.Add(new JobId(Some.East, "gang"), gang, Now);
        for (var i = 0; i < 4; i++) job.Move(i, TaskPlace.Fresh);
        var array = Add(1, "bob", tasks: 3);

        Assert.Equal(4, _queue.PositionOf(new(job.Job, 3), Name, job.Key));
        Assert.Equal(5, _queue.PositionOf(new(array.Job, 0), Name, array.Key));
    }

    private IEnumerable<TaskId> Starts()
    {
        _queue.BeginPass(Now, new RunTimeModel());
        return _queue.Serve(Name, [], StartAll);
    }

    private IEnumerable<TaskId> StartAll(LineWalk walk)
    {
        while (walk.TryNext(out var line, out _))
        {
            _linesSeen++;
            var job = line.Own!;
            foreach (var index in Enumerable.Range(0, job.TaskCount).Where(i => job.PlaceOf(i) == TaskPlace.Fresh))
            {
                job.Move(index, TaskPlace.InFlight);
                _queue.TurnsOf(Name)!.Started(line.User, Now);
                yield return new(job.Job, index);
            }
        }
    }

    private QueuedJob Add(int number, string user, int tasks = 1, int priority = 50, int cpus = 1)
    {
        var spec = Specs.Job(Specs.Group("only", 0, tasks, Some.Template(cpus * 1000)));
        var job = _queue.Add(
            new JobId(Some.East, $"j{number}"), spec with { User = user, Priority = priority }, Now.AddSeconds(number));
        for (var i = 0; i < tasks; i++) job.Move(i, TaskPlace.Fresh);
        return job;
    }
}
