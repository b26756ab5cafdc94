using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Mirrors;

/// <summary>Writes the rows of buddy jobs for the holder: first at the buddy, then in the own store.</summary>
/// <remarks>
/// So the own store holds nothing that a takeover could lose, and whoever reads it needs no care. A key is in one batch
/// at a time, and its ETag is checked before the batch leaves, so an outdated activation ships nothing.
/// </remarks>
internal sealed class Shipper(MirrorBook book, FileCopies files)
{
    private const int BatchesOnTheirWay = 8;

    /// <summary>No batch begins beyond so many rows. A heartbeat waits until the buddy has stored them.</summary>
    private const int RowsOnTheirWay = 2 * MirrorBook.RowsPerBatch;

    /// <summary>So many pages of a new copy may wait for their files.</summary>
    private const int PagesWaiting = 4;

    /// <summary>A job counts as one more row for so many characters of its spec.</summary>
    private const int CharactersPerRow = 4096;

    private readonly LinkedList<Write> _waiting = [];
    private readonly Queue<string> _resend = [];
    private readonly HashSet<string> _locked = new(StringComparer.Ordinal);
    private readonly List<Batch> _onTheirWay = [];
    private readonly List<FileCopies.Copy> _filesOfPages = [];
    private Batch? _reading;
    private Route? _route;
    private bool _isAlone;
    private long _shipped;
    private long _confirmed;

    /// <summary>The buddy may still have rows that this region has never stored.</summary>
    public bool IsRepairing { get; private set; }

    /// <summary>No batch begins before this time.</summary>
    public DateTimeOffset PausedUntil { get; set; }

    public bool IsIdle => _reading is null && _onTheirWay.Count == 0 && !IsRepairing;

    /// <summary>Every row that was to be sent again has arrived, with its files.</summary>
    public bool HasResent => _resend.Count == 0 && _filesOfPages.TrueForAll(copy => copy.IsOver)
        && _reading is not { IsResent: true } && !_onTheirWay.Exists(batch => batch.IsResent);

    public int Behind => _resend.Count + _locked.Count + _waiting.Sum(write => write.Rows.Length);

    public DateTimeOffset? OldestSince => _onTheirWay is [var oldest, ..] ? oldest.SentAt : null;

    /// <summary>A task that was dispatched is not stored yet.</summary>
    public bool HasOrders => _onTheirWay.Append(_reading).SelectMany(batch => batch?.Writes ?? []).Concat(_waiting)
        .Any(write => write.Rows.Any(IsOrder));

    /// <summary>The residencies of the jobs that are not stored yet.</summary>
    public IEnumerable<Residency> Residencies =>
        _waiting.Concat(_reading?.Writes ?? []).SelectMany(write => ResidenciesOf(write.Rows));

    public static IEnumerable<Residency> ResidenciesOf(ImmutableArray<KeptRow> rows) =>
        rows.Select(row => BuddyJobs.SpecIn(row.Value?.Row)?.Residency).OfType<Residency>();

    /// <summary>Stops shipping. What was on its way waits again.</summary>
    /// <param name="isAlone">Rows are stored here alone from now on; otherwise they wait for a stream.</param>
    public void Stop(bool isAlone, Effects effects)
    {
        effects.Drop(static (_, message) => message is ShipRows);
        var begun = _onTheirWay.Append(_reading).SelectMany(batch => batch?.Writes ?? []);
        foreach (var write in begun.Reverse()) _waiting.AddFirst(write);
        (_route, _reading, _isAlone, IsRepairing, PausedUntil) = (null, null, isAlone, false, default);
        _onTheirWay.Clear();
        _locked.Clear();
        _resend.Clear();
        _filesOfPages.Clear();
    }

    /// <summary>This region holds the jobs no more. Whether the buddy has what was on its way is unknown.</summary>
    public void Close(Effects effects)
    {
        Stop(isAlone: false, effects);
        foreach (var write in _waiting) effects.Reply(write.Call, Replies.NotHeld(book.Home, book.Self));
        _waiting.Clear();
    }

    /// <summary>The buddy follows the stream. Its newer rows are replaced by those that are stored here.</summary>
    public void Start(RegionId buddy, MirrorStream stream, MirrorOpened opened, Moment now, Effects effects)
    {
        Stop(isAlone: false, effects);
        _route = new Route(BuddyRoutes.Mirror(buddy, book.Home), stream);
        (_shipped, _confirmed, IsRepairing, book.HasNewTerms) = (opened.Applied, opened.Applied, true, true);
        Resend(opened.Tail);
        foreach (var write in _waiting) write.Files = files.Need(write.Rows.SelectMany(BuddyFiles.NewIn), now, effects);
        NoteApplied(effects);
    }

