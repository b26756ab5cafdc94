using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Creates, shows, changes and removes schedules. Each has one owner, as a job has.</summary>
internal sealed class ScheduleTopic(
    Caller caller,
    TimeProvider time,
    MachineAsker asker,
    JobIntake intake,
    OwnerChoice owners,
    SubmitChecks checks,
    BuddyChoice buddies,
    ScheduledJobs jobs,
    ScheduleFinder finder,
    ScheduleKeys keys)
{
    private const string Endpoint = "schedules";
    private const int MostOfTeam = 100;
    private const int Tries = 5, ShownAtOnce = 20;

    public async Task<ScheduleDetail> ApplyScheduleAsync(string specJson, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        if (spec.Schedule is null)
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec, $"{spec.Name} has no schedule.", "Submit a job to POST /api/v1/tasks.");
        }

        // The label and the variable of its jobs count against the limits of a spec too.
        _ = jobs.SpecAt(spec, time.GetUtcNow());
        var known = await finder.List(spec.Tenant, cancel);
        var old = known.Named(spec.Name) is { } named ? await finder.Read(named, cancel) : null;
        if (old is null) RequireRoom(known);
        else spec = InPlaceOf(old, spec);
        var job = new Submission(spec, notes, old?.Id.Owner ?? await owners.OwnerOf(spec, null, cancel))
        {
            Text = specJson,
            Holder = old is null ? null : await asker.HolderOf(old.Id),
            KeptRevisions = () => Task.FromResult<IEnumerable<JobSpec>>(old is null ? [] : [old.Spec]),
        };
        await checks.Run(job, cancel);

        // The checked templates name the files to keep. Each job lists the objects of a split for itself.
        var groups = spec.Groups.Zip(job.Spec.Groups, (read, pinned) => read with { Template = pinned.Template });
        spec = keys.Sign(spec) with { Groups = [.. groups], Priority = job.Spec.Priority };
        var id = JobIds.FromKey(job.Owner, spec.Tenant, Endpoint, spec.Name);
        if (job.HasBuddy) job.Note(await buddies.Prepare(new SubmitJob(id = id.AsBuddy(), spec, ""), cancel));
        var applied = await Change(id, null, spec, cancel);
        return ((old is null ? await RemoveTwins(spec, cancel) : null) ?? applied) with { Notes = job.Notes };
    }

    public async Task<Page<ScheduleDetail>> ListSchedulesAsync(string? team, CancellationToken cancel)
    {
        var found = await finder.List(team is null && caller.IsOperator ? null : TeamChoice.Of(caller, team), cancel);
        var rows = found.Rows.OrderBy(row => $"{row.Spec.Tenant} {row.Spec.Name}", StringComparer.Ordinal);
        var items = new List<ScheduleDetail>();
        foreach (var some in rows.Chunk(ShownAtOnce))
        {
            items.AddRange(await Task.WhenAll(some.Select(row => Show(row, cancel))));
        }

        return new Page<ScheduleDetail>
        {
            Items = [.. items],
            Total = found.Rows.Length,
            Truncated = !found.Missing.IsEmpty,
            Missing = found.Missing.IsEmpty ? null : found.Missing,
        };
    }

    public async Task<ScheduleDetail> GetScheduleAsync(string name, string? team, CancellationToken cancel) =>
        await Show(await finder.Find(name, team, cancel), cancel);

    /// <summary>Whoever resumes the schedule of a user without a valid key takes it over.</summary>
    public async Task<ScheduleDetail> SetPhaseAsync(
        string name, string? team, SchedulePhase phase, CancellationToken cancel)
    {
        var row = await finder.Find(name, team, cancel);
        var isTaken = phase == SchedulePhase.Active && await keys.Lapsed(row.Spec, cancel) is not null;
        return await Change(row.Id, phase, isTaken ? keys.Sign(row.Spec) with { User = caller.Name } : null, cancel);
    }

    /// <summary>Pauses the schedules of a user who has no valid key left, and names them.</summary>
    /// <remarks>One that this does not reach pauses itself at its next due time.</remarks>
    public async Task PauseLapsed(string user, List<string> paused, CancellationToken cancel)
    {
        foreach (var row in (await finder.List(null, cancel)).Rows)
        {
            if (row.Phase != SchedulePhase.Active || (row.Rule.KeyName ?? row.Spec.User) != user) continue;
            if (await keys.Lapsed(row.Spec, cancel) is null) continue;
            var pause = new ChangeSchedule(row.Id, row.Version, caller.Name, SchedulePhase.Paused);
            if (await asker.Try<ScheduleDescription>(ScheduleIds.AddressOf(row.Id), pause, cancel) is null) continue;
            paused.Add($"schedule {row.Spec.Tenant}/{row.Spec.Name}");
        }
    }

    public async Task<SubmitAccepted> RunScheduleAsync(string name, string? team, string? key, CancellationToken cancel)
    {
        var (row, now) = (await finder.Find(name, team, cancel), time.GetUtcNow());
        var job = key is null
            ? JobIds.Random(row.Id.Owner, now)
            : JobIds.FromKey(row.Id.Owner, row.Spec.Tenant, row.Key, SubmitKey.Parse(key).Text);
        if (row.Id.IsBuddy()) job = job.AsBuddy();
        var accepted = await jobs.Submit(new SubmitScheduled(job, row.Spec, row.Rule.InZone(now)), cancel);
        await asker.Ask<Ack>(ScheduleIds.AddressOf(row.Id), new NoteManualRun(job, caller.Name), cancel);
        return accepted;
    }

    /// <summary>Two regions may create a name at once. Whichever sees both keeps the later, like an update.</summary>
    /// <returns>The one that stays; null: there was only one.</returns>
    private async Task<ScheduleDetail?> RemoveTwins(JobSpec spec, CancellationToken cancel)
    {
        var twins = (await finder.List(spec.Tenant, cancel)).Rows.Where(row => row.Spec.Name == spec.Name)
            .OrderBy(row => (row.ChangedAt, row.Id)).ToList();
        foreach (var row in twins.SkipLast(1))
        {
            var removal = new ChangeSchedule(row.Id, row.Version, caller.Name, SchedulePhase.Removed);
            await asker.Try<ScheduleDescription>(ScheduleIds.AddressOf(row.Id), removal, cancel);
        }

        return twins.Count > 1 ? await Show(twins[^1], cancel) : null;
    }

    /// <param name="phase">Null: a paused schedule stays paused, and any other is active.</param>
    private async Task<ScheduleDetail> Change(JobId id, SchedulePhase? phase, JobSpec? spec, CancellationToken cancel)
    {
        for (var tried = 1; ; tried++)
        {
            var row = await finder.Read(id, cancel);
            var live = row is { Index.Live: true } ? row : null;
            if (live is not null) caller.RequireQueue(live.Spec.Queue);
            else if (spec is null) throw LeptonException.Of(ProblemCodes.NotFound, $"Schedule {id} was removed.");
            var change = new ChangeSchedule(
                id, row?.Version ?? 0, caller.Name, phase ?? live?.Phase ?? SchedulePhase.Active, spec);
            try
            {
                var changed = await asker.Ask<ScheduleDescription>(ScheduleIds.AddressOf(id), change, cancel);
                return await Show(changed.Row!, cancel);
            }
            catch (LeptonException e) when (e.Code == ProblemCodes.Stale && tried < Tries)
            {
                // Another caller has changed the schedule since it was read.
            }
        }
    }

    private async Task<ScheduleDetail> Show(ScheduleRow row, CancellationToken cancel)
    {
        var runs = await Task.WhenAll(row.Runs.Select(async run => ScheduleMap.Of(run, run.Job is { } job
            ? await asker.Try<JobDescription>(Address.Of(job), new DescribeJob(job), cancel)
            : null)));
        return ScheduleMap.Of(row, [.. runs], time.GetUtcNow());
    }

    private void RequireRoom(FoundSchedules known)
    {
        if (known.Rows.Length < MostOfTeam) return;
        throw LeptonException.Of(
            ProblemCodes.LimitReached,
            $"Team {caller.Team} has {known.Rows.Length} schedules; the limit is {MostOfTeam}.",
            "Remove one with `lepton schedule remove`.");
    }

    private static JobSpec InPlaceOf(ScheduleRow old, JobSpec spec) =>
        spec.WantsBuddy != !old.Id.IsBuddy() && spec.Residency?.Allows(old.Id.Owner) != false
            ? spec with { WantsBuddy = old.Id.IsBuddy(), User = old.Spec.User ?? spec.User }
            : throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"An update cannot change the durability of schedule {spec.Name}, or move it out of {old.Id.Owner}.",
                $"Remove it first: lepton schedule remove {spec.Name}");
}
