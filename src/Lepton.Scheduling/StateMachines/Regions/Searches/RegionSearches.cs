using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Searches;

/// <summary>The searches of a region, and the views of its books that they share. None of them can act.</summary>
internal sealed class RegionSearches(RegionBooks books)
{
    public NodeTimes Times { get; } = new(books.Ledger, books.Desk, books.Flights.ByTask);

    public RunningWork Work { get; } = new(books);

    public Unplaced Unplaced { get; } = new(books);

    public TakenBackGuests TakenBack { get; } = new(books);

    public Conflicts Conflicts => field ??= new(books, books.Holds.Calendar, Times);

    public GangModels Models => field ??= new(books, Conflicts);

    public StandbyKeeper Standby => field ??= new(books, Conflicts);

    public HeldNodePicker Picker => field ??= new(books, this);

    public PreemptionSearches Victims => field ??= new(books, this);

    public Preemptions Preemptions => field ??= new(books, this);

    public Reserver Reserver => field ??= new(books, this);

    public QuotaReserver Quota => field ??= new(books, this);

    public void BeginPass(Moment now)
    {
        Picker.BeginPass();
        Unplaced.Begin();
        TakenBack.BeginPass();
        Reserver.Begin(now);
        Quota.Begin(now);
        Preemptions.Begin(now);
    }

    /// <summary>Forgets the results that rest on the old quotas. Waiting times continue.</summary>
    public void ChangeQuotas()
    {
        Preemptions.Renew();
        Quota.Forget();
    }
}
