using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// Turns the request for a whole node into the numbers of one size of node. Quotas, cost, pools, reservations and
/// preemption then treat the task like any other.
/// </summary>
internal sealed class WholeNodes(FleetPicture fleet, StartCheck starts)
{
    /// <exception cref="LeptonException">No size of node could run a task.</exception>
    public async Task Resolve(Submission job, CancellationToken cancel)
    {
        if (!job.Spec.Groups.Any(group => group.Template.TakesWholeNode) || job.HasNodeSizes) return;
        var sized = await job.AcceptedBefore() ?? await SizeAll(job, cancel);
        job.Note(sized.Groups.Where(group => group.Template.TakesWholeNode)
            .Select(group => $"Task {group.Name} takes a whole node: {group.Template.Demand}.{Rest(group.Template)}"));
    }

    private static string Rest(TaskTemplate task) =>
        (task.Demand.DeviceAsks(), task.Constraints) is ([var ask], [.., { Values: [var all] }])
        && all != $"{ask.Count}"
            ? $" The node has {all} devices, but a task gets those of one model."
            : "";

    private async Task<JobSpec> SizeAll(Submission job, CancellationToken cancel)
    {
        var regions = (await fleet.Now(cancel)).Where(region => region.View is not null).ToList();
        foreach (var (index, _) in job.Spec.Groups.Index().Where(one => one.Item.Template.TakesWholeNode))
        {
            job.Spec = await Sized(job, index, regions, cancel);
        }

        return job.Spec;
    }

    /// <summary>The regions judge each size, because they know taints, labels, quotas and the size of a gang.</summary>
    private async Task<JobSpec> Sized(
        Submission job, int index, List<FleetPicture.RegionAnswer> regions, CancellationToken cancel)
    {
        var group = job.Spec.Groups[index];
        LeptonException? refusal = null;
        var named = group.Template.Regions.OrEmpty();
        var allowed = regions.Where(one => named.IsEmpty || named.Contains(one.Region));
        foreach (var task in NodeSize.Filling(group.Template, allowed.SelectMany(one => NodeSize.In(one.View!))))
        {
            var spec = job.Spec with { Groups = job.Spec.Groups.SetItem(index, group with { Template = task }) };
            var all = await starts.AskOutlooks(spec, job.Owner, cancel);
            var own = all with { Tasks = [.. all.Tasks.Where(outlook => outlook.Group == group.Name)] };
            if (own.Tasks.All(outlook => outlook.Regions.Any(CanRun))) return spec;
            refusal ??= NeverFits.Of(own);
        }

        throw refusal ?? LeptonException.Of(
            ProblemCodes.NeverFits,
            $"Task {group.Name} asks for a whole node with at least {group.Template.Demand}. "
            + "No region that answers has such a node for it, or can rent one.",
            "Compare the request with `lepton nodes`.");

        bool CanRun(RegionOutlook there) => there.CanEver && regions.Exists(one => one.Region == there.Verdict.Region);
    }
}
