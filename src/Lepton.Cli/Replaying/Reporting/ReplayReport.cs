using System.Text.Json.Serialization;
using Lepton.Simulation.Tuning;

namespace Lepton.Cli.Replaying;

/// <summary>What <c>lepton replay</c> has found. Its JSON is what <c>-o json</c> prints.</summary>
/// <param name="From">Null if the history counts its seconds from an origin of its own.</param>
/// <param name="Jobs">The jobs with GPUs in the period. Waits are those of the sample.</param>
/// <param name="Cases">The first is the clusters apart, with which the others are compared.</param>
/// <param name="Unfinished">What the budget did not suffice for.</param>
internal sealed record ReplayReport(
    bool IsGenerated,
    DateTimeOffset? From,
    double PeriodSeconds,
    int Jobs,
    double GpuHours,
    int? LargeJobGpus,
    ReportedSample Sample,
    ReportedCluster[] Clusters,
    ReportedCase[] Cases,
    SpareGpus SpareGpus,
    ReportedRecord[] Recorded,
    ReportedUser[]? Users,
    LeftOutLines[] LeftOut,
    string[] Unfinished,
    string[] Assumptions);

/// <param name="Windows">How many of <paramref name="AllWindows"/> were replayed.</param>
internal sealed record ReportedSample(int Windows, int AllWindows, int Jobs);

/// <param name="GpusInUse">The recorded use, in equal parts of the period.</param>
internal sealed record ReportedCluster(
    string Name, string Region, int Nodes, int Gpus, string[] Models, int Jobs, double GpuHours, double[] GpusInUse);

/// <summary>The waits of some jobs.</summary>
/// <param name="NotStarted">Jobs that no node took. They count in no wait.</param>
internal sealed record JobWaits(
    int Jobs, double MeanSeconds, double P95Seconds, double MaxSeconds, double? LargeMeanSeconds, int NotStarted)
{
    public static JobWaits Of(Waits waits) => new(
        waits.Tasks,
        Math.Round(waits.Mean, 1),
        Math.Round(waits.P95, 1),
        Math.Round(waits.Longest, 1),
        waits.LargeMean is { } large ? Math.Round(large, 1) : null,
        waits.Unplaced);
}

/// <param name="GpuHours">What the jobs of the sample used in this replay.</param>
/// <param name="Clusters">The waits by the cluster to which the jobs were submitted.</param>
/// <param name="Change">Null for the first case, and if its jobs hardly waited.</param>
internal sealed record ReportedCase(
    string Name, int Gpus, double GpuHours, JobWaits Waits, Dictionary<string, JobWaits> Clusters, MeanChange? Change);

/// <summary>The mean wait divided by that apart, with its 90 % confidence interval.</summary>
internal sealed record MeanChange(double Ratio, double Low, double High);

/// <summary>How many GPUs the joined clusters could give up. A number is null if waits grow with all GPUs.</summary>
/// <param name="Least">Large jobs and the jobs of each cluster wait no longer than apart.</param>
/// <param name="Most">The mean and the 95th percentile of all jobs are no higher than apart.</param>
/// <param name="MostTried">The end of the search.</param>
internal sealed record SpareGpus(int? Least, int? Most, int MostTried, bool IsComplete);

/// <summary>A cluster's recorded waits, beside two replays of it.</summary>
/// <param name="UnexplainedShare">The part of the recorded waiting in which enough nodes were free.</param>
internal sealed record ReportedRecord(
    string Cluster, JobWaits Recorded, double? UnexplainedShare, JobWaits Replayed, JobWaits? ReplayedWithHolds);

internal sealed record ReportedUser(string Name, double GpuHours, JobWaits Apart, JobWaits Joined);

internal sealed record LeftOutLines(string Reason, int Lines);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ReplayReport))]
internal sealed partial class ReplayJson : JsonSerializerContext;
