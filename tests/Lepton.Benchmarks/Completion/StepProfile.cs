namespace Lepton.Benchmarks.Completion;

/// <summary>The step times that Pollux and Sia measured for one application on one GPU model.</summary>
internal sealed class StepProfile
{
    private static readonly string[] s_columns = ["local_bsz", "step_time", "sync_time"];

    private readonly List<(int Nodes, int Gpus, Point[] Curve)> _shapes;

    /// <remarks>Placements with the same numbers of nodes and GPUs are averaged.</remarks>
    public StepProfile(string folder, string application, string hardware)
    {
        var small = Read("placements", "placement")
            .Select(row => (Shape: (row["placement"].Length, row["placement"].Sum(digit => digit - '0')), Row: row));
        var large = Read("scalability", "num_nodes", "num_replicas")
            .Select(row => (Shape: (row.Count("num_nodes"), row.Count("num_replicas")), Row: row));
        var shapes = small.Concat(large).GroupBy(measured => measured.Shape, measured => measured.Row);
        _shapes = [.. shapes.Select(rows => (rows.Key.Item1, rows.Key.Item2, CurveOf(rows)))];

        List<TraceRow> Read(string kind, params string[] columns) => TraceRow.ReadAll(
            Path.Combine(folder, $"{application}.{kind}-{hardware}.csv.gz"), [.. columns, .. s_columns]);
    }

    /// <summary>The smallest batch that was measured on one GPU.</summary>
    public double SmallestBatch => Nearest(1, 1)[0].Batch;

    /// <summary>The seconds for one global batch. A job accumulates gradients if its GPUs cannot hold that.</summary>
    /// <param name="limit">A limit on the batch of one GPU, beside the largest that was measured.</param>
    public double StepSeconds(int batch, int nodes, double gpus, double limit)
    {
        var curve = Nearest(nodes, gpus);

        // Pollux needs two batches to estimate the gradient noise, so a single GPU always accumulates.
        var parts = Math.Max(Math.Ceiling(batch / gpus / Math.Min(curve[^1].Batch, limit)), gpus == 1 ? 2 : 1);
        var local = Math.Clamp(batch / gpus / parts, curve[0].Batch, curve[^1].Batch);
        var (low, high) = (curve.Last(point => point.Batch <= local), curve.First(point => point.Batch >= local));
        var weight = low == high ? 0 : (local - low.Batch) / (high.Batch - low.Batch);
        var (step, sync) = (double.Lerp(low.Step, high.Step, weight), double.Lerp(low.Sync, high.Sync, weight));
        return (parts * (step - sync)) + sync;
    }

    private static Point[] CurveOf(IEnumerable<TraceRow> rows) =>
    [
        .. rows.GroupBy(row => row.Number("local_bsz")).OrderBy(same => same.Key).Select(same => new Point(
            same.Key, same.Average(row => row.Number("step_time")), same.Average(row => row.Number("sync_time")))),
    ];

    private Point[] Nearest(double nodes, double gpus) => _shapes
        .MinBy(shape => (2 * Math.Abs(Math.Log(shape.Nodes / nodes))) + Math.Abs(Math.Log(shape.Gpus / gpus))).Curve;

    private readonly record struct Point(double Batch, double Step, double Sync);
}
