using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;

namespace Lepton.Simulation.World;

/// <summary>Leases items for a simulated process and commits its results, as the agent's map worker does.</summary>
/// <remarks>It lives in the agent, so it stops when the agent dies or is paused.</remarks>
internal sealed class VirtualMapWorker(VirtualWorld world, Host host, VirtualShim shim)
{
    private const long Second = TimeSpan.TicksPerSecond, LastCommit = 10 * Second;

    private readonly MapProgram _program = new(shim.Run.Template);
    private readonly int _batch = Math.Max(1, shim.Run.Template.Map!.Batch);

    /// <summary>The leased items that have no answer yet.</summary>
    private readonly List<ItemRange> _held = [];
    private readonly List<(ItemRange Items, ImmutableArray<int> Failed)> _answered = [];
    private SeedStream _chance = SeedStream.For(world.Seed, $"map worker {shim.Attempt}");
    private ItemExchange? _unanswered;
    private ItemRange? _open;
    private long _exchanges;
    private Ending _ending;
    private bool _continuesLease, _hasAnswered, _isStopped, _isOver;

    private enum Ending
    {
        None,
        Drained,
        LeasesLost,
    }

    /// <summary>The program has ended although nobody asked it to.</summary>
    private bool HasDied => !_isStopped && shim is { Vanished: false, EndedByDeadline: false, MetFailedDisk: false };

    /// <summary>A worker that comes too late exits before it loads anything.</summary>
    public void Start() => Send(new(0), leases =>
    {
        if (leases.IsDrained) Close();
        else if (_program.IsUnreadable) Send(new(++_exchanges) { Fault = "unreadable" }, _ => Exit(1));
        else if (_chance.Chance(0.03) || host.Sickness is NodeConditionKind.Failures) Exit(1);
        else Compute(_chance.NextDouble(), Exchange);
    });

    public void NoteStop() => _isStopped = true;

    /// <summary>A new agent has none of the old one's pipes, so the worker starts again.</summary>
    public void Adopt()
    {
        if (_isOver) return;
        (_ending, _isOver) = (Ending.LeasesLost, true);
        shim.Kill();
    }

    /// <summary>Commits what an ended program has answered. An item that it died at alone has failed.</summary>
    public void Finish(Action report)
    {
        if (_isOver || _ending != Ending.None)
        {
            _isOver = true;
            report();
            return;
        }

        var blamed = HasDied ? _open : null;
        var isFatal = blamed is { IsSuspect: true };
        if (isFatal) Answer(blamed!.Value, [blamed.Value.First]);
        if (blamed is not null) world.Count(isFatal ? FaultKind.ItemFatal : FaultKind.ItemSuspected);
        world.After(host, LastCommit, Over);
        if (_unanswered is { } repeat) Repeat(repeat, () => !_isOver, _ => CommitLast(), Over);
        else CommitLast();

        void CommitLast()
        {
            var suspect = isFatal ? null : blamed;
            if (_answered.Count == 0 && blamed is null) Over();
            else Repeat(Commit() with { IsFatal = isFatal, Suspect = suspect }, () => !_isOver, _ => Over(), Over);
        }

        void Over()
        {
            if (_isOver) return;
            _isOver = true;
            report();
        }
    }

    /// <summary>A worker that has lost its leases, or has died after it read an item, uses no retry.</summary>
    public AttemptEnd Judge(AttemptEnd end) => _ending switch
    {
        Ending.LeasesLost when HasDied || end.Cause == AttemptEndCause.Completed =>
            end with { Cause = AttemptEndCause.Internal, IsFollower = true },
        Ending.None when HasDied => end with { IsFollower = _open is not null || _hasAnswered },
        _ => end,
    };

    private void Exchange()
    {
        var most = _batch * (1 + _chance.Next(8));
        var ask = Commit() with { Leases = 1 + _chance.Next(2), LeastItems = _batch, MostItems = most };
        Send(ask, leases =>
        {
            _held.Clear();
            _held.AddRange(leases.Held);
            if (_held.Count == 0) Close();
            else Work();
        });
    }

