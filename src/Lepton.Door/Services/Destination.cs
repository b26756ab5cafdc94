using System.Collections.Immutable;
using System.Text;
using Lepton.Model;

namespace Lepton.Door;

/// <summary>Where a request can go. Its numbers change under the lock of its <see cref="ServiceRoute"/>.</summary>
internal abstract class Destination
{
    /// <summary>The requests that this silo has open there.</summary>
    public int Open { get; set; }

    /// <summary>It has turned a request away, and is left alone for a moment.</summary>
    public bool IsResting { get; set; }
}

/// <summary>A replica in this region.</summary>
internal sealed class ReplicaDestination(AttemptId attempt, NodeId node) : Destination
{
    public AttemptId Attempt => attempt;

    public NodeId Node => node;

    public ServiceVersion Revision { get; init; }

    public ImmutableArray<string> Models { get; set; } = [];

    public ReplicaHealth Health { get; } = new();

    public string Name { get; } = attempt.ToString();

    public ulong Hash { get; } = Fnv.Of(Encoding.UTF8.GetBytes(attempt.Task.ToString()));

    /// <summary>The tunnel on which its agent has said that it is ready; null: it is not.</summary>
    public HttpMessageInvoker? Tunnel { get; set; }
}

/// <summary>The proxy of another region.</summary>
internal sealed class PeerDestination(RegionId region) : Destination
{
    public RegionId Region => region;

    /// <summary>Its free places by its last word, less what was sent there since.</summary>
    public int Free { get; set; }

    public bool HasReady { get; set; }

    public ulong Hash { get; } = Fnv.Of(Encoding.UTF8.GetBytes(region.Value));

    /// <summary>Is raised when the region is found to be lost.</summary>
    public Interruption Lost { get; } = new();
}
