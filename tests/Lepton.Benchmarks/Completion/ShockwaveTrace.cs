using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Completion;

/// <summary>Reads the trace for 32 GPUs of Shockwave (Zheng et al., NSDI 2023). A step is a second of work.</summary>
internal static class ShockwaveTrace
{
    private static readonly NodeGroup s_nodes = new("V100", 8, 4);

    /// <remarks>The paper did not simulate <c>duration_s</c>, so run times are derived from its results.</remarks>
    public static Trace Read(string folder)
    {
        var rows = TraceRow.ReadAll(Path.Combine(folder, "trace_120.csv"), "job_type", "scale_factor", "arrival_s");
        var file = Path.Combine(folder, "expected", "tacc_32gpus_jobs.csv.gz");
        var results = TraceRow.ReadAll(file, "set", "policy", "jct_s", "ftf")
            .FindAll(row => (row["set"], row["policy"]) == ("tacc_32gpus", "min_total_duration"));
        if (results.Count != rows.Count)
        {
            throw new InvalidDataException($"{file} has results for {results.Count} jobs instead of {rows.Count}.");
        }

        var contention = (double)rows.Count / s_nodes.Gpus;
        var jobs = rows.Zip(results, (row, result) =>
        {
            var seconds = Math.Round(result.Number("jct_s") / result.Number("ftf") / contention);
            var program = new ProgramModel(seconds, _ => 1) { Startup = TimeSpan.FromSeconds(20) };
            var (type, width) = (string.Concat(row["job_type"].Where(char.IsLetterOrDigit)), row.Count("scale_factor"));
            return new TraceJob($"{type.ToLowerInvariant()}-{width}", row.Number("arrival_s"), width, null, program);
        });
        return new Trace("trace_120.csv", [s_nodes], [.. jobs.OrderBy(job => job.Arrival)]) { Contention = contention };
    }
}
