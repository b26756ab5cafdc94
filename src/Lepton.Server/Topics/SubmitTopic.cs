using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Costs;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>Validates specs, answers dry runs and submits jobs.</summary>
internal sealed class SubmitTopic(
    Caller caller,
    TimeProvider time,
    MachineAsker asker,
    JobIntake intake,
    OwnerChoice ownerChoice,
    StartCheck startCheck,
    BuddyChoice buddies,
    SubmitChecks checks)
{
    public async Task<SubmitAccepted> SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        RequireJob(spec);
        var sent = options.IdempotencyKey is { } given ? await ownerChoice.KeyOf(given, spec, cancel) : null;
        var owner = await ownerChoice.OwnerOf(spec, sent, cancel);
        var message = intake.MessageFor(spec, sent, owner);
        var job = new Submission(spec, notes, owner) { Text = specJson };
        JobId? id = null;
        async Task<JobId> Id() => id ??= await buddies.IdOf(message.Job, job.HasBuddy, sent is not null, cancel);
        job.AcceptedBefore = async () => sent is null ? null : await SpecOf(await Id(), cancel);
        try
        {
            await checks.Run(job, cancel);
        }
        catch (LeptonException refusal) when (refusal.Code != ProblemCodes.NotAllowed)
        {
            if (await job.AcceptedBefore() is null) throw;
        }

        var chosen = await Id();
        spec = chosen.IsBuddy() ? BuddyChoice.Marked(job.Spec) : job.Spec;
        spec = spec with { TraceParent = JobTraceIds.Checked(options.TraceParent) };
        message = message with { Job = chosen, Spec = spec };
        try
        {
            if (message.Job.IsBuddy()) job.Note(await buddies.Prepare(message, cancel));
            var accepted = await asker.Ask<JobAccepted>(Address.Of(message.Job), message, cancel);
            return Accepted(accepted.Job, spec, job.Notes, accepted.Replayed) with { Tasks = accepted.Tasks };
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.RegionUnreachable)
        {
            throw LeptonException.Of(
                ProblemCodes.UnknownWhetherAccepted,
                $"It is unknown whether job {message.Job} was accepted: {e.Message}",
                sent is { } key
                    ? $"Submit again with the same Idempotency-Key {key}: it is accepted once, "
                        + "however often it is sent."
                    : $"Look for {message.Job}; and send an Idempotency-Key, so that a repeat is harmless.",
                retryAfter: e.RetryAfter,
                inner: e);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.Conflict)
        {
            if (await IsOfSameSpec(message, cancel)) return Accepted(message.Job, spec, job.Notes, isReplayed: true);
            throw LeptonException.Of(
                ProblemCodes.IdempotencyKeyReused,
                e.Message,
                e.Problem.Hint ?? "Use a new key for another spec.",
                inner: e);
        }
    }

    public static void RequireJob(JobSpec spec)
    {
        if (spec.Schedule is not null)
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec,
                $"{spec.Name} has a schedule, which submits its jobs itself.",
                "Send its spec to POST /api/v1/schedules, or use `lepton submit`.");
        }

        if (spec.Groups[0].Template.Replica is null) return;
        throw LeptonException.Of(
            ProblemCodes.InvalidSpec,
            $"{spec.Name} is a service, which starts and replaces its replicas itself.",
            "Send its spec to POST /api/v1/services, or use `lepton submit` and `lepton service`.");
    }

    public Task<SpecCheck> ValidateAsync(string specJson)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        return Task.FromResult(JobIntake.Check(spec, notes) with
        {
            NextTimes =
                spec.Schedule is { } rule ? [.. rule.After(time.GetUtcNow()).Take(ScheduleMap.TimesShown)] : null,
        });
    }

    /// <remarks>
    /// All regions are asked at once what they could offer. The would-be owner then gets their answers and judges the
    /// job as it would a waiting task. A region that does not answer is judged by its last summary. Regions outside the
    /// job's residency are not asked, because they would see its spec.
    /// </remarks>
    public async Task<SubmitOutlook> DryRunAsync(string specJson, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        var owner = await ownerChoice.OwnerOf(spec, null, cancel);
        var job = new Submission(spec, notes, owner) { Text = specJson, IsDryRun = true };
        await checks.Run(job, cancel);
        var outlooks = await startCheck.AskOutlooks(job.Spec, owner, cancel);
        job.Note(OutlookMap.Notes(outlooks));
        var outlook = OutlookMap.Of(job.Spec, outlooks, NeverFits.Of(outlooks)?.Message, time.GetUtcNow());
        return outlook with { RefusedFor = job.RefusedFor ?? outlook.RefusedFor, Notes = job.Notes };
    }

    public static Task<string> GetSchemaAsync(string kind) =>
        Task.FromResult(SpecSchema.For(kind) ?? throw LeptonException.Of(
            ProblemCodes.NotFound,
            $"There is no kind '{kind}'.",
            $"Use one of: {string.Join(", ", SpecSchema.Kinds)}."));

    public static SubmitAccepted Accepted(JobId job, JobSpec spec, ImmutableArray<string>? notes, bool isReplayed) =>
        new()
        {
            Job = job.ToString(),
            Name = spec.Name,
            Tasks = spec.TaskCount,
            Replayed = isReplayed,
            Residency = spec.Residency?.ToString(),
            Quote = QuoteMap.Of(spec.Quote),
            Notes = notes,
        };

    /// <summary>Another version of Lepton may have stored the same spec under this key with other formatting.</summary>
    private async Task<bool> IsOfSameSpec(SubmitJob message, CancellationToken cancel) =>
        await SpecOf(message.Job, cancel) is { } known
            && SpecText.IsSame(WithoutUploads(known), WithoutUploads(message.Spec));

    private async Task<JobSpec?> SpecOf(JobId job, CancellationToken cancel) =>
        (await asker.Try<JobDescription>(Address.Of(job), new DescribeJob(job), cancel))?.Spec;

    /// <summary>
    /// A client that repeats a submit in another region uploads the same folder there. With a renewed key or token, its
    /// job secrets have other digests.
    /// </summary>
    private static string WithoutUploads(JobSpec spec) => Regex.Replace(
        Regex.Replace(spec.Source, @"(?<=uri: ""?artifact:[0-9a-f]{64}""?)\s+region: \S+", ""),
        $"{SecretTopic.JobDigest}(?=:)",
        "job");
}
