using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>Fetches the speeds that other regions have measured.</summary>
/// <remarks>
/// A heartbeat names the first change that its sender lacks, and the reply carries rows only if there are newer ones.
/// No region passes on what it has fetched, so no run counts twice.
/// </remarks>
internal sealed class SpeedExchange(ISpeedView state)
{
    private const int RowsPerReply = 32;

    private readonly SpeedBook _table = state.Estimator.Steps;
    private readonly Dictionary<RegionId, (Epoch Epoch, long Next)> _cursors = [];

    public RegionBeat AddTo(RegionBeat beat, RegionId peer)
    {
        var (epoch, next) = _cursors.GetValueOrDefault(peer, (Epoch.None, 1));
        return beat with { SpeedsEpoch = epoch, SpeedsFrom = next };
    }

    public SpeedUpdate? Answer(RegionBeat beat)
    {
        if (beat.SpeedsFrom == 0) return null;
        var from = beat.SpeedsEpoch == state.Tenure.Epoch ? beat.SpeedsFrom : 1;
        if (_table.Changes.Own.From(from).Take(RowsPerReply).ToList() is not [.., var last] changes) return null;
        var rows = changes.Select(change => _table.Find(change.Name)!.Row.For(beat.Summary.Region));
        return new(last.Number + 1, [.. rows.Where(row => !row.Samples.IsEmpty)]);
    }

    public void Take(RegionBeatReply reply)
    {
        if (reply.Speeds is not { } update) return;
        var (peer, cursor) = (reply.Summary.Region, (reply.Summary.RegionEpoch, update.Next));
        if (_cursors.TryGetValue(peer, out var old) && old.Epoch == cursor.RegionEpoch && old.Next >= update.Next)
        {
            return;
        }

        _cursors[peer] = cursor;
        foreach (var row in update.Rows) _table.Merge(peer, row);
    }
}
