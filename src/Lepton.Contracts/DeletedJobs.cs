using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Asks the owners of jobs which of them were deleted.</summary>
internal static class DeletedJobs
{
    private const int JobsPerQuestion = 500;

    /// <summary>
    /// Returns those of the jobs whose working files were deleted, alone or with the whole job. A job is left out if
    /// its owner is silent or does not know it.
    /// </summary>
    public static async Task<Dictionary<JobId, Deletion>> Among(
        IEnumerable<JobId> jobs, IRegionGateway gateway, CancellationToken cancel)
    {
        var deleted = new Dictionary<JobId, Deletion>();
        foreach (var ofHolder in jobs.Distinct().GroupBy(job => (job.Owner, job.IsBuddy())))
        {
            foreach (var some in ofHolder.Chunk(JobsPerQuestion))
            {
                var reply = await gateway.Ask(Address.Of(some[0]), new AskDeletions([.. some]), cancel);
                if (reply is not JobsDeleted answer) break;
                foreach (var one in answer.Jobs) deleted[one.Job] = one.Deletion;
            }
        }

        return deleted;
    }
}
