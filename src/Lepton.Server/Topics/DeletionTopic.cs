using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Deletes ended jobs, or their working files.</summary>
internal sealed class DeletionTopic(
    Caller caller, TimeProvider time, MachineAsker asker, IdResolver ids, JobFinder finder, JobListTopic lists)
{
    private const int Page = 200, AtATime = 16;

    public async Task<DeletionReport> DeleteJobsAsync(DeleteOptions options, CancellationToken cancel)
    {
        Check(options);
        var (jobs, page) = (options.Ids.Distinct(), default(Page<JobSummary>));
        if (options.Ids.IsEmpty)
        {
            var filter = (options.Filter ?? new()) with { Sort = null, Limit = Page, Cursor = options.Cursor };
            var (now, age) = (time.GetUtcNow(), options.OlderThan);
            page = await lists.ListJobsAsync(filter, cancel);
            jobs = page.Items.Where(job => job.EndedAt is { } end && !(now - end < age)).Select(job => job.Id);
        }

        var items = new List<DeletedJob>();
        foreach (var some in jobs.Chunk(AtATime))
        {
            items.AddRange(await Task.WhenAll(some.Select(id => Delete(id, options, cancel))));
        }

        return new DeletionReport
        {
            Items = [.. items],
            Bytes = items.Sum(job => job.Bytes),
            DryRun = options.DryRun,
            NextCursor = page?.NextCursor,
            Missing = page?.Missing is { IsDefaultOrEmpty: false } missing ? [.. missing.Select(m => m.Region)] : null,
        };
    }

    /// <summary>An empty variable in a script must not come to mean all jobs.</summary>
    private static void Check(DeleteOptions options)
    {
        var filter = options.Filter ?? new();
        string?[] texts = [filter.Name, filter.IdPrefix, filter.Owner, filter.Queue, filter.User, filter.Filter];
        var chooses = options.OlderThan is not null || !filter.States.IsEmpty || !filter.Labels.IsEmpty
            || texts.Any(text => text is not null);
        var fault = texts.Concat(options.Ids).Any(text => text?.Trim() is "") ? "An id or a filter is empty."
            : options.OlderThan < TimeSpan.Zero ? "The age is negative."
            : options.Ids.Length > LeptonDeletions.IdsAtMost ? $"There are more than {LeptonDeletions.IdsAtMost} ids."
            : options.Ids.IsEmpty != chooses ? "The call must name either jobs, or an age or filter."
            : null;
        if (fault is null) return;
        throw LeptonException.Of(
            ProblemCodes.BadParameter, fault, "Give the ids of jobs, or choose them by their age or by a filter.");
    }

    private async Task<DeletedJob> Delete(string typed, DeleteOptions options, CancellationToken cancel)
    {
        var item = new DeletedJob { Id = typed, Bytes = 0 };
        try
        {
            var id = await ids.Job(typed, cancel);
            var (job, gone) = await finder.DescribeOrDeleted(id, cancel);
            item = item with { Id = id.ToString(), Earlier = gone?.Words };
            if (job is null) return item;
            item = item with { Name = job.Spec.Name, Team = job.Spec.Tenant.Value, EndedAt = job.EndedAt };
            caller.RequireQueue(job.Spec.Queue);
            if (!job.TakesDeletions) throw OwnerCheck.TooOld(id.Owner, "deleting");
            var part = options.WorkingFilesOnly ? DeletedPart.WorkingFiles : DeletedPart.Job;
            var order = new DeleteJob(new(part, DeletionReason.Person, caller.Name, time.GetUtcNow()))
            {
                IsDryRun = options.DryRun,
            };
            var done = await asker.Ask<DeletionDone>(Address.Of(id), order, cancel);
            return item with { Bytes = done.Bytes, Earlier = done.Earlier?.Words };
        }
        catch (LeptonException refused)
        {
            return item with { Skipped = refused.Problem };
        }
    }
}
