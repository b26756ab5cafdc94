using Lepton.Model;

namespace Lepton.Door;

/// <summary>What one proxy knows of a replica's requests. <see cref="OutlierDetector"/> keeps it.</summary>
internal sealed class ReplicaHealth
{
    /// <summary>The requests that the service has not heard of yet.</summary>
    public ErrorRate Unreported { get; set; }

    /// <summary>See <see cref="ReplicaOutcomes.Rejected"/>. They are among the unreported requests.</summary>
    public int Rejected { get; set; }

    /// <summary>See <see cref="ReplicaOutcomes.Ignored"/>.</summary>
    public int Ignored { get; set; }

    /// <summary>The requests since an error opened the window; default: none is open.</summary>
    public ErrorRate Window { get; set; }

    /// <summary>The requests of all replicas before the window opened.</summary>
    public ErrorRate AllBefore { get; set; }

    /// <summary>The sessions that have had an error within the window.</summary>
    public HashSet<ulong> FailedSessions { get; } = [];

    /// <summary>How often in a row it was ejected.</summary>
    public int Ejections { get; set; }

    public DateTimeOffset EjectedUntil { get; set; }

    public bool IsEjected { get; set; }

    /// <summary>The service replaces it as an outlier, so it stays ejected.</summary>
    public bool IsReplaced { get; set; }
}
