using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Environments;

namespace Lepton.Server;

/// <summary>The checks that every submit, dry run, service, schedule and retry passes before it is stored.</summary>
internal sealed class SubmitChecks(
    Caller caller,
    RegionDirectory directory,
    MachineAsker asker,
    FleetPicture fleet,
    BuddyChoice buddies,
    InputPinning inputs,
    ArtifactCheck artifacts,
    SetupResolver setups,
    OwnerCheck owners,
    StartCheck starts)
{
    /// <summary>A check throws its refusal, adds notes, or completes the spec for the checks after it.</summary>
    private Func<Submission, CancellationToken, Task>[] InOrder =>
    [
        Queue,
        JobSecrets,
        Secrets,
        OpenPaths,
        CsvAsLines,
        Durability,
        Inputs,
        Limits,
        Borrowing,
        Artifacts,
        Setups,
        BuddySettings,
        Owner,
        new WholeNodes(fleet, starts).Resolve,
        Capacity,
        new DeadlineCheck(starts).Quote,
    ];

    /// <exception cref="LeptonException">The refusal of the first check that fails.</exception>
    public async Task Run(Submission job, CancellationToken cancel)
    {
        foreach (var check in InOrder) await check(job, cancel);
    }

    /// <summary>Runs the checks that depend on priority, queue and time limit, for a job that exists.</summary>
    /// <exception cref="LeptonException">The refusal of the first check that fails.</exception>
    public async Task RunForUpdate(Submission job, JobSpec before, CancellationToken cancel)
    {
        var (holder, isQueued) = (HolderOf(job), job.Spec.Queue == before.Queue);
        await Queue(job, cancel);
        await Limits(job, cancel);
        await asker.Ask<Ack>(Address.Of(holder), new AskAdmission(job.Spec, isQueued), cancel);
        if (!isQueued)
        {
            await Borrowing(job, cancel);
            await BuddySettings(job, cancel);
        }

        // A job that no node can run at present may still change its priority.
        if (!isQueued || !TimeLimits(job.Spec).SequenceEqual(TimeLimits(before))) await Capacity(job, cancel);

        static IEnumerable<TimeSpan?> TimeLimits(JobSpec spec) => spec.Groups.Select(one => one.Template.TimeLimit);
    }

    private Task Queue(Submission job, CancellationToken cancel)
    {
        caller.RequireQueue(job.Spec.Queue);
        return Task.CompletedTask;
    }

    /// <summary>A user's token goes only to a program that this user has submitted.</summary>
    private Task JobSecrets(Submission job, CancellationToken cancel)
    {
        if (job.IsSameProgram || job.ScheduledBy is not null) return Task.CompletedTask;
        return JobSecret.In(job.Spec).FirstOrDefault(one => one.User != caller.Name) is ({ } variable, _, var user)
            ? throw LeptonException.Of(
                ProblemCodes.NotAllowed,
                $"run.secrets: {variable} is a token of {user}, which only the jobs of {user} may name.",
                $"Name a secret of your team in its place: --set run.secrets.{variable}=NAME")
            : Task.CompletedTask;
    }

    /// <summary>Refuses a job that names a secret which its team lacks. It would only fail on the node.</summary>
    private async Task Secrets(Submission job, CancellationToken cancel)
    {
        var spec = job.Spec;
        var asked = spec.Templates().SelectMany(task => task.Secrets?.Values ?? [])
            .Distinct(StringComparer.Ordinal)
            .ToList();
        if (asked.Count == 0) return;
        var known = await asker.Ask<SecretsKnown>(Address.Vault(directory.Self), new AskSecrets(0), cancel);
        var there = known.Secrets.Where(secret => secret.Team == spec.Tenant && secret.Value is not null)
            .Select(secret => secret.Name);
        if (asked.Except(there, StringComparer.Ordinal).ToList() is not { Count: > 0 } missing) return;
        throw LeptonException.Of(
            ProblemCodes.InvalidSpec,
            $"run.secrets: team {spec.Tenant} has no secret "
            + $"'{missing[0]}'{(missing.Count > 1 ? $", and {missing.Count - 1} more are missing" : "")}.",
            JobSecret.UserOf(missing[0]) is null
                ? $"Set it first: lepton secret set {missing[0]}"
                : "Submit the command again, and pass the token with -e.");
    }

    private static Task OpenPaths(Submission job, CancellationToken cancel)
    {
        if (job.Spec.Service is { } service && service.Callers?.Paths is null)
        {
            job.Note(
                "Callers can use every path of this service, also any that controls the program or replaces its model. "
                + "List those that they need under `paths`, or write `paths: /*`.");
        }

        return Task.CompletedTask;
    }

    private static Task CsvAsLines(Submission job, CancellationToken cancel)
    {
        job.Note(
            from task in job.Spec.Groups.Select(step => step.Template)
            where task.Map?.Items == MapItems.Lines
            let file = task.Map!.File ?? task.Inputs.OrEmpty().FirstOrDefault(one => one.Name == MapSpec.FileInput)?.Uri
            where MapSpec.LooksLikeCsv(file)
            select $"each line of {file} is an item, also the header. For CSV records, use map.csv or lp.csv().");
        return Task.CompletedTask;
    }

    private async Task Durability(Submission job, CancellationToken cancel)
    {
        if (job.Spec.Service is not null || job.ScheduledBy is not null) return;
        var inherited = job.RetryOf?.IsBuddy();
        (job.HasBuddy, var note) = job.IsUnchanged
            ? (inherited == true, null)
            : await buddies.Of(job.Spec with { WantsBuddy = inherited ?? job.Spec.WantsBuddy }, job.Owner, cancel);
        job.Note(note);
    }

    private async Task BuddySettings(Submission job, CancellationToken cancel)
    {
        if (!job.HasBuddy) return;
        var regions = await fleet.OfLately(cancel);
        BuddyGaps.RequireAbilities(job.Spec, job.Owner, regions);
        job.Note(BuddyGaps.Of(job.Spec, job.Owner, regions));
    }

    /// <summary>A repeated submit meets the pins of the first, whatever the stores hold now.</summary>
    private async Task Inputs(Submission job, CancellationToken cancel)
    {
        if (!InputPinning.IsNeeded(job.Spec)) return;
        if (await job.AcceptedBefore() is { } first)
        {
            job.Note(InputNotes.Of(first, null));
            return;
        }

        (job.Spec, var notes) = await inputs.Pin(job, HolderOf(job), cancel);
        job.Note(notes);
    }

    /// <summary>This follows the inputs, because pinning a split reads the spec anew.</summary>
    private Task Limits(Submission job, CancellationToken cancel) =>
        new LimitCheck(fleet).Require(job, HolderOf(job), cancel);

    /// <summary>Replicas within a service's minimum do not borrow, and their refusal says so.</summary>
    private async Task Borrowing(Submission job, CancellationToken cancel)
    {
        if (job.Spec.Service is not null) return;
        var own = (await fleet.OfLately(cancel)).FirstOrDefault(answer => answer.Region == HolderOf(job));
        job.Note(QuotaWarnings.OfBorrower(job.Spec, own?.View?.DefaultBorrows ?? []));
    }

    /// <summary>An unchanged retry and a scheduled job keep the right to the artifacts that were accepted.</summary>
    private async Task Artifacts(Submission job, CancellationToken cancel)
    {
        if (job.IsUnchanged || job.ScheduledBy is not null) return;
        if (job.IsDryRun)
        {
            (job.RefusedFor, var notes) = await artifacts.ForetellArtifacts(job.Text, job.Spec, cancel);
            job.ResolvesSetups = job.RefusedFor is null && notes.IsEmpty;
            job.Note(notes);
        }
        else if (await artifacts.LacksArtifacts(job.Text, job.Spec, cancel) is { } refusal)
        {
            throw refusal;
        }
    }

    private async Task Setups(Submission job, CancellationToken cancel)
    {
        if (!job.ResolvesSetups) return;
        (job.Spec, var notes) = await setups.Resolve(job.Spec, cancel);
        job.Note(notes);
    }

    private Task Owner(Submission job, CancellationToken cancel) => owners.Require(job.Spec, HolderOf(job), cancel);

    /// <summary>A dry run shows this verdict in its answer, and a service gets one from each of its regions.</summary>
    /// <remarks>A scheduled job waits for nodes that are away at its due time. Only a budget refuses it.</remarks>
    private async Task Capacity(Submission job, CancellationToken cancel)
    {
        if (job.IsDryRun || job.Spec.Service is not null) return;
        var isUpdate = job.IsUpdate || (job.Spec.Schedule is not null && job.Holder is not null);
        if (job.HasBuddy && !isUpdate) RequireBudgetWithoutOwner(job, await fleet.OfLately(cancel));
        if (job.ScheduledBy is not null && job.Holder != job.Owner) return;
        var spec = job.HasBuddy ? BuddyChoice.Marked(job.Spec) : job.Spec;
        if (await starts.AskIfInDoubt(spec, job.Owner, cancel) is not { } outlooks) return;
        if (job.ScheduledBy is not null)
        {
            var overBudget = outlooks.Tasks.Where(task => task.Reason == PendingReason.BudgetExhausted);
            outlooks = outlooks with { Tasks = [.. overBudget] };
        }

        // A team over its budget must be able to make a schedule cheaper.
        var judged = outlooks.Tasks.RemoveAll(task => isUpdate && task.Reason == PendingReason.BudgetExhausted);
        if (NeverFits.Of(outlooks with { Tasks = judged }) is { } refusal) throw refusal;
        job.Note(OutlookMap.Notes(outlooks));
    }

    /// <summary>A stand-in has no ledger, so the budgets of the regions that could run the job decide.</summary>
    private static void RequireBudgetWithoutOwner(Submission job, IReadOnlyList<FleetPicture.RegionAnswer> regions)
    {
        if (regions.Any(one => one.Region == job.Owner && one.View is { Summary.IsEvacuated: false })) return;
        var spec = job.Spec;
        var left = regions.Where(one => one.Region != job.Owner && spec.Residency?.Allows(one.Region) != false
            && spec.Groups.Any(g => g.Template.Regions.IsEmpty || g.Template.Regions.Contains(one.Region)));
        if (!left.Any() || !left.All(one => (one.View?.Budgets.OrEmpty() ?? []).Any(Refuses))) return;
        throw LeptonException.Of(
            ProblemCodes.NeverFits,
            $"The job is refused: team {spec.Tenant} has used up its budget in "
            + $"{string.Join(", ", left.Select(one => one.Region))}, and {job.Owner} takes no work.",
            "Ask an operator to raise the budget.");

        bool Refuses(BudgetState state) =>
            state is { Holds: true, Budget.OnExceed: BudgetAction.Refuse } && state.Budget.Team == spec.Tenant;
    }

    /// <summary>A retry is checked in the region that serves the earlier job, which may be a stand-in.</summary>
    private RegionId HolderOf(Submission job) => job.Holder ?? (job.RetryOf is null ? job.Owner : directory.Self);
}