    /// <summary>The program answers the next request. Most commits follow a whole lease, some a part or two.</summary>
    private void Work()
    {
        var lease = _held[0];
        var request = lease with { Count = lease.IsSuspect ? 1 : Math.Min(_batch, lease.Count) };
        _open = request;
        Compute(request.Count * _program.SecondsPerItem, () =>
        {
            if (_program.DiesAt(request))
            {
                shim.Finish(139);
                return;
            }

            (_open, _hasAnswered) = (null, true);
            Answer(request, [.. _program.FailuresIn(request)]);
            _continuesLease = request.End < lease.End;
            if (_continuesLease) _held[0] = lease with { First = request.End, Count = lease.End - request.End };
            else _held.RemoveAt(0);
            if (_held.Count == 0 || _chance.Chance(_continuesLease ? 0.1 : 0.8)) Exchange();
            else Work();
        });
    }

    private void Answer(ItemRange request, ImmutableArray<int> failed)
    {
        if (!_continuesLease)
        {
            _answered.Add((request, failed));
            return;
        }

        var before = _answered[^1];
        var items = before.Items with { Count = before.Items.Count + request.Count };
        _answered[^1] = (items, before.Failed.AddRange(failed));
    }

    /// <summary>Stores the files of the answered items, and returns the exchange that names them.</summary>
    private ItemExchange Commit()
    {
        var (region, number) = (host.Node.Region, ++_exchanges);
        ImmutableArray<RangeResults> finished =
        [
            .. from part in _answered
               let file = new ArtifactRef("results.jsonl", region, $"{shim.Attempt} {number} {part.Items.First}", 1)
               select new RangeResults(part.Items.First, part.Items.Count, file) { Failed = part.Failed },
        ];
        foreach (var range in finished)
        {
            world.SiloOf(region).Disk.Files.Add(range.File.Sha256);
            world.Emit(new ResultsStored(shim.Attempt, range));
        }

        _answered.Clear();
        _continuesLease = false;
        var error = finished.Any(range => !range.Failed.IsEmpty) ? "an item has failed" : null;
        return new(number) { Items = new(_program.Total, ""), Finished = finished, FirstError = error };
    }

    private void Close()
    {
        _ending = Ending.Drained;
        Exit(0);
    }

    private void Exit(int code) => Compute(0.05, () => shim.Finish(code));

    /// <summary>Runs a step of the program after a time, or later if the program is paused then.</summary>
    private void Compute(double seconds, Action step) => world.After(host, (long)(seconds * Second), () =>
    {
        if (!shim.Running) return;
        if (shim.PausedSince is null) step();
        else Compute(1, step);
    });

    private void Send(ItemExchange exchange, Action<ItemLeases> then)
    {
        _unanswered = exchange.Number == 0 ? null : exchange;
        Repeat(exchange, () => shim.Running, Take, LoseLeases);

        void Take(ItemLeases leases)
        {
            _unanswered = null;
            then(leases);
        }

        void LoseLeases()
        {
            _ending = Ending.LeasesLost;
            shim.Kill();
        }
    }

    /// <summary>Sends an exchange through the node's region until the job answers it.</summary>
    private void Repeat(ItemExchange exchange, Func<bool> isWanted, Action<ItemLeases> leased, Action fenced)
    {
        if (!isWanted()) return;

        // A map begins as a store of 0.3.0 has it, and changes its rows while it runs.
        var message =
            new ExchangeItems(shim.Attempt, host.Node.Region, exchange) { AllowsSegments = exchange.Number > 2 };
        world.AskThrough(host, host.Node.Region, Address.Of(shim.Attempt.Task.Job), message, 4 * Second, reply =>
        {
            if (!isWanted()) return;
            switch (reply)
            {
                case ItemLeases leases:
                    leased(leases);
                    break;
                case Stale or Refused { Code: not (RefusalCode.StoreUnavailable or RefusalCode.RegionUnreachable) }:
                    fenced();
                    break;
                default:
                    var pause = (long)((0.1 + _chance.NextDouble()) * Second);
                    world.After(host, pause, () => Repeat(exchange, isWanted, leased, fenced));
                    break;
            }
        });
    }
}
