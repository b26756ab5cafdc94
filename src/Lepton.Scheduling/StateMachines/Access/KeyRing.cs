using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Access;

/// <summary>Keys by id. Two rings that were merged in both directions hold the same.</summary>
internal sealed class KeyRing
{
    private readonly SortedDictionary<string, ApiKey> _keys = new(StringComparer.Ordinal);

    public int Count => _keys.Count;

    public ImmutableArray<ApiKey> All => [.. _keys.Values];

    /// <summary>
    /// The same number where the same keys count. When they were last used is left out: it changes all the time.
    /// </summary>
    public ulong State
    {
        get
        {
            var state = 1UL;
            foreach (var key in _keys.Values) state += MarkOf(key);
            return state;
        }
    }

    /// <summary>Takes in what others know.</summary>
    /// <returns>What has changed by it.</returns>
    public ImmutableArray<ApiKey> Merge(IEnumerable<ApiKey> keys, DateTimeOffset now)
    {
        var changed = ImmutableArray.CreateBuilder<ApiKey>();
        foreach (var key in keys)
        {
            if (key.IsForgotten(now)) continue;
            var known = _keys.GetValueOrDefault(key.Id);
            var merged = known is null ? key : ApiKey.Merge(known, key);
            if (ReferenceEquals(merged, known) || merged == known) continue;
            _keys[key.Id] = merged;
            changed.Add(merged);
        }

        return changed.ToImmutable();
    }

    /// <returns>True when there was something to forget.</returns>
    public bool Forget(DateTimeOffset now)
    {
        var old = _keys.Values.Where(key => key.IsForgotten(now)).ToList();
        foreach (var key in old) _keys.Remove(key.Id);
        return old.Count > 0;
    }

    public ApiKey? Find(string id) => _keys.GetValueOrDefault(id);

    /// <summary>Keys of this name that count.</summary>
    public IReadOnlyList<ApiKey> Named(string name, DateTimeOffset now) =>
        [.. _keys.Values.Where(key => key.Name == name && key.Kind == ApiKeyKind.Key && key.IsGood(now))];

    private static ulong MarkOf(ApiKey key)
    {
        var hash = Fnv.Mix(Fnv.Of(key.Hash, Fnv.Of(key.Id)), (ulong)key.CreatedAt.UtcTicks);
        return Fnv.Mix(hash, (ulong)(key.RevokedAt?.UtcTicks ?? 0));
    }
}
