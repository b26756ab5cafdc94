using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Inputs;

/// <summary>Which attempt is making which copy. A claim that is lost only lets an object travel twice.</summary>
internal sealed class CopyClaims(IRegionStore store, RegionDirectory directory, TimeProvider time)
{
    /// <summary>Others stop waiting for a node that is slower than this.</summary>
    private const long BytesPerSecond = 5 << 20;

    private static readonly TimeSpan s_least = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, (AttemptId Holder, DateTimeOffset Until)> _claims = [];
    private int _tidyAt = 1024;

    /// <summary>Returns whether the attempt has the claim now. A claim expires, and ends with its attempt.</summary>
    public async Task<bool> Claim(string copy, AttemptId attempt, long bytes, CancellationToken cancel)
    {
        var holder = Holder(copy, attempt, bytes, over: null);
        if (holder == attempt) return true;
        var isOver = await RunningAttempt.Find(holder, store, directory.Self, cancel) is null;
        return isOver && Holder(copy, attempt, bytes, holder) == attempt;
    }

    public void Release(string copy, AttemptId attempt)
    {
        lock (_claims)
        {
            if (_claims.TryGetValue(copy, out var claim) && claim.Holder == attempt) _claims.Remove(copy);
        }
    }

    private AttemptId Holder(string copy, AttemptId asking, long bytes, AttemptId? over)
    {
        var now = time.GetUtcNow();
        lock (_claims)
        {
            if (_claims.TryGetValue(copy, out var held) && held.Until > now && held.Holder != over) return held.Holder;
            if (_claims.Count >= _tidyAt)
            {
                foreach (var (ended, _) in _claims.Where(claim => claim.Value.Until <= now)) _claims.Remove(ended);
                _tidyAt = 1024 + (2 * _claims.Count);
            }

            _claims[copy] = (asking, now + s_least + TimeSpan.FromSeconds(bytes / BytesPerSecond));
            return asking;
        }
    }
}
