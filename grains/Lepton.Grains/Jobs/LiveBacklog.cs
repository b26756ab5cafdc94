using Lepton.Model;
using Lepton.Scheduling.Queueing;

namespace Lepton.Grains.Jobs;

/// <summary>
/// The backlog that the job grains of a silo share. The region grain fills it with the rows that it reads at its start,
/// and each job keeps its own entry up to date. All of them live at one silo.
/// </summary>
internal sealed class LiveBacklog
{
    private const int JobsForEachActivation = 8;

    private readonly Lock _gate = new();
    private readonly Backlog _jobs = new();
    private HashSet<JobId>? _endedWhileLoading;
    private int _activations;

    public bool IsLoaded { get; private set; }

    public int? PlainJobs => IsLoaded ? _jobs.PlainJobs : null;

    public void CountActivation(int change) => Interlocked.Add(ref _activations, change);

    /// <summary>More job grains are active than the memory behind these limits is meant to hold.</summary>
    public bool IsCrowded(BacklogLimits? limits) => _activations > limits?.Jobs / JobsForEachActivation;

    public void BeginLoading()
    {
        lock (_gate) _endedWhileLoading = [];
    }

    public void Load(IEnumerable<JobRow> rows)
    {
        lock (_gate)
        {
            // Another region may have ended them meanwhile.
            _jobs.RemoveBuddyJobs();
            foreach (var row in rows)
            {
                if (row.EndedAt is null && _endedWhileLoading?.Contains(row.Job) != true) _jobs.Add(row.Job, row.Spec);
            }

            (_endedWhileLoading, IsLoaded) = (null, true);
        }
    }

    /// <summary>Counts a job that is about to be written, or says why it is refused.</summary>
    public Refused? Reserve(SubmitJob submit, BacklogLimits limits)
    {
        lock (_gate)
        {
            var refused = _jobs.WhyNot(submit.Job, submit.Spec, limits);
            if (refused is null) _jobs.Add(submit.Job, submit.Spec);
            return refused;
        }
    }

    /// <summary>The job has ended, or was not accepted after all.</summary>
    public void Release(JobId job)
    {
        lock (_gate)
        {
            _jobs.Remove(job);
            _endedWhileLoading?.Add(job);
        }
    }
}