    /// <summary>Ships the rows of these keys as they are stored here.</summary>
    public void Resend(IEnumerable<string> keys)
    {
        foreach (var key in keys) _resend.Enqueue(key);
    }

    /// <param name="reply">What the caller hears once the buddy has answered; null: the new ETags.</param>
    public void Take(ImmutableArray<KeptRow> rows, CallId call, Reply? reply, Moment now, Effects effects)
    {
        if (_waiting.Count >= book.Settings.InboxLimit * 10)
        {
            effects.Reply(call, new Busy(book.Settings.ResendLongest));
            return;
        }

        var needed = _route is null ? null : files.Need(rows.SelectMany(BuddyFiles.NewIn), now, effects);
        _waiting.AddLast(new Write(call, rows, reply) { Files = needed });
    }

    public void Beat(Moment now, Effects effects)
    {
        if (_route is not { } route) return;
        effects.Send(route.To, new ShipRows(route.Stream, 0, book.Row.Applied, now.At, []), SendMode.Once);
    }

    /// <summary>Begins the next batch, if one may begin.</summary>
    public void Pump(Moment now, Effects effects)
    {
        if (_reading is not null || (_route is null && !_isAlone) || _onTheirWay.Count >= BatchesOnTheirWay) return;
        if (now.At < PausedUntil || _locked.Count >= RowsOnTheirWay) return;
        var batch = NextWrites();
        if (batch.Writes.Count == 0) batch = NextPage();
        if (batch.Keys.Count > 0)
        {
            _reading = batch;
            batch.Ask = new ReadRows([.. batch.Keys.Select(key => book.Prefix + key)], batch.IsResent);
            effects.Send(book.Host, batch.Ask, SendMode.UntilAnswered);
        }
        else if (batch.Writes.Count > 0 || (book.HasNewTerms && _route is not null))
        {
            Ship(batch, [], now, effects);
        }
    }

    public void TakeRead(ReadRows sent, RowsRead read, Moment now, Effects effects)
    {
        if (_reading is not { } batch || !ReferenceEquals(sent, batch.Ask)) return;
        _reading = null;
        var stored = batch.Keys.Zip(read.Rows, (key, row) => row with { Key = key }).ToList();
        if (batch.IsResent)
        {
            var weight = 0;
            ImmutableArray<KeptRow> page =
                [.. stored.TakeWhile(row => (weight += Weight(row)) - Weight(row) < MirrorBook.RowsPerBatch)];
            Resend(batch.Keys.Skip(page.Length));
            var named = page.SelectMany(row => BuddyFiles.Of(row.Value?.Row));
            if (!IsRepairing && files.Need(named, now, effects) is { } copy) _filesOfPages.Add(copy);
            Ship(batch, page, now, effects);
            return;
        }

        var etags = stored.ToDictionary(row => row.Key, row => row.ExpectedETag, StringComparer.Ordinal);
        foreach (var write in batch.Writes.ToList())
        {
            if (write.Rows.FirstOrDefault(row => row.ExpectedETag != etags[row.Key]) is not { } outdated) continue;
            batch.Writes.Remove(write);
            effects.Reply(write.Call, new Stale("ETag", outdated.ExpectedETag, etags[outdated.Key]));
        }

        Ship(batch, [.. batch.Writes.SelectMany(write => write.Rows)], now, effects);
    }

    /// <summary>The buddy stores batches in order, so it has this one and all before it.</summary>
    public void TakeConfirmed(long number, Effects effects)
    {
        if (number <= _confirmed) return;
        _confirmed = number;
        foreach (var batch in _onTheirWay.Where(batch => batch.Number <= number)) Store(batch, effects);
        _onTheirWay.RemoveAll(batch => batch.Number <= number);
        NoteApplied(effects);
    }

    private static bool IsOrder(KeptRow row) => row.Value?.Owed.Any(owed => owed.Body is Offer or GuestOffer) == true;

    private static int Weight(KeptRow row) => 1 + (row.Value?.Row switch
    {
        var stored when BuddyJobs.SpecIn(stored) is { } spec => (int)(Backlog.SizeOf(spec) / CharactersPerRow),
        RangeRow { Results.Lines: { } lines } => lines.Length / CharactersPerRow,
        SegmentRow => SegmentRow.Size / 32,
        TaskRow { Run: { } run } =>
            ((run.Template.Script?.Length ?? 0) / CharactersPerRow) + (run.Upstream.OrEmpty().Length / 32),
        _ => 0,
    });

