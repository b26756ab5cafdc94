using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Completion;

/// <summary>A cluster, and the jobs of one workload in the order of their arrival.</summary>
internal sealed record Trace(string Name, NodeGroup[] Cluster, TraceJob[] Jobs)
{
    public int Gpus => Cluster.Sum(group => group.Gpus);

    /// <summary>Shockwave's fairness assumes one contention for all jobs. Null: it is measured for each job.</summary>
    public double? Contention { get; init; }
}

/// <summary>The nodes of one GPU model.</summary>
/// <param name="Profile">The name of this hardware in Sia's profiles.</param>
internal sealed record NodeGroup(string Model, int Nodes, int GpusPerNode, string Profile = "")
{
    public int Gpus => Nodes * GpusPerNode;
}

/// <summary>A training job of a trace.</summary>
/// <param name="Name">Jobs of one application and batch size share it.</param>
/// <param name="Arrival">In seconds.</param>
/// <param name="Width">The GPUs that it asks for.</param>
/// <param name="Widest">The most GPUs that it can use as an elastic gang; null if its width is fixed.</param>
internal sealed record TraceJob(string Name, double Arrival, int Width, int? Widest, ProgramModel Program);
