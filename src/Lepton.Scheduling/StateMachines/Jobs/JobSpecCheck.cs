using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>What a job machine relies on in a spec; anything else is refused at the door.</summary>
internal static class JobSpecCheck
{
    /// <summary>Null when the region offers the job's team the queue, webhooks and stores that it names.</summary>
    public static Refused? Unserved(JobId job, JobSpec spec, RegionSettings settings) =>
        NotAdmitted(spec, settings)
        ?? JobWebhooks.Unlisted(spec, settings) ?? JobOutputs.Unlisted(job, spec, settings);

    /// <summary>Null when the queue takes a job that is submitted or updated.</summary>
    public static Refused? NotAdmitted(JobSpec spec, RegionSettings settings) =>
        Closed(spec, settings) ?? BeyondLimits(spec, settings);

    /// <summary>A closed queue still takes the replicas and the copies of inputs that its work needs.</summary>
    public static Refused? Draining(JobSpec spec, RegionSettings settings) =>
        spec.Groups is [{ Template: { Replica: not null } or { CopyTarget: not null } }]
            ? null
            : QueueLimits.Of(spec.Queue, settings.Queues).RefuseNew(spec.Queue, settings.Region);

    /// <summary>The owner checks the limits too, because another region may have passed the submit on.</summary>
    /// <remarks>A service that was accepted keeps its replicas when the limits become stricter.</remarks>
    private static Refused? BeyondLimits(JobSpec spec, RegionSettings settings) =>
        spec.Groups is [{ Template.Replica: not null }]
            ? null
            : QueueLimits.Of(spec.Queue, settings.Queues).Refuse(spec, settings.Region);

    /// <summary>Null when the queue takes the job: its team may use it, and its tasks run in as many copies as it demands.</summary>
    public static Refused? Closed(JobSpec spec, RegionSettings settings)
    {
        var queue = settings.Queues.OrEmpty().FirstOrDefault(queue => queue.Name == spec.Queue);
        if (queue is { Copies: > 1 and var least }
            && spec.Groups.FirstOrDefault(g => g.Compares is null && (g.Copies?.Count ?? 1) < least) is { } single)
        {
            return new Refused(
                RefusalCode.Invalid,
                $"The queue {queue.Name} of region {settings.Region} takes tasks that run in at least {least} copies; {single.Name} runs in {single.Copies?.Count ?? 1}.",
                $"Add redundancy: {{copies: {least}}} to the task, or name another queue.");
        }

        if (queue is null || queue.Teams.IsDefaultOrEmpty || queue.Teams.Contains(spec.Tenant)) return null;
        return new Refused(
            RefusalCode.NotAllowed,
            $"The queue {queue.Name} of region {settings.Region} takes jobs of {queue.DescribeTeams()}; "
            + $"this is one of team {spec.Tenant}.",
            "Name another queue in the spec.");
    }

    /// <summary>Null when the spec holds together; else what is wrong and what to do.</summary>
    public static Refused? Fault(JobSpec spec)
    {
        if (spec.Groups.IsDefaultOrEmpty)
        {
            return new Refused(
                RefusalCode.Invalid, $"Job {spec.Name} has no tasks.",
                "Its inputs may match nothing. Give it at least one task.");
        }

        if (spec.Service is not null)
        {
            return new Refused(
                RefusalCode.Invalid, $"{spec.Name} is a service, not a job.", "Send it to POST /api/v1/services.");
        }

        if (spec.Schedule is not null)
        {
            return new Refused(
                RefusalCode.Invalid, $"{spec.Name} has a schedule.", "Send it to POST /api/v1/schedules.");
        }

        var next = 0;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var group in spec.Groups)
        {
            if (group.First != next || group.Count < 1)
            {
                return new Refused(
                    RefusalCode.Invalid,
                    $"Group {group.Name} of job {spec.Name} has the indexes {group.First} to {group.End - 1}; they must follow on {next}.",
                    "The groups may have been reordered after the split. Number them in order from 0.");
            }

            foreach (var dependency in group.DependsOn.OrEmpty())
            {
                if (seen.Contains(dependency)) continue;
                return new Refused(
                    RefusalCode.Invalid,
                    $"Group {group.Name} of job {spec.Name} depends on '{dependency}', which does not come before it.",
                    "The name may be misspelt, or two groups may depend on each other.");
            }

            if (!seen.Add(group.Name))
            {
                return new Refused(RefusalCode.Invalid, $"Job {spec.Name} has two groups named '{group.Name}'.", "Give each group its own name.");
            }

            if (group.Template.OfRoles().Any(role => role.Setup is { Key: "" }))
            {
                return new Refused(
                    RefusalCode.Invalid,
                    $"The set-up of group {group.Name} of job {spec.Name} has no key.",
                    "Submit the job through the API, which reads its files.");
            }

            if (group.Template is { NeedsRoutes: true, Routes.IsDefaultOrEmpty: true })
            {
                return new Refused(
                    RefusalCode.Invalid,
                    $"The inputs of group {group.Name} of job {spec.Name} are not pinned.",
                    "Submit the job through the API, which looks them up.");
            }

            var size = group.Template.GangSize;
            if (size < 0 || (size > 0 && group.Count % size != 0))
            {
                return new Refused(
                    RefusalCode.Invalid,
                    $"Group {group.Name} of job {spec.Name} has {group.Count} tasks in gangs of {size}.",
                    "Make the number of tasks a multiple of the gang's size.");
            }

            if (size > 0 && spec.Parallelism > 0)
            {
                return new Refused(
                    RefusalCode.Invalid,
                    $"Group {group.Name} of job {spec.Name} has gangs of {size}, and at most {spec.Parallelism} tasks may run at a time.",
                    "Submit the gangs as a job of their own.");
            }

            if (size > 0 && !group.Inputs.IsDefaultOrEmpty)
            {
                return new Refused(
                    RefusalCode.Invalid,
                    $"Group {group.Name} of job {spec.Name} splits {group.Inputs.Length} inputs over the members of a gang.",
                    "Let the members divide the inputs by their rank (LEPTON_GANG_RANK).");
            }

            next = group.End;
        }

        return null;
    }
}
