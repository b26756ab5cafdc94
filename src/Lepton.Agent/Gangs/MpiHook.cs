using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Gangs;

/// <summary>Runs the command on the first member only, with an mpirun that reaches the others without ssh.</summary>
internal sealed class MpiHook(Assignment assignment, AttemptFolder folder) : IAttemptHook
{
    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        var task = assignment.Run.Template;
        var ports = assignment.MemberPorts.OrEmpty().Take(task.WorldRanks().Count).ToList();
        if (ports.Count < task.WorldRanks().Count || ports.Contains(0))
        {
            throw new PreparationException("gang.mpi needs a port for each member, and a node has 31.");
        }

        // A member has one slot for each of its GPUs.
        var slots = ports.Select((_, rank) => task.OfRank(rank).Demand.DeviceAsks().Min(ask => (int?)ask.Count) ?? 1);
        draft.Variables["LEPTON_MPI_DIR"] = Path.Combine(folder.Work, ".lepton-mpirun");
        string[] member = ["member", string.Join(',', ports), string.Join(',', slots)];
        draft.Command.InsertRange(0, [.. BatchScript.Python("gang.mpi", "mpi.py", folder), .. member]);
        return Task.CompletedTask;
    }
}
