using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Storage;

/// <summary>Adds up jobs, or the sums of other jobs, in memory that does not grow with their number.</summary>
internal sealed class SumsBuilder
{
    private readonly Dictionary<(TenantId, string?, RegionId), StoredBytes> _users = [];
    private List<StoredBytes> _jobs = [];
    private int _trimAt = 1_000;

    /// <param name="parts">All parts of one job.</param>
    public void Add(List<StoredBytes> parts) => Add(parts, parts);

    public void Add(StoredSums sums) => Add(sums.Users, sums.Jobs);

    public StoredSums Build()
    {
        Trim();
        return new([.. _users.Values], [.. _jobs]);
    }

    private void Add(IEnumerable<StoredBytes> users, IEnumerable<StoredBytes> jobs)
    {
        foreach (var part in users)
        {
            var key = (part.Team, part.User, part.Region);
            var sum = _users.GetValueOrDefault(key) ?? new(part.Team, part.User, part.Region);
            _users[key] = sum with
            {
                Outputs = sum.Outputs + part.Outputs,
                Checkpoints = sum.Checkpoints + part.Checkpoints,
                WorkingFiles = sum.WorkingFiles + part.WorkingFiles,
                Logs = sum.Logs + part.Logs,
            };
        }

        _jobs.AddRange(jobs);
        if (_jobs.Count > _trimAt) Trim();
    }

    /// <summary>Keeps all parts of the jobs that are among their team's largest, in one region or in all.</summary>
    private void Trim()
    {
        var kept = _jobs.GroupBy(part => (part.Team, part.Region)).SelectMany(Largest)
            .Concat(_jobs.GroupBy(part => part.Team).SelectMany(Largest)).ToHashSet();
        _jobs = _jobs.FindAll(part => kept.Contains(part.Job!.Value));
        _trimAt = Math.Max(_trimAt, 2 * _jobs.Count);
    }

    private static IEnumerable<JobId> Largest(IEnumerable<StoredBytes> parts) => parts
        .AggregateBy(part => part.Job!.Value, 0L, (sum, part) => sum + part.Total)
        .OrderByDescending(job => job.Value).ThenBy(job => job.Key).Take(StoredSums.LargestJobs).Select(job => job.Key);
}
