using Lepton.Model;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Benchmarks.Spot;

/// <summary>The decisions of a replayed job. Unless a rival overrides them, they are the product's.</summary>
internal class SpotRule(SpotDeadline policy)
{
    protected SpotDeadline Policy => policy;

    /// <summary>The zone to ask for spot next; null: none.</summary>
    public virtual int? ZoneFor(ReplayedPool pool, SpotWork work, DateTimeOffset now, bool isMove)
    {
        var offers = pool.Offers(now);
        var whole = new SpotPolicy(policy, offers, static (_, _) => default, work, now);
        var next = isMove ? whole.MoveFrom(offers[^1]) : whole.Decide().Rents.FirstOrDefault(offer => offer.IsOpen);
        return next is { IsSpot: true } ? offers.IndexOf(next) : null;
    }

    public virtual SpotChoice ChoiceAt(DateTimeOffset now, SpotWork work) => With(work).ChoiceAt(now, work.Left);

    public virtual bool GoesBack(DateTimeOffset now, SpotWork work) => With(work).GoesBack(now, work.Left);

    public virtual bool WantsSpot(DateTimeOffset now, SpotWork work) => With(work).WantsSpot(now, work.Left);

    /// <summary>Whether a task on demand stops though no spot machine is there.</summary>
    public virtual bool Pauses(DateTimeOffset now, TimeSpan left) => false;

    private SpotDeadline With(SpotWork work) => policy with { Doubt = work.Doubt };
}

/// <summary>Waits for spot until the slack is used up, and then stays on demand.</summary>
internal class Greedy(SpotDeadline policy) : SpotRule(policy)
{
    public override SpotChoice ChoiceAt(DateTimeOffset now, SpotWork work) =>
        now < Policy.LastSpotStart(work.Left) ? SpotChoice.Await : SpotChoice.Never;

    public override int? ZoneFor(ReplayedPool pool, SpotWork work, DateTimeOffset now, bool isMove) =>
        pool.LikeliestZone(now);

    public override bool GoesBack(DateTimeOffset now, SpotWork work) => false;

    public override bool WantsSpot(DateTimeOffset now, SpotWork work) => false;
}

/// <summary>
/// Uniform Progress of Wu et al.: goes on demand when it is behind the straight line to its deadline, and leaves when
/// it is two overheads ahead.
/// </summary>
internal sealed class UniformProgress(SpotDeadline policy, SpotCase job) : Greedy(policy)
{
    public override SpotChoice ChoiceAt(DateTimeOffset now, SpotWork work) =>
        base.ChoiceAt(now, work) is var choice && choice == SpotChoice.Await && IsBehind(now, work.Left)
            ? SpotChoice.Allow
            : choice;

    public override bool Pauses(DateTimeOffset now, TimeSpan left) =>
        !IsBehind(now + SpotCase.Time(2 * job.Overhead), left) && now + Policy.Restart < Policy.LastSpotStart(left);

    private bool IsBehind(DateTimeOffset now, TimeSpan left) =>
        left > (Policy.FinishBy - now) * job.Work / job.Deadline;
}
