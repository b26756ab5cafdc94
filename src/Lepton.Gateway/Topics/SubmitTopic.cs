using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Gateway.Environments;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Client.Cluster;

/// <summary>Validates specs, answers dry runs and submits jobs.</summary>
internal sealed class SubmitTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    MachineAsker asker,
    JobIntake intake,
    ArtifactCheck artifactCheck,
    OwnerChoice ownerChoice,
    StartCheck startCheck,
    OwnerCheck ownerCheck,
    SetupResolver setups,
    BuddyChoice buddies,
    InputPinning inputs)
{
    public async Task<SubmitAccepted> SubmitAsync(string specJson, SubmitOptions options, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        RequireJob(spec);
        caller.RequireQueue(spec.Queue);
        await RequireSecrets(spec, cancel);
        var sent = options.IdempotencyKey is { } given ? await ownerChoice.KeyOf(given, spec, cancel) : null;
        var owner = await ownerChoice.OwnerOf(spec, sent, cancel);
        var message = intake.MessageFor(spec, sent, owner);
        var (hasBuddy, refusal) = (false, (LeptonException?)null);
        try
        {
            (hasBuddy, var note) = await buddies.Of(spec, owner, cancel);
            notes = With(notes, note);
        }
        catch (LeptonException e)
        {
            refusal = e;
        }

        message = message with { Job = await buddies.IdOf(message.Job, hasBuddy, sent is not null, cancel) };
        try
        {
            // A repeated submit meets the pins of the first, whatever the stores hold now.
            var isKnown = sent is not null && InputPinning.IsNeeded(spec) && await asker.KnowsJob(message.Job, cancel);
            if (refusal is null && !isKnown) (spec, notes) = await Pinned(spec, notes, owner, null, cancel);
        }
        catch (LeptonException e)
        {
            refusal = e;
        }

        if (message.Job.IsBuddy()) spec = BuddyChoice.Marked(spec);
        refusal ??= await artifactCheck.LacksArtifacts(specJson, spec, cancel);
        try
        {
            if (refusal is null) (spec, notes) = await Completed(spec, notes, owner, cancel);
            message = message with { Spec = spec };
        }
        catch (LeptonException e)
        {
            refusal = e;
        }

        refusal ??= await startCheck.NeverStarts(spec, owner, cancel);
        if (refusal is not null && !await asker.KnowsJob(message.Job, cancel)) throw refusal;
        try
        {
            if (message.Job.IsBuddy()) notes = With(notes, await buddies.Prepare(message, cancel));
            var accepted = await asker.Ask<JobAccepted>(Address.Of(message.Job), message, cancel);
            return Accepted(accepted.Job, spec, notes, accepted.Replayed) with { Tasks = accepted.Tasks };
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
            if (await IsOfSameSpec(message, cancel)) return Accepted(message.Job, spec, notes, isReplayed: true);
            throw LeptonException.Of(
                ProblemCodes.IdempotencyKeyReused,
                e.Message,
                e.Problem.Hint ?? "Use a new key for another spec.",
                inner: e);
        }
    }

    /// <summary>Reads a stored spec again with changes, and checks it as a submit would.</summary>
    /// <param name="isReleased">The jobs that the stored one waited for were over, so they count no more.</param>
    /// <param name="keepsPins">It reads the versions that the stored one read, not what the stores hold now.</param>
    public async Task<(JobSpec Spec, ImmutableArray<string>? Notes)> Changed(
        JobSpec stored, ImmutableArray<string> changes, bool isReleased, bool keepsPins, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(stored.Source, caller, changes);
        RequireJob(spec);
        spec = spec with { Tenant = stored.Tenant };
        caller.RequireQueue(spec.Queue);
        await RequireSecrets(spec, cancel);
        if (await artifactCheck.LacksArtifacts(spec.Source, spec, cancel) is { } refusal) throw refusal;
        if (isReleased && spec.After?.Jobs.SequenceEqual(stored.After?.Jobs ?? []) == true)
        {
            spec = spec with { After = null };
        }

        (spec, notes) = await Pinned(spec, notes, directory.Self, keepsPins ? stored : null, cancel);
        return await Completed(spec, notes, directory.Self, cancel);
    }

    /// <summary>Reads the spec of a service, and checks it as a submit would.</summary>
    public async Task<(JobSpec Spec, ImmutableArray<string>? Notes)> ReadService(
        string specJson, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        if (spec.Service is null)
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec, $"kind is {spec.Kind}, not Service.", "Submit a job to POST /api/v1/tasks.");
        }

        caller.RequireQueue(spec.Queue);
        await RequireSecrets(spec, cancel);
        if (await artifactCheck.LacksArtifacts(specJson, spec, cancel) is { } refusal) throw refusal;
        (spec, notes) = await Pinned(spec, notes, directory.Self, null, cancel);
        return await Completed(spec, notes, directory.Self, cancel);
    }

    public static void RequireJob(JobSpec spec)
    {
        if (spec.Groups[0].Template.Replica is null) return;
        throw LeptonException.Of(
            ProblemCodes.InvalidSpec,
            $"{spec.Name} is a service, which starts and replaces its replicas itself.",
            "Send its spec to POST /api/v1/services, or use `lepton submit` and `lepton service`.");
    }

    public Task<SpecCheck> ValidateAsync(string specJson)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        return Task.FromResult(JobIntake.Check(spec, notes));
    }

    /// <remarks>
    /// All regions are asked at once what they could offer. The would-be owner then gets their answers and judges the
    /// job as it would a waiting task. A region that does not answer is judged by its last summary. Regions outside the
    /// job's residency are not asked, because they would see its spec.
    /// </remarks>
    public async Task<SubmitOutlook> DryRunAsync(string specJson, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        caller.RequireQueue(spec.Queue);
        await RequireSecrets(spec, cancel);
        var owner = await ownerChoice.OwnerOf(spec, null, cancel);
        notes = With(notes, (await buddies.Of(spec, owner, cancel)).Note);
        (spec, var found) = await inputs.Pin(spec, owner, isDryRun: true, null, cancel);
        if (!found.IsEmpty) notes = [.. notes ?? [], .. found];
        var (refusedFor, untold) = await artifactCheck.ForetellArtifacts(specJson, spec, cancel);
        if (refusedFor is null && untold.IsEmpty) (spec, notes) = await Completed(spec, notes, owner, cancel);
        var outlooks = await startCheck.AskOutlooks(spec, owner, cancel);
        var outlook = OutlookMap.Of(spec, outlooks, NeverFits.Of(outlooks)?.Message, time.GetUtcNow());
        return outlook with
        {
            RefusedFor = refusedFor ?? outlook.RefusedFor,
            Notes = untold.IsEmpty ? notes : [.. notes ?? [], .. untold],
        };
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
            Notes = notes,
        };

    public static ImmutableArray<string>? With(ImmutableArray<string>? notes, string? note) =>
        note is null ? notes : [.. notes ?? [], note];

    private async Task<(JobSpec Spec, ImmutableArray<string>? Notes)> Pinned(
        JobSpec spec, ImmutableArray<string>? notes, RegionId owner, JobSpec? earlier, CancellationToken cancel)
    {
        (spec, var found) = await inputs.Pin(spec, owner, isDryRun: false, earlier, cancel);
        return (spec, found.IsEmpty ? notes : [.. notes ?? [], .. found]);
    }

    private async Task<(JobSpec Spec, ImmutableArray<string>? Notes)> Completed(
        JobSpec spec, ImmutableArray<string>? notes, RegionId owner, CancellationToken cancel)
    {
        (spec, var found) = await setups.Resolve(spec, cancel);
        await ownerCheck.Require(spec, owner, cancel);
        return (spec, found.IsEmpty ? notes : [.. notes ?? [], .. found]);
    }

    /// <summary>Refuses a job that names a secret which its team lacks. It would only fail on the node.</summary>
    private async Task RequireSecrets(JobSpec spec, CancellationToken cancel)
    {
        var asked = spec.Groups.SelectMany(group => group.Template.Secrets?.Values ?? [])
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
            $"Set it first: lepton secret set {missing[0]}");
    }

    /// <summary>Another version of Lepton may have stored the same spec under this key with other formatting.</summary>
    private async Task<bool> IsOfSameSpec(SubmitJob message, CancellationToken cancel) =>
        await asker.Try<JobDescription>(Address.Of(message.Job), new DescribeJob(message.Job), cancel) is { } known
            && SpecText.IsSame(WithoutUpload(known.Spec), WithoutUpload(message.Spec));

    /// <summary>A client that repeats a submit in another region uploads the same folder there.</summary>
    private static string WithoutUpload(JobSpec spec) =>
        Regex.Replace(spec.Source, @"(?<=uri: ""?artifact:[0-9a-f]{64}""?)\s+region: \S+", "");
}
