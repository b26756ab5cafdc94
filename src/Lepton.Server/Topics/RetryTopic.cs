using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>
/// Runs a job again as a new job of the same or a changed spec, in the same region. The earlier job stays as it is.
/// Tasks that succeeded can be taken over with their records.
/// </summary>
internal sealed class RetryTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    IGrainFactory grainFactory,
    MachineAsker asker,
    IdResolver ids,
    PeerAsker peers,
    JobFinder finder,
    JobIntake intake,
    SubmitChecks checks,
    BuddyChoice buddies)
{
    /// <summary>Retries have their own scope of idempotency keys, as a submit may have used the same key.</summary>
    private const string Retries = "retries";

    private const string OldCode = "the retry runs the code that was uploaded for the earlier job. ";

    /// <summary>The Python SDK adds a copy of itself to the files of a job, in this folder.</summary>
    private const string SdkFolder = ".lepton-sdk";

    private const string RunScript = "To run your changes, run the script that submitted it again.";

    public async Task<SubmitAccepted> RetryJobAsync(string id, RetryOptions options, CancellationToken cancel)
    {
        var earlier = await finder.Describe(await ids.Job(id, cancel), cancel);
        caller.RequireQueue(earlier.Spec.Queue);
        SubmitTopic.RequireJob(earlier.Spec);
        var key = options.IdempotencyKey is { } given ? SubmitKey.Parse(given).Text : null;
        var (owner, holder) = (earlier.Job.Owner, await asker.HolderOf(earlier.Job));
        if (holder != directory.Self)
        {
            var patient = options with { IdempotencyKey = key ?? SubmitKey.NewFor(earlier.Job.Owner.Value) };
            var name = earlier.Job.ToString();
            return await peers.Ask(
                holder, (peer, c) => peer.RetryJobAsync(name, patient, c), cancel, PeerAsker.LongTimeout);
        }

        if (options.Task is { } index)
        {
            var task = new TaskId(earlier.Job, index);
            var found = await asker.Find<TaskDescription>(Address.Of(task), new DescribeTask(task), cancel);
            TaskRetries.RequirePossible(earlier, task, found?.Row, options);
        }

        var retry = Read(earlier, options);
        var spec = retry.Spec;
        RequireOver(earlier with { Spec = spec }, options);
        RequireSamePlace(earlier, spec);
        RetryCheckpoints.RequirePossible(earlier.Spec, spec, options);
        var job = key is null
            ? JobIds.Random(owner, time.GetUtcNow())
            : JobIds.FromKey(owner, earlier.Spec.Tenant, Retries, key);
        if (earlier.Job.IsBuddy()) job = job.AsBuddy();
        var isNew = !await asker.KnowsJob(job, cancel);
        if (isNew)
        {
            await checks.Run(retry, cancel);
            spec = job.IsBuddy() ? BuddyChoice.Marked(retry.Spec) : retry.Spec;
            if (options.Task is not { } one) RequireSameTasks(earlier.Spec, spec, options);
            else TaskRetries.RequireSameTasks(earlier.Spec, one, spec, options.Resumes(), TasksOf);
        }

        var namesFiles = options.Changes.OrEmpty().Any(change => change.Split('=')[0].Split('.').Contains("files"));
        if (namesFiles)
        {
            retry.Note(CheckSdk(earlier.Spec, spec));
        }
        else if (spec.Groups.Any(group => group.Template.Files is not null))
        {
            var remedy = spec.Groups.Any(RunsFunction) ? RunScript : "To run your changes: lepton retry --files .";
            retry.Note(OldCode + remedy);
        }

        spec = spec with
        {
            Earlier = new EarlierJob(earlier.Job),
            TraceParent = JobTraceIds.Checked(options.TraceParent),
        };
        var changes = string.Concat(options.Changes.OrEmpty().Select(change => $" {change}"));
        if (options.Resumes() != options.OnlyFailed) changes += $" resume {options.Resume}";
        if (options.Task is { } only) changes += $" task {only}";
        var message = new SubmitJob(job, spec, $"{Retries} {earlier.Job} {options.OnlyFailed}{changes}");
        if (isNew && job.IsBuddy()) retry.Note(await buddies.Prepare(message, cancel));
        if (isNew && Inherits(options)) message = await TakeOver(message, earlier.Job, options, cancel);
        var accepted = await asker.Ask<JobAccepted>(Address.Of(job), message, cancel);
        spec = accepted.Replayed ? (await finder.Describe(job, cancel)).Spec : message.Spec;
        retry.Note(RetryCheckpoints.Note(earlier, spec, options));
        return SubmitTopic.Accepted(job, spec, retry.Notes, accepted.Replayed) with
        {
            RetryOf = earlier.Job.ToString(),
            TakenOver = spec.Earlier?.Count,
            Resumed = RetryCheckpoints.Count(earlier.Spec, spec),
        };
    }

    /// <summary>The stored spec is read again only if it changes, or if its inputs are looked up again.</summary>
    private Submission Read(JobDescription earlier, RetryOptions options)
    {
        var stored = earlier.Spec with { Revision = 0, Hold = null };
        var isUnchanged = options.Changes.IsDefaultOrEmpty && options.Task is null;
        var isReadAgain = !isUnchanged || InputPinning.IsNeeded(stored);
        var source = options.Task is { } task ? intake.Narrow(stored, task) : stored.Source;
        var (spec, notes) = isReadAgain ? intake.Read(source, caller, options.Changes) : (stored, null);
        SubmitTopic.RequireJob(spec);
        if (isReadAgain && options.Changes.IsDefaultOrEmpty) spec = DefaultShell.AsAccepted(spec, stored);
        if (isReadAgain && options.OnlyFailed)
        {
            spec = spec with { Groups = [.. spec.Groups.Select(step => WithRowNumbersOf(stored, step))] };
        }

        // A retry does not wait again for the jobs that have released the earlier one.
        if (earlier.Awaited.IsDefaultOrEmpty && spec.After?.Jobs.SequenceEqual(stored.After?.Jobs ?? []) == true)
        {
            spec = spec with { After = null };
        }

        return new Submission(spec with { Tenant = stored.Tenant, User = caller.Name }, notes, earlier.Job.Owner)
        {
            RetryOf = earlier.Job,
            IsUnchanged = isUnchanged,
            IsSameProgram = options.Changes.IsDefaultOrEmpty,
            PinsFrom = Inherits(options) ? stored : null,
            ResolvesSetups = isReadAgain,
        };
    }

    /// <summary>The results of a map that 0.4.0 accepted belong to the row numbers of that version.</summary>
    private static TaskGroup WithRowNumbersOf(JobSpec earlier, TaskGroup step) =>
        step.Template.Map is { } map && map.Table == new TableOptions()
        && earlier.Groups.Any(old => old.Name == step.Name && old.Template.Map is { Table: null })
            ? step with { Template = step.Template with { Map = map with { Table = null } } }
            : step;

    /// <summary>Whether the retry builds on results or checkpoints of the earlier job.</summary>
    private static bool Inherits(RetryOptions options) =>
        options.OnlyFailed || options.Resumes() || options.Task is not null;

    private async Task<SubmitJob> TakeOver(
        SubmitJob message, JobId earlier, RetryOptions options, CancellationToken cancel)
    {
        try
        {
            var grain = grainFactory.GetGrain<IRetryGrain>(0);
            var asked = options.Task is { } task ? grain.PrepareTask(new(earlier, task), message.Job, message.Spec)
                : options.OnlyFailed ? grain.Prepare(earlier, message.Job)
                : grain.FindCheckpoints(earlier);
            if (await asked.WaitAsync(cancel) is not { } start) return message;
            var taken = options.Resumes() ? start.Earlier : new EarlierJob(earlier) { Done = start.Earlier.Done };
            var spec = message.Spec with { Earlier = taken };
            return message with { Spec = spec, Outputs = start.Outputs, Maps = start.Maps };
        }
        catch (StoreUnavailableException e)
        {
            throw LeptonException.Of(
                ProblemCodes.StoreUnavailable,
                e.Message,
                "Try again. The region's log says why its store failed.",
                inner: e);
        }
        catch (Exception e) when (e is TimeoutException or Orleans.Runtime.OrleansException)
        {
            throw MachineAsker.Unreachable(directory.Self, e.Message);
        }
    }

    /// <summary>New files lack the SDK. A function cannot start without it, and a command may not need it.</summary>
    private static string? CheckSdk(JobSpec before, JobSpec after)
    {
        var old = before.Groups.Select(group => group.Template.Files?.Uri).ToHashSet();
        var changed = after.Groups.Where(group => !old.Contains(group.Template.Files?.Uri)).ToList();
        if (changed.Find(RunsFunction) is { } function)
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec,
                $"Task {function.Name} is a function of the Python SDK, so a retry cannot replace its files.",
                RunScript);
        }

        return changed.Any(group => group.Template.Env.GetValueOrDefault("PYTHONPATH", "").Contains(SdkFolder))
            ? $"the Python SDK travelled in {SdkFolder} of the old files. Without it, tasks cannot import it."
            : null;
    }

    private static bool RunsFunction(TaskGroup group) =>
        group.Template.Command is [_, "-m", var module, ..]
        && module is "lepton_orleans._worker" or "lepton_orleans._submitit_worker" or "lepton_orleans._map_worker";

    /// <summary>Results are taken over by index, so each index must mean the same task in both jobs.</summary>
    private static void RequireSameTasks(JobSpec before, JobSpec after, RetryOptions options)
    {
        if (!Inherits(options) || before.Groups.Select(TasksOf).SequenceEqual(after.Groups.Select(TasksOf))) return;
        throw LeptonException.Of(
            ProblemCodes.InvalidSpec,
            "The changes give the job other tasks, so the results of the earlier job cannot be taken over.",
            "Keep names, counts, grids, inputs and dependencies, "
            + "or retry the whole job without --failed and --resume.");
    }

    private static void RequireSamePlace(JobDescription earlier, JobSpec spec)
    {
        if (earlier.Spec.Residency?.ToString() != spec.Residency?.ToString())
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec,
                "A retry stays in the region of the earlier job, so placement.residency cannot change.",
                "Submit it as a new job: lepton get job ID | lepton submit - --set ...");
        }

        if (spec.WantsBuddy is not { } wanted || wanted == earlier.Job.IsBuddy()) return;
        throw LeptonException.Of(
            ProblemCodes.InvalidSpec,
            "A retry is kept where the earlier job is, so durability cannot change.",
            "Submit it as a new job: lepton get job ID | lepton submit - --set ...");
    }

    private static string TasksOf(TaskGroup group) => string.Join(
        '\n',
        [
            $"{group.Name} {group.Count} {group.Distinct} {group.Template.GangSize} {group.Template.FirstIndex}",
            group.Template.Map is { } map ? $"{map.Items} {map.Count} {map.Step} {map.File}" : "",
            .. group.DependsOn.OrEmpty(),
            .. group.Inputs.OrEmpty().Select(input => input.Uri),
            .. group.GridRows.OrEmpty().Select(row => string.Join('\t', row)),
        ]);

    private void RequireOver(JobDescription job, RetryOptions options)
    {
        if (job.EndedAt is null && options.Task is null)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"Job {job.Job} is {job.Phase}: it can be retried only after it has ended.",
                $"Wait for it (`lepton wait {job.Job}`), or cancel it.");
        }

        var hasLosses = job.Spec.Groups.Zip(job.Groups).Any(
            group => group.First.MinSucceeded > 0 && group.Second.Succeeded < group.Second.Total);
        if (options.OnlyFailed && job.Phase == JobPhase.Succeeded && !hasLosses)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"Job {job.Job} has succeeded: nothing of it failed.",
                $"`lepton retry {job.Job}` runs all of it again.");
        }

        var now = time.GetUtcNow();
        if (job.Spec.Groups.Select(g => g.Template.Deadline).Min() is not { } deadline || deadline > now) return;
        var tomorrow = $"{now.AddDays(1):yyyy-MM-dd'T'HH:mm:ss'Z'}";
        throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"Job {job.Job} had the deadline {deadline:u}, so a retry would end at once.",
            $"Give it a new deadline: lepton retry {job.Job} --set deadline={tomorrow}");
    }
}
