using Lepton.Model;
using Lepton.Scheduling.Placement;

namespace Lepton.Simulation.Training;

/// <summary>The outcome of one training that nobody watches, on nodes with recorded faults.</summary>
/// <param name="Goodput">Kept work over the wall time. A failed run keeps nothing for the rest of its time.</param>
/// <param name="Failure">Why the job did not succeed; null if it did.</param>
internal sealed record TrainingRun(double Goodput, int Restarts, string? Failure)
{
    /// <summary>The fleet runs this long before the submit, so the region knows of recent repairs.</summary>
    public static readonly TimeSpan Prelude = NodeRisk.AfterRepair;

    /// <summary>Three retries for a task's whole life, for the faults of machines.</summary>
    public static readonly RetryPolicy Fixed = new(
        3,
        RetryPolicy.Default.Backoff,
        [AttemptEndCause.NodeLost, AttemptEndCause.LeaseExpired, AttemptEndCause.DeviceFault]);

    public static TrainingRun Of(int nodes, int size, TimeSpan work, RetryPolicy retry, IEnumerable<NodeFault> faults)
    {
        var (region, job) = (new QuietRegion(), new JobId(QuietRegion.Id, "training"));
        var program = new TrainingProgram(region, size, work);
        var fleet = Enumerable.Range(0, nodes)
            .Select(number => new TrainingNode(region, new NodeId(QuietRegion.Id, $"n{number:D5}"), program)).ToList();
        fleet.ForEach(node => node.Boot());
        foreach (var fault in faults.Where(one => (Prelude + one.Until).Ticks > 0))
        {
            region.Queue.At(Math.Max(1, (Prelude + fault.From).Ticks), () => fleet[fault.Node].Begin(fault));
            region.Queue.At((Prelude + fault.Until).Ticks, () => fleet[fault.Node].End(fault));
        }

        var address = Address.Of(job);
        region.Queue.At(Prelude.Ticks, () => region.Ask(address, new SubmitJob(job, Spec(size, retry), ""), _ => { }));
        while (region.Queue.Now < (Prelude + (2 * work)).Ticks && region.Queue.RunNext())
        {
            if (region.RowOf(address) is not JobRow { EndedAt: { } end } row) continue;
            return row.Phase == JobPhase.Succeeded
                ? new(work / (end - row.SubmittedAt), program.Starts - 1, null)
                : new(program.Kept / work, program.Starts - 1, row.Message);
        }

        return new(program.Kept / (2 * work), program.Starts - 1, "It has not ended in twice its time.");
    }

    private static JobSpec Spec(int size, RetryPolicy retry)
    {
        var template = new TaskTemplate
        {
            Group = "train",
            Command = ["train"],
            Demand = new Demand(new(64_000, 512L << 30)) { Asks = [new DeviceAsk { Count = TrainingNode.Gpus }] },
            GangSize = size,
            CheckpointEvery = TrainingProgram.CheckpointEvery,
            Retry = retry,
        };
        return new JobSpec { Kind = "job", Name = "train", Groups = [new("train", 0, size, template, [], [], [])] };
    }
}