    /// <summary>The buddy forgets the keys up to this number, so it stays behind until they are all repaired.</summary>
    private void NoteApplied(Effects effects)
    {
        IsRepairing &= !HasResent;
        if (!IsRepairing) book.Store(book.Row with { Applied = _confirmed }, effects);
    }

    private Batch NextWrites()
    {
        var (batch, weight) = (new Batch(), 0);
        for (var next = _waiting.First; next is not null && weight < MirrorBook.RowsPerBatch;)
        {
            var (node, write) = (next, next.Value);
            next = node.Next;
            if (_route is not null && write.Files is { IsOver: false }) continue;
            if (write.Rows.Any(row => _locked.Contains(row.Key))) continue;
            _waiting.Remove(node);
            batch.Writes.Add(write);
            batch.Keys.AddRange(write.Rows.Select(row => row.Key));
            _locked.UnionWith(write.Rows.Select(row => row.Key));
            weight += Math.Max(1, write.Rows.Sum(Weight));
        }

        return batch;
    }

    private Batch NextPage()
    {
        var batch = new Batch { IsResent = true };
        _filesOfPages.RemoveAll(copy => copy.IsOver);
        if (_filesOfPages.Count >= PagesWaiting || _onTheirWay.Count >= BatchesOnTheirWay / 2) return batch;
        for (var left = Math.Min(_resend.Count, MirrorBook.RowsPerBatch); left > 0; left--)
        {
            var key = _resend.Dequeue();
            if (_locked.Add(key)) batch.Keys.Add(key);
            else _resend.Enqueue(key);
        }

        return batch;
    }

    private void Ship(Batch batch, ImmutableArray<KeptRow> rows, Moment now, Effects effects)
    {
        if (_route is not { } route)
        {
            Store(batch, effects);
            return;
        }

        (batch.Number, batch.SentAt) = (++_shipped, now.At);
        _onTheirWay.Add(batch);
        if (UnmetNeed(rows) is { } need)
        {
            // The buddy would store the job without the field. The batch waits until the buddy is given up.
            book.Failure = $"The silo of {route.To.Region} lacks the ability {need}, which a job needs.";
            return;
        }

        var terms = book.HasNewTerms ? book.Row.Terms : null;
        book.HasNewTerms = false;
        var ship = new ShipRows(route.Stream, batch.Number, book.Row.Applied, now.At, rows) { Terms = terms };
        effects.Send(route.To, ship, SendMode.UntilAnswered);
    }

    private string? UnmetNeed(ImmutableArray<KeptRow> rows) => book.BuddyLacks.IsEmpty ? null : rows
        .SelectMany(row => row.Value?.Row is JobRow job ? JobNeeds.OfOwner(job.Spec) : [])
        .FirstOrDefault(need => book.BuddyLacks.Contains(need));

    private void Store(Batch batch, Effects effects)
    {
        _locked.ExceptWith(batch.Keys);
        var orders = batch.Writes.Sum(write => write.Rows.Count(IsOrder));
        book.Store(book.Row with { Orders = book.Row.Orders + orders }, effects);
        foreach (var write in batch.Writes)
        {
            foreach (var row in write.Rows) effects.Carry(book.Prefix + row.Key, row.Value);
            effects.Reply(
                write.Call, write.Reply ?? new RowsKept([.. write.Rows.Select(row => book.Prefix + row.Key)]));
        }
    }

    private sealed record Route(Address To, MirrorStream Stream);

    /// <summary>The rows of one caller, which are stored all or none.</summary>
    private sealed class Write(CallId call, ImmutableArray<KeptRow> rows, Reply? reply)
    {
        public CallId Call => call;

        public ImmutableArray<KeptRow> Rows => rows;

        public Reply? Reply => reply;

        /// <summary>The files that go before it; null: none.</summary>
        public FileCopies.Copy? Files { get; set; }
    }

    private sealed class Batch
    {
        public List<Write> Writes { get; } = [];

        public List<string> Keys { get; } = [];

        /// <summary>Its rows are stored here already.</summary>
        public bool IsResent { get; init; }

        public ReadRows? Ask { get; set; }

        public long Number { get; set; }

        public DateTimeOffset SentAt { get; set; }
    }
}
