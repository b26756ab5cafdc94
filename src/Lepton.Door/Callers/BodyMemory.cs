using System.Runtime.InteropServices;
using Lepton.Identity;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Who holds memory. Callers without a key are told apart by their network, and count as one team.</summary>
internal readonly record struct BodyOwner(string Team, string Caller)
{
    /// <param name="named">The value of <see cref="Door.Caller.Header"/>; null: the caller has shown no key.</param>
    public static BodyOwner Of(string? named, HttpContext context) =>
        named is null ? new("", CallerNetwork.Of(context.Connection.RemoteIpAddress)) : new(named.Split('/')[0], named);
}

/// <summary>Shares the memory for request bodies, so that no caller and no team can take all of it.</summary>
/// <remarks>
/// A caller may hold as much as stays free, and a team twice that. So one caller gets at most half, and each further
/// one still leaves a part of the rest.
/// </remarks>
internal sealed class BodyMemory(long bytes)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _callers = [], _teams = [];
    private long _free = bytes;

    public bool TryTake(BodyOwner owner, long more)
    {
        lock (_gate)
        {
            var left = _free - more;
            if (_callers.GetValueOrDefault(owner.Caller) + more > left) return false;
            if (_teams.GetValueOrDefault(owner.Team) + more > 2 * left) return false;
            Count(owner, more);
            return true;
        }
    }

    public void Release(BodyOwner owner, long held)
    {
        lock (_gate) Count(owner, -held);
    }

    private void Count(BodyOwner owner, long change)
    {
        _free -= change;
        Add(_callers, owner.Caller);
        Add(_teams, owner.Team);

        void Add(Dictionary<string, long> held, string name)
        {
            if ((CollectionsMarshal.GetValueRefOrAddDefault(held, name, out _) += change) == 0) held.Remove(name);
        }
    }
}
