using System.Collections.Immutable;
using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>Updates, holds and releases jobs.</summary>
internal sealed class UpdateTopic(
    Caller caller,
    TimeProvider time,
    MachineAsker asker,
    IdResolver ids,
    JobFinder finder,
    JobIntake intake,
    SubmitChecks checks)
{
    private const int LongestReason = 500;

    /// <summary>An update that others overtake is made again so often.</summary>
    private const int Tries = 5;

    public async Task<JobChange> UpdateJobAsync(string id, JobUpdate update, CancellationToken cancel)
    {
        if (update is { Priority: null, Queue: null, TimeLimit: null })
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, "The update changes nothing.", "Name a priority, a queue or a time limit.");
        }

        return await Change(id, async (job, next) =>
        {
            next.Spec = intake.Update(job.Spec, update);
            await checks.RunForUpdate(next, job.Spec, cancel);
        }, cancel);
    }

    public async Task<JobChange> HoldJobAsync(string id, string? reason, CancellationToken cancel)
    {
        if (reason is not null && (reason.Length > LongestReason || reason.Any(char.IsControl)))
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, $"A reason is one line of at most {LongestReason} characters.");
        }

        return await Change(id, (job, next) =>
        {
            // An operator takes over the hold of a user. Otherwise, the first hold stands.
            if (job.Spec.Hold is { } first && (first.IsByOperator || !caller.IsOperator))
            {
                next.Note($"It was already {first}");
                return Task.CompletedTask;
            }

            var why = string.IsNullOrWhiteSpace(reason) ? null : reason;
            next.Spec = job.Spec with { Hold = new(caller.Name, time.GetUtcNow(), why, caller.IsOperator) };
            return Task.CompletedTask;
        }, cancel);
    }

    public Task<JobChange> ReleaseJobAsync(string id, CancellationToken cancel) => Change(id, (job, next) =>
    {
        if (job.Spec.Hold is { IsByOperator: true } hold && !caller.IsOperator)
        {
            throw LeptonException.Of(
                ProblemCodes.NotAllowed,
                $"Job {job.Job} was held by {hold.By}, an operator, so only an operator can release it.",
                "Ask an operator, or cancel the job.");
        }

        next.Spec = job.Spec with { Hold = null };
        return Task.CompletedTask;
    }, cancel);

    private static IEnumerable<SettingDetail> Differences(JobSpec before, JobSpec after)
    {
        (string Field, Func<JobSpec, string?> Read)[] fields =
        [
            ("priority", spec => spec.Priority.ToString(CultureInfo.InvariantCulture)),
            ("queue", spec => spec.Queue),
            ("timeLimit", spec => Times(spec, task => task.TimeLimit)),
            ("preemption.graceSeconds", spec => Times(spec, task => task.Grace)),
            ("hold", spec => spec.Hold?.ToString()),
        ];
        return fields
            .Select(one => new SettingDetail { Field = one.Field, From = one.Read(before), To = one.Read(after) })
            .Where(change => change.From != change.To);

        // Steps may differ.
        static string? Times(JobSpec spec, Func<TaskTemplate, TimeSpan?> read) =>
            spec.Groups.Select(group => read(group.Template)).Distinct().ToList() is not [null] and var all
                ? string.Join(", ", all.Select(one => one is { } span ? SettingsText.Of(span) : "none"))
                : null;
    }

    private static void RequireChangeable(JobDescription job)
    {
        if (job.Phase != JobPhase.Active)
        {
            throw LeptonException.Of(
                ProblemCodes.AlreadyEnded,
                $"Job {job.Job} is {job.Phase}, so nothing of it waits.",
                "To run it again with other values, use `lepton retry --set`.");
        }

        if (job.Spec.Groups[0].Template is { Replica: not null } or { CopyTarget: not null })
        {
            var isReplica = job.Spec.Groups[0].Template.Replica is not null;
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"Job {job.Job} is {(isReplica ? "a replica of a service" : "a copy of the inputs of other jobs")}.",
                isReplica ? "Submit the service again, or stop it." : "Change those jobs.");
        }
    }

    private async Task<JobChange> Change(
        string id, Func<JobDescription, Submission, Task> edit, CancellationToken cancel)
    {
        var known = await ids.Job(id, cancel);
        for (var tries = 1; ; tries++)
        {
            var (job, holder) = (await finder.Describe(known, cancel), await asker.HolderOf(known));
            caller.RequireQueue(job.Spec.Queue);
            RequireChangeable(job);
            var next = new Submission(job.Spec, null, known.Owner)
            {
                IsUpdate = true, Holder = holder, HasBuddy = known.IsBuddy(),
            };
            await edit(job, next);
            ImmutableArray<SettingDetail> changes = [.. Differences(job.Spec, next.Spec)];
            if (!changes.IsEmpty || next.Spec.Source != job.Spec.Source || next.Spec.Hold != job.Spec.Hold)
            {
                var update = new UpdateJob(next.Spec with { Revision = job.Spec.Revision + 1 });
                var reply = await asker.AskHolder(Address.Of(known), update, cancel);
                if (reply is Stale && tries < Tries) continue;
                MachineAsker.Expect<Ack>(Address.Of(known), update, reply);
                next.Note(await OfRunning(job, next.Spec, changes, cancel));
            }

            return new() { Job = $"{known}", Changes = changes, Notes = next.Notes };
        }
    }

    /// <summary>Says what does not change for the tasks that have a node.</summary>
    private async Task<List<string>> OfRunning(
        JobDescription job, JobSpec next, ImmutableArray<SettingDetail> changes, CancellationToken cancel)
    {
        var ask = new AskOverlay([new(job.Job, 0)]) { OfJobs = true };
        var live = await asker.Try<Overlays>(Address.Of(job.Job.Owner), ask, cancel);
        if (live?.Placements.OrEmpty() is not [not null]) return [];
        var (notes, fields) = (new List<string>(), changes.Select(change => change.Field).ToList());
        if (fields.Contains("hold") && next.Hold is not null) notes.Add("Tasks that run already continue.");
        if (fields.Contains("timeLimit")) notes.Add("Tasks that run keep their time limit until their next attempt.");
        if (fields.Contains("queue"))
        {
            notes.Add("Tasks that run keep their queue and priority until their next attempt.");
        }

        return notes;
    }
}
