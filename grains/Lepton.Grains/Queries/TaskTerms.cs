using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Queries;

/// <summary>What the words of a filter mean for tasks.</summary>
internal static class TaskTerms
{
    /// <summary>True: a job's own row says it, the same for all its tasks.</summary>
    public static bool IsOfJob(ListTerm term) => term.Key is "queue" or "owner" or "job" or "allowed" or "user";

    /// <summary>False: no task of the job can stay in the list.</summary>
    public static bool MayHold(ListTerm term, JobFacts job) => term.Key switch
    {
        "queue" => term.Allows(job.Queue),
        "user" => term.Allows(job.Item.User),
        "owner" => term.Allows(job.Item.Job.Owner.Value),
        "job" => term.Allows(job.Id, job.Item.Name),
        "allowed" => job.MayBeIn(term),
        "reason" => term.IsNot || job.Item.EndedAt is null,
        _ => true,
    };

    /// <summary>False: no task of the group can stay in the list.</summary>
    public static bool MayHold(ListTerm term, JobFacts job, GroupFacts group) => term.Key switch
    {
        "name" => term.Allows(group.TaskName, job.Item.Name),
        "group" => term.Allows(group.Name),
        "model" => term.Allows(group.Models),
        "label" => term.Allows([.. group.LabelTexts]),
        _ => MayHold(term, job),
    };

    public static bool MayHold(ListTerm term, TaskPhase phase) => term.Key != "state" || term.Allows(phase.ToString());

    public static bool MayHold(ListTerm term, RegionId? region, NodeId? node) => term.Key switch
    {
        "region" => term.Allows(region?.Value),
        "node" => term.Allows(node?.ToString(), node?.Name),
        _ => true,
    };

    public static bool Holds(ListTerm term, JobFacts job, TaskItem item) => term.Key switch
    {
        ListTerm.Anywhere => term.Allows(item.Name, item.Task.ToString(), item.Node?.ToString()),
        "reason" => term.Allows(item.Reason?.ToString()),
        "param" => term.Allows([.. item.Parameters?.Select(p => $"{p.Key}={p.Value}") ?? []]),
        _ => MayHold(term, item.Phase) && MayHold(term, item.Region, item.Node)
            && MayHold(term, job, job.Groups.First(group => group.Name == item.Group)),
    };
}
