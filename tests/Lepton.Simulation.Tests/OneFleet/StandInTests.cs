using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Sharing;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>The home is lost or evacuated. Its buddy and a third region have 2 GPUs each.</summary>
public sealed class StandInTests : IChecker
{
    private const int TaskSeconds = 200;

    private static readonly RegionId s_home = new("home"), s_buddy = new("buddy"), s_third = new("third");

    private readonly List<(JobId Job, RegionId Region, double Second)> _starts = [];
    private VirtualWorld _world = null!;
    private int _jobs;

    private double Now => TimeSpan.FromTicks(_world.Queue.Now).TotalSeconds;

    [Theory, InlineData(true), InlineData(false)]
    public void Later_tasks_do_not_pass_an_older_array(bool isLost)
    {
        // Also within one region, the first task of a later job may reserve what an array waits for.
        Begin(isLost, settings => settings with { Reservations = 0 });
        Fill();
        var older = Submit(s_home, 8);
        Submit(s_buddy, 4);
        Submit(s_third, 4);

        Pass((TaskSeconds * 2) + 30);

        Assert.Equal(Enumerable.Repeat(older, 8), _starts.Skip(4).Select(start => start.Job));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_reclaim_takes_only_seconds(bool isLost)
    {
        QueueSettings lab = new() { Name = "lab" }, borrower = new() { Name = "default", Parent = "lab" };
        var owner = borrower with { Name = "owner", Quotas = [new("gpu", 2000)] };
        Begin(isLost, settings => settings with { Queues = [lab, borrower, owner] });
        Fill();
        var since = Now;

        var gang = Submit(s_home, 2, Regions.Asks(gang: 2), queue: "owner");
        Pass(60);

        Assert.Equal(2, _starts.Count(start => start.Job == gang && start.Second < since + 15));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_higher_priority_preempts_the_lowest_one_in_the_fleet(bool isLost)
    {
        Begin(isLost);
        Submit(s_buddy, 2, Regions.Asks() with { Regions = [s_buddy] }, priority: 40);
        Submit(s_third, 2, Regions.Asks() with { Regions = [s_third] }, priority: 10);
        Pass(90);

        var urgent = Submit(s_home, 1, priority: 90);
        Pass(15);

        Assert.Equal((urgent, s_third), Assert.Single(_starts.Skip(4).Select(start => (start.Job, start.Region))));
    }

    [Fact]
    public void The_claims_of_a_stand_in_end_when_the_home_has_its_jobs_again()
    {
        Begin(isLost: false, settings => settings with { Reservations = 0 });
        Fill();
        var older = Submit(s_home, 4, Regions.Asks() with { Regions = [s_buddy, s_third] });
        Submit(s_third, 4, Regions.Asks() with { Regions = [s_buddy, s_third] });

        Evacuate(false);
        Pass(TaskSeconds - 60);

        Assert.Equal(s_home, _world.Holders.Of(s_home)!.Holder);
        Assert.Equal(Enumerable.Repeat(older, 4), _starts.Skip(4).Select(start => start.Job));
    }

    void IChecker.Observe(SimulationEvent happened)
    {
        if (happened is ProcessStarted start) _starts.Add((start.Attempt.Task.Job, start.Node.Region, Now));
    }

    void IChecker.End()
    {
    }

    private void Begin(bool isLost, Func<RegionSettings, RegionSettings>? change = null)
    {
        var buddies = ImmutableSortedDictionary<RegionId, ImmutableArray<RegionId>>.Empty.Add(s_home, [s_buddy]);
        var settings = new RegionSettings { Region = s_home, Fleet = [s_buddy, s_home, s_third] };
        var fleet = Fleet.Plain(settings.Fleet, 2, change?.Invoke(settings), new(buddies, null) { BeginsCalm = true });
        _world = new(1, FaultRates.None, Sabotage.None, world => [this, new NoOverCommit(world)], fleet)
        {
            Durations = (TimeSpan.FromSeconds(TaskSeconds), TimeSpan.Zero),
        };
        _world.Client.SubmitNoMore();
        _world.Start();
        Pass(10);
        if (isLost) _world.SiloOf(s_home).Crash();
        else Evacuate(true);
        Pass(60);
        Assert.Equal(s_buddy, _world.Holders.Of(s_home)!.Holder);
    }

    /// <summary>Takes all GPUs, for longer than any protection lasts.</summary>
    private void Fill()
    {
        foreach (var region in (RegionId[])[s_buddy, s_third])
        {
            Submit(region, 2, Regions.Asks() with { Regions = [region] });
        }

        Pass(90);
        Assert.Equal(4, _starts.Count);
    }

    private void Evacuate(bool isOn)
    {
        _world.Client.Ask(s_home, new Evacuate(isOn) { Number = isOn ? 1 : 2 }, Address.Of(s_home), _ => { });
        _world.Client.Ask(s_buddy, new Evacuate(isOn), BuddyRoutes.Mirror(s_home, s_home), _ => { });
    }

    private JobId Submit(
        RegionId owner, int count, TaskTemplate? template = null, int priority = 50, string queue = "default")
    {
        var hasBuddy = owner == s_home;
        var job = new JobId(owner, $"{(hasBuddy ? 8 : 0)}{$"{++_jobs}".PadLeft(BuddyJobs.KeyLength - 1, '0')}");
        var spec = SharingWorld.Spec(queue, priority, count, (template ?? Regions.Asks()) with { HasBuddy = hasBuddy });
        Reply? reply = null;
        _world.Client.Ask(s_buddy, new SubmitJob(job, spec, job.Key), Address.Of(job), answer => reply = answer);
        Pass(2);
        Assert.IsType<JobAccepted>(reply);
        return job;
    }

    private void Pass(int seconds)
    {
        var until = Now + seconds;
        while (Now < until) _world.Queue.RunNext();
        Assert.Empty(_world.Violations);
    }
}
