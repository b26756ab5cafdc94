namespace Lepton.Simulation.Histories;

/// <summary>What another scheduler gave a job, on all its nodes together.</summary>
/// <param name="Model">Empty if it is unknown, or if the job had several.</param>
/// <param name="MilliCpu">Like <paramref name="MemoryBytes"/>, it is 0 if it is unknown.</param>
internal sealed record PastRequest(
    string Cluster, string Partition, string Model, int Gpus, int Nodes, long MilliCpu, long MemoryBytes);

/// <summary>One run of a job under another scheduler. Times are in seconds.</summary>
/// <param name="Arrival">When it could first have started.</param>
/// <param name="Wait">Null if the history has no starts.</param>
internal sealed record PastJob(PastRequest Request, double Arrival, double? Wait, double Run)
{
    /// <summary>The number with which its id begins, or 0. It orders jobs that arrived and started together.</summary>
    public long Number { get; init; }

    public double? Limit { get; init; }

    public bool Completed { get; init; } = true;

    public string User { get; init; } = "";

    public string Account { get; init; } = "";

    /// <summary>Jobs of the same user and name have the same number. The scheduler learns run times by it.</summary>
    public int Kind { get; init; }

    /// <summary>The nodes on which it ran; empty if they are unknown.</summary>
    public string[] Hosts { get; init; } = [];

    /// <summary>Is set when the nodes of its cluster are known.</summary>
    public JobShape Shape { get; init; } = null!;

    public string Cluster => Request.Cluster;

    public int Gpus => Request.Gpus;

    public double Start => Arrival + (Wait ?? 0);

    public double End => Start + Run;

    public double GpuSeconds => Gpus * Run;
}
