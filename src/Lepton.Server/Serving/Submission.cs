using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>A job or service on its way through <see cref="SubmitChecks"/>, which complete its spec.</summary>
internal sealed class Submission(JobSpec spec, ImmutableArray<string>? notes, RegionId owner)
{
    public JobSpec Spec { get; set; } = spec;

    /// <summary>What the submitter should know. It is null while there is nothing.</summary>
    public ImmutableArray<string>? Notes { get; private set; } = notes;

    public RegionId Owner => owner;

    /// <summary>The text whose lines an error names.</summary>
    public string Text { get; init; } = spec.Source;

    public bool IsDryRun { get; init; }

    /// <summary>The job that is retried. A retry keeps its region and its durability.</summary>
    public JobId? RetryOf { get; init; }

    /// <summary>Whether this is a retry without changes.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>Whether this is a retry that changes no field, of the whole job or of one task.</summary>
    public bool IsSameProgram { get; init; }

    /// <summary>Whether the job exists, and gets another priority, queue or time limit.</summary>
    public bool IsUpdate { get; init; }

    /// <summary>The spec of the schedule that submits this job, as it was checked when it was stored.</summary>
    public JobSpec? ScheduledBy { get; init; }

    /// <summary>The region that serves the stored schedule or the updated job, which may be a stand-in.</summary>
    public RegionId? Holder { get; init; }

    /// <summary>A job whose versions of the inputs are kept.</summary>
    public JobSpec? PinsFrom { get; init; }

    /// <summary>Reads the specs that a service or schedule has so far, oldest first; null for a job.</summary>
    public Func<Task<IEnumerable<JobSpec>>>? KeptRevisions { get; init; }

    /// <summary>Reads the completed spec that was accepted before under the same idempotency key, or null.</summary>
    public Func<Task<JobSpec?>> AcceptedBefore { get; set; } = () => Task.FromResult<JobSpec?>(null);

    /// <summary>It is false if the set-ups are resolved already, or if a dry run lacks their files.</summary>
    public bool ResolvesSetups { get; set; } = true;

    /// <summary>Whether the spec is a stored one, whose whole nodes have their sizes.</summary>
    public bool HasNodeSizes => IsUnchanged && !ResolvesSetups;

    /// <summary>Whether a second region keeps a copy of the job.</summary>
    public bool HasBuddy { get; set; }

    /// <summary>Why the job of a dry run would be refused.</summary>
    public string? RefusedFor { get; set; }

    public void Note(params IEnumerable<string?> added)
    {
        ImmutableArray<string> all = [.. Notes ?? [], .. added.OfType<string>()];
        if (!all.IsEmpty) Notes = all;
    }
}
