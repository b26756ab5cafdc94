using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Benchmarks.Spot;

/// <summary>Runs one job on a trace as region and pool would, in steps of 15 s.</summary>
/// <remarks>
/// The program needs up to two minutes of the overhead to load, and the machine needs the rest to join. The policy
/// knows neither, and counts with the pool's <c>joinWithin</c>.
/// </remarks>
/// <param name="hasNotices">False: a preemption loses the work since the newest periodic checkpoint.</param>
internal sealed class SpotReplay(SpotCase job, SpotRule rule, TimeSpan idleFor, bool hasNotices)
{
    private static readonly TimeSpan s_checkpointEvery = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(10);

    private readonly int _loading = Math.Min(job.Overhead, SpotCase.Steps(KeptRun.Loading));
    private ReplayedMachine? _on;
    private int _ran;
    private int _done;
    private TimeSpan _kept;

    /// <summary>How long the attempt had run at its newest periodic checkpoint.</summary>
    private int Saved => _ran - (_ran % SpotCase.Steps(s_checkpointEvery));

    /// <summary>The policy that a region would make for the job.</summary>
    public static SpotDeadline PolicyOf(SpotCase job) => new(
        SpotCase.At(job.Deadline),
        SpotDeadline.RestartOf(s_grace, ReplayedPool.Defaults.JoinWithin),
        s_checkpointEvery);

    public (double Usd, bool IsLate) Run()
    {
        var pool = new ReplayedPool(job, job.Overhead - _loading, idleFor);
        var now = 0;
        for (; _done + Math.Max(0, _ran - _loading) < job.Work; now++)
        {
            pool.Begin(now);
            if (_on is { Zone: not null } && !ReferenceEquals(_on, pool.Spot)) Stop(hasNotices ? _ran : Saved);
            if (_on is { Zone: null }) MayLeaveOnDemand(pool, now);
            if (_on is null && Rent(pool, null, now, Left(0)) is { } machine && machine.JoinsAt <= now) _on = machine;
            if (_on is not null) (_on.NeededAt, _ran) = (now, _ran + 1);
            pool.Pay();
        }

        for (var after = now; after < now + SpotCase.Steps(idleFor); after++)
        {
            pool.Begin(after);
            pool.Pay();
        }

        return (pool.Usd, now > job.Deadline);
    }

    /// <summary>The program reports no progress, so time is kept back for a wrong estimate.</summary>
    private SpotWork WorkOf(TimeSpan left)
    {
        var (estimate, window) = (SpotCase.Time(job.Work), SpotCase.Time(job.Deadline));
        return SpotWork.Of(estimate, estimate - left, reported: null, window) ?? new(SpotCase.Time(1));
    }

    private ReplayedMachine? Rent(ReplayedPool pool, SpotChoice? move, int now, TimeSpan left) => pool.For(
        move ?? rule.ChoiceAt(SpotCase.At(now), WorkOf(left)),
        now,
        () => rule.ZoneFor(pool, WorkOf(left), SpotCase.At(now), isMove: move is not null));

    private void MayLeaveOnDemand(ReplayedPool pool, int now)
    {
        if (Saved == 0) return;
        var (work, at) = (WorkOf(Left(Saved)), SpotCase.At(now));
        if (rule.Pauses(at, Left(_ran)) || (pool.Spot?.JoinsAt <= now && rule.GoesBack(at, work))) Stop(_ran);
        else if (rule.WantsSpot(at, work)) Rent(pool, SpotChoice.Only, now, Left(Saved));
    }

    /// <summary>The run time that is left as the region counts it, with this much of the attempt kept.</summary>
    private TimeSpan Left(int ran) => SpotCase.Time(job.Work) - _kept - KeptRun.Of(SpotCase.Time(ran), _done > 0);

    private void Stop(int saved)
    {
        _kept = SpotCase.Time(job.Work) - Left(saved > _loading ? saved : 0);
        (_on, _ran, _done) = (null, 0, _done + Math.Max(0, saved - _loading));
    }
}
