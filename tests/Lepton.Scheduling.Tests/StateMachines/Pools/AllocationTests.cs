using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions;
using static Lepton.Scheduling.Tests.StateMachines.Pools.PoolRig;

namespace Lepton.Scheduling.Tests.StateMachines.Pools;

/// <summary>Machines that wait in a queue, and have a wall time.</summary>
public sealed class AllocationTests
{
    private static readonly TaskTemplate s_training = Some.Template(4000) with { CheckpointEvery = Minutes(1) };

    private static readonly MachineType s_type = Small with
    {
        Node = Small.Node with { UsableFor = Minutes(40) }, Allocation = new(Minutes(60), Minutes(5), Minutes(150)),
    };

    private readonly List<LaunchMachine> _launches = [];
    private PoolRig _rig = new(Usual with { Types = [s_type], Budget = new() { MonthlyUsdMicros = 1_500_000 } });
    private string? _reason = "Slurm job 7 is pending: Priority";

    public AllocationTests() => _rig.Instead = Answer;

    [Fact]
    public void Hours_in_the_queue_cost_nothing_and_are_no_failure()
    {
        var task = _rig.Submit(1, s_training);

        _rig.Pass(2 * 3600);

        Assert.Equal((1, 0, 0.0), (_rig.State.Launches, _rig.State.Failures, _rig.State.SpentUsdMicros));
        Assert.Contains(_reason!, _rig.Region.Explain(task).Evidence, StringComparison.Ordinal);
        _reason = null;
        Assert.Equal(MachinePhase.Launched, _rig.Pass(12 * 60).State.Machines.Single().Phase);
        Assert.InRange(_rig.State.SpentUsdMicros, 170_000, 200_000);
        Assert.Equal(MachineEnd.NeverJoined, _rig.Pass(5 * 60).State.Machines[0].End);
    }

    [Fact]
    public void After_the_longest_wait_the_next_partition_is_tried()
    {
        _rig.Submit(1, s_training);

        _rig.Pass(151 * 60);

        Assert.Equal(["small b"], _rig.Offers);
        Assert.Equal((MachineEnd.PendingTooLong, 0), (_rig.State.Machines[0].End, _rig.State.Failures));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(8)]
    public void A_small_task_does_not_wait_for_the_large_allocation_of_another(int max)
    {
        var gpu = Gpu with { Node = Gpu.Node with { UsableFor = Minutes(40) }, Allocation = s_type.Allocation };
        _rig = new(Usual with { Types = [s_type, gpu], Max = max }) { Instead = Answer };
        _rig.Submit(1, Gpus(1) with { TimeLimit = Minutes(3) });

        _rig.Submit(1, Some.Template() with { TimeLimit = Minutes(3) });
        _rig.Submit(1, Some.Template() with { TimeLimit = Minutes(4) });

        Assert.Equal(["gpu a", "small a"], _rig.Pass(20 * 60).Offers);
        Assert.Equal(2, _launches.Count);
    }

    [Fact]
    public void A_team_that_the_pool_does_not_take_is_told_so()
    {
        _rig = new(Usual with { Types = [s_type with { Node = s_type.Node with { Teams = [new("vision")] } }] });

        var evidence = _rig.Region.Explain(_rig.Submit(1, s_training)).Evidence;

        Assert.EndsWith("pool rented takes no tasks of team default", evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_without_free_cpus_is_explained_with_its_free_memory()
    {
        _rig.Finish(_rig.Submit(1, s_training));
        Join(0, minutesLeft: 50);
        _rig.Run(1, s_training);

        Assert.Matches("has 0 cpus, [1-9]", _rig.Region.Explain(_rig.Submit(1, s_training)).Evidence);
    }

    [Fact]
    public void A_pending_job_that_no_task_needs_is_cancelled()
    {
        _rig.Finish(_rig.Submit(1, s_training));

        Assert.Single(_rig.Pass(4 * 60).Running);
        Assert.Empty(_rig.Pass(2 * 60).Running);
    }

    [Fact]
    public void A_task_that_no_longer_fits_gets_a_new_allocation_and_the_old_one_ends_in_time()
    {
        _rig.Finish(_rig.Submit(1, s_training));
        Join(0, minutesLeft: 4);

        _rig.Pass(90).Submit(1, Some.Template() with { TimeLimit = Minutes(3) });

        Assert.Equal((0, 2), (_rig.Region.Dispatches().Count, _rig.Running.Count));
        Assert.Equal(MachineEnd.WallTime, _rig.Pass(160).State.Machines[0].End);
        Assert.Equal(Join(0, minutesLeft: 50), Assert.Single(_rig.Region.Dispatches()).Node);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(41)]
    public void Nothing_is_submitted_for_a_task_that_no_allocation_could_finish(int? limit)
    {
        var task = _rig.Submit(1, Some.Template() with { TimeLimit = limit * Minutes(1) });

        Assert.Empty(_launches);
        Assert.Contains("for a timeLimit of up to 40", _rig.Region.Explain(task).Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_gang_gets_one_new_allocation_for_all_its_members()
    {
        _rig.Finish(_rig.Submit(1, s_training));
        Join(0, minutesLeft: 50);

        _rig.Submit(3, s_training with { GangSize = 3 });

        Assert.Equal([0, 2], _launches.Select(launch => launch.Others));
        Assert.Equal(_rig.Running.Keys, _rig.State.Machines.Select(machine => machine.Name));
    }

    [Theory]
    [InlineData(50, nameof(MachinePhase.Joined))]
    [InlineData(0, nameof(MachinePhase.Ending))]
    public void An_allocation_stays_while_one_of_its_nodes_works(int otherHasLeft, string otherPhase)
    {
        _rig.Finish(_rig.Submit(2, s_training with { GangSize = 2 }));
        Join(0, minutesLeft: 50);
        var task = _rig.Run(1, s_training);
        Join(1, otherHasLeft);

        Assert.Equal((2, otherPhase), (_rig.Pass(7 * 60).Running.Count, $"{_rig.State.Machines[1].Phase}"));
        _rig.Finish(task);
        Assert.Empty(_rig.Pass(6 * 60).Running);
    }

    [Fact]
    public void The_next_allocation_is_requested_as_early_as_the_last_one_had_to_wait()
    {
        _rig = new(Usual with { Types = [s_type] }) { Instead = Answer };
        var first = _rig.Submit(1, s_training);
        _rig.Pass(10 * 60);
        _rig.Finish(first);
        Join(0, minutesLeft: 50);
        _rig.Run(1, s_training);

        Assert.Equal(1, _rig.Pass(38 * 60).State.Launches);
        Assert.Equal(2, _rig.Pass(4 * 60).State.Launches);
        Assert.Equal((2, 2), (_rig.Pass(7 * 60).State.Launches, _rig.Running.Count));
    }

    private static TimeSpan Minutes(int count) => TimeSpan.FromMinutes(count);

    private NodeId Join(int number, int minutesLeft) =>
        _rig.Join(number, spec => spec with { UsableFor = null, DrainsAt = _rig.Region.Now + Minutes(minutesLeft) });

    private MachineList? Answer(Message sent)
    {
        if (sent is LaunchMachine launch)
        {
            _launches.Add(launch);
            foreach (var name in MachineNames.From(launch.Name, launch.Others + 1)) _rig.Running[name] = launch.Offer;
        }

        var listed = _rig.Running.Keys.Select(name => new ListedMachine(name, "7", null) { PendingReason = _reason });
        return sent is ListMachines ? new MachineList([.. listed]) : null;
    }
}
