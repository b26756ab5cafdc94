using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>Records the speeds of the attempts on this region's nodes, and stores them.</summary>
/// <remarks>
/// Only an attempt's first rate and its end cause a write. A failed write restarts the region, so work that merely
/// continues must cause none while the store is unavailable.
/// </remarks>
internal sealed class SpeedRecorder(RegionBooks books)
{
    private const int RowsPerWrite = 64, SharesKept = 8;

    private static readonly TimeSpan s_writeEvery = TimeSpan.FromSeconds(2);

    /// <summary>When changed rows are written; null if no write is planned.</summary>
    public DateTimeOffset? Next { get; private set; }

    private SpeedBook Book => books.Estimator.Steps;

    /// <param name="before">The previous report of the same attempt.</param>
    public void Reported(Flight leader, StepProgress report, StepProgress? before, Moment now, Effects effects)
    {
        if (leader.Region != books.Self || books.AllocationOf(leader) is not { } on) return;
        var (work, isFirst) = (books.WorkOf(leader, now), before?.StepsPerSecond is null);
        if (isFirst && leader.Order == 0 && WasCounted(leader, work, on) is { } rate)
        {
            before = report with { StepsPerSecond = rate };
        }

        books.Estimator.Learn(work, on, report, before, new AttemptId(leader.Task, leader.Attempt));
        if (isFirst) SaveSoon(now, effects);
    }

    /// <summary>Learns a run time. For speeds a gang counts once, with the first member that completes.</summary>
    /// <param name="ran">All kept run time; null if the task did not complete.</param>
    public void Settled(Flight flight, TimeSpan? ran, Moment now, Effects effects)
    {
        if (ran is { } whole && flight.Learns is { } key)
        {
            var isMixed = flight.Done?.KeptOn.OrEmpty().Any(share => share.On.Model != key.Device) == true;
            books.RunTimes.Learn(isMixed ? key with { Device = "" } : key, whole, now.At);
        }

        if (ran is { } time && flight.Region == books.Self && flight.Shape.NeedsDevices
            && (flight.Gang is null || books.MembersOf(flight).Count == flight.Gang.Members.Length)
            && books.AllocationOf(flight) is { } on && KeptOnly(flight.Done, on))
        {
            books.Estimator.LearnRun(books.WorkOf(flight, now), on, time, now.At);
        }

        SaveSoon(now, effects);
    }

    /// <summary>Notes on which allocation an attempt that has ended added to the kept run time.</summary>
    public WorkDone? Attribute(WorkDone? done, Flight flight)
    {
        if (done is null) return null;
        var added = done.Kept - (flight.Done?.Kept ?? TimeSpan.Zero);
        var shares = added < TimeSpan.Zero ? [] : flight.Done?.KeptOn.OrEmpty() ?? [];
        if (added > TimeSpan.Zero && books.AllocationOf(flight) is { } on)
        {
            var time = added + (shares.FirstOrDefault(share => share.On == on)?.Time ?? TimeSpan.Zero);
            shares = [.. shares.Where(share => share.On != on).TakeLast(SharesKept - 1), new(on, time)];
        }

        return shares.IsEmpty ? done : done with { KeptOn = shares };
    }

    public void Save(Moment now, Effects effects)
    {
        for (var left = RowsPerWrite; left > 0 && Book.Changes.Unsaved.Count > 0; left--)
        {
            var kind = Book.Changes.Unsaved.Oldest;
            var row = Book.Find(kind)?.Row;
            effects.Carry(SpeedRow.Prefix + kind, row is null ? null : new StoredMachine(row, []));
            Book.Changes.Saved(kind, exists: row is not null);
        }

        Next = null;
        SaveSoon(now, effects);
    }

    public SpeedScores Scores() => new([.. Book.Rows.SelectMany(row => row.Scores)]);

    private static bool KeptOnly(WorkDone? done, Allocation on) => done is null or { Kept.Ticks: 0 }
        || (done.KeptOn.OrEmpty() is [var only] && only == new KeptShare(on, done.Kept));

    /// <summary>The stored rate, if it includes an attempt that began before the region's restart.</summary>
    private double? WasCounted(Flight leader, in Workload work, Allocation on) =>
        Book.Find(work.Key.Class)?.Row.Samples
            .LastOrDefault(one => one is { Origin: null, IsRunTime: false } && one.On == on) is { } stored
            && stored.At >= (leader.StartedAt ?? leader.Since)
            ? Math.Exp(stored.LogRate) / (work.HasBatchPerMember ? on.Width : 1)
            : null;

    private void SaveSoon(Moment now, Effects effects)
    {
        if (Book.Changes.Unsaved.Count > 0) effects.WakeAt(Next ??= now.At + s_writeEvery);
    }
}
