using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Fits the values that a spec leaves out to the limits of its queue.</summary>
internal static class QueueDefaults
{
    /// <summary>Sets each of these values to its default, or to its limit if that is lower.</summary>
    /// <remarks>The text of the spec stays as it is, so a retry follows the limits of its own time.</remarks>
    public static JobSpec Apply(JobSpec spec, QueueLimits limits)
    {
        var errors = new ErrorList();
        if (SpecText.Parse(spec.Source, SpecFormat.Yaml, errors) is not { } tree
            || SpecReader.ReadDocument(tree, SpecContext.None, Capabilities.Server, errors) is not { } job)
        {
            return spec;
        }

        var tasks = (job.Tasks ?? []).ToLookup(task => task.Name, task => Inheritance.Apply(job, task));
        var usual = job.Kind == SpecKind.Service ? ServiceOf.Priority : JobSpec.DefaultPriority;
        return spec with
        {
            Priority = job.Priority ?? Math.Min(usual, limits.MaxPriority ?? usual),
            Groups =
            [
                .. from one in spec.Groups
                   let work = tasks[one.Compares?.Group ?? one.Name].FirstOrDefault() ?? job
                   select one with { Template = Apply(one.Template, work, limits) },
            ],
        };
    }

    private static TaskTemplate Apply(TaskTemplate task, WorkDocument work, QueueLimits limits)
    {
        if (QueueLimits.TakesTimeLimit(task)) task = task with { TimeLimit = work.TimeLimit ?? limits.MaxTimeLimit };
        var stated = work.Preemption?.GraceSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;

        // The command line writes the default of a workspace or notebook into its spec.
        if (stated is not null && !(stated == Workspaces.Grace && task.IsInteractive())) return task;
        var usual = stated ?? TaskTemplate.DefaultGrace;
        return task with { Grace = limits.MaxGrace < usual ? limits.MaxGrace.Value : usual };
    }
}
