namespace Lepton.Grains.Regions;

/// <summary>
/// Rows that still name messages as owed, though their grains in this silo have all answers. Those of waiting jobs
/// and ended guests are of this kind. The <see cref="RegionKeeper"/> need not wake them to learn it.
/// </summary>
/// <remarks>A note that is missing costs one call, so notes may be dropped at any time.</remarks>
internal sealed class RestingRows
{
    /// <summary>More than the rows that come to rest between two sweeps.</summary>
    private const int AtMost = 500_000;

    private readonly Lock _gate = new();
    private Dictionary<string, long> _etags = [];
    private Dictionary<string, long> _older = [];

    public void Note(string key, long etag)
    {
        lock (_gate)
        {
            if (_etags.Count < AtMost) _etags[key] = etag;
        }
    }

    /// <summary>Has a grain come to rest with this very version of the row?</summary>
    public bool Has(string key, long etag)
    {
        lock (_gate) return (_etags.TryGetValue(key, out var at) || _older.TryGetValue(key, out at)) && at == etag;
    }

    /// <summary>Drops the notes that were there at the call before.</summary>
    public void Age()
    {
        lock (_gate) (_older, _etags) = (_etags, []);
    }
}
