using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>From the text of a spec to the message for its job: reads it, picks the job's id and owner, and judges whether it can ever run.</summary>
internal sealed class JobIntake(RegionDirectory directory, TimeProvider time)
{
    /// <summary>Endpoint part of the scope of an idempotency key.</summary>
    public const string Endpoint = "tasks";

    /// <summary>The spec as a job of the caller and the caller's team.</summary>
    /// <exception cref="LeptonException">Every error of the spec, with its place.</exception>
    public (JobSpec Spec, ImmutableArray<string>? Notes) Read(
        string text, Caller caller, ImmutableArray<string> changes = default)
    {
        var result = SpecReader.Read(text, SpecFormat.Detect, Context with { Overrides = changes.OrEmpty() });
        if (result.Spec is not { } spec) throw Invalid(result.Errors);
        spec = spec with { Tenant = caller.Team, User = caller.Name };
        return (spec, result.Notes.IsEmpty ? null : [.. result.Notes.Select(n => n.Text)]);
    }

    /// <summary>The text of a spec with only one task of this job, and the steps that it depends on.</summary>
    public string Narrow(JobSpec spec, int task)
    {
        var (result, step) = (SpecReader.Read(spec.Source, SpecFormat.Detect, Context), spec.GroupOf(task));
        return OnlyTask.SpecOf(result.Document ?? throw Invalid(result.Errors), step.Name, step.PlaceOf(task));
    }

    /// <summary>Writes an update into the text of a job, and gives the job the values that this text states.</summary>
    /// <remarks>A time limit also replaces those that single steps state.</remarks>
    /// <exception cref="LeptonException">A value is not valid in this spec.</exception>
    public JobSpec Update(JobSpec spec, JobUpdate update)
    {
        List<string> changes = [];
        if (update.Priority is { } priority) changes.Add(FormattableString.Invariant($"priority={priority}"));
        if (update.Queue is { } queue) changes.Add($"queue=\"{JsonEncodedText.Encode(queue)}\"");
        if (update.TimeLimit is { } limit)
        {
            var steps = SpecReader.Read(spec.Source, SpecFormat.Detect, Context).Document?.Tasks ?? [];
            var paths = steps.Index().Where(step => step.Item.TimeLimit is not null)
                .Select(step => FormattableString.Invariant($"tasks[{step.Index}].timeLimit"));
            changes.AddRange(paths.Prepend("timeLimit").Select(path => $"{path}={SettingsText.Of(limit)}"));
        }

        var result = SpecReader.Read(spec.Source, SpecFormat.Detect, Context with { Overrides = [.. changes] });
        var read = result.Spec ?? throw Invalid(result.Errors);
        return QueueDefaults.Apply(spec with { Source = read.Source, Queue = read.Queue }, QueueLimits.None);
    }

    /// <summary>Reads a spec again, with the objects that were found for its splits.</summary>
    /// <exception cref="LeptonException">Their number breaks a rule of the spec.</exception>
    public JobSpec Expand(JobSpec spec, IReadOnlyDictionary<string, ImmutableArray<InputRef>> objects)
    {
        var result = SpecReader.Read(spec.Source, SpecFormat.Detect, Context with { Pinned = objects });

        // The lines are those of the canonical text, which the submitter has never seen.
        return DefaultShell.AsAccepted(
            result.Spec ?? throw Invalid([.. result.Errors.Select(error => error with { Line = 0, Column = 0 })]),
            spec);
    }

    /// <summary>Says at which places a spec names artifacts that the team of the caller does not have.</summary>
    /// <param name="text">It is right but for that.</param>
    /// <param name="missing">Their hashes.</param>
    public LeptonException Lacks(string text, IReadOnlySet<string> missing) =>
        Invalid(SpecReader.Read(text, SpecFormat.Detect, Context with { MissingArtifacts = missing }).Errors);

    /// <summary>The message to the job's machine; the same key gives the same job, whichever region is asked.</summary>
    public SubmitJob MessageFor(JobSpec spec, string? key, RegionId owner)
    {
        var job = key is null ? JobIds.Random(owner, time.GetUtcNow()) : JobIds.FromKey(owner, spec.Tenant, Endpoint, key);
        return new SubmitJob(job, spec, HashOf(spec.Source));
    }

    /// <summary>The region that a key belongs to; without a key the one that is asked.</summary>
    public RegionId HomeOf(string? key)
    {
        if (key is null || IdempotencyKey.Parse(key).Owner is not { } owner) return directory.Self;
        if (directory.Regions.Any(r => r.Region == owner)) return owner;
        throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"Idempotency-Key '{key}' belongs to region '{owner}', which is not in this fleet.",
            $"Use one of: {string.Join(", ", directory.Regions.Select(r => r.Region))}.");
    }

    /// <summary>
    /// The regions that may own a job of this residency instead of the one that its key belongs to, best first. Under a key there is one, and always the
    /// same: a repeat must meet the job that the first try made, whoever answers that day.
    /// </summary>
    public static ImmutableArray<RegionId> OwnersFor(Residency residency, TenantId team, string? key) => key is null
        ? residency.Regions
        : [.. residency.Regions.OrderBy(r => JobIds.FromKey(r, team, Endpoint, key).Key, StringComparer.Ordinal).Take(1)];

    public static SpecCheck Check(JobSpec spec, ImmutableArray<string>? notes) => new()
    {
        Kind = spec.Kind,
        Name = spec.Name,
        Tasks = spec.TaskCount,
        Groups =
        [
            .. spec.Groups.Select(g => new SpecGroup
            {
                Name = g.Name,
                Tasks = g.Count,
                DependsOn = g.DependsOn.OrEmpty(),
                Demand = WireMap.Of(g.Template.Demand),
            }),
        ],
        Spec = spec.Source,
        Residency = spec.Residency.Names(),
        Notes = notes,
    };

    private SpecContext Context => SpecContext.None with
    {
        KnownRegions = [.. directory.Regions.Select(r => r.Region)],
        ResidencyLabels = directory.Regions.ToImmutableDictionary(r => r.Region, r => r.Residency.OrEmpty()),
    };

    private static LeptonException Invalid(ImmutableArray<SpecError> errors) => LeptonException.Of(
        ProblemCodes.InvalidSpec,
        errors.Length == 1 ? errors[0].ToString() : $"The spec has {errors.Length} errors; the first: {errors[0]}",
        "Every error is listed; the schema of each kind is at /api/v1/schema/{kind}.",
        [.. errors.Select(Wire)]);

    /// <summary>Of the canonical text: the same spec with other blanks is the same body.</summary>
    private static string HashOf(string canonical) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonical)));

    private static ProblemError Wire(SpecError error) => new()
    {
        Path = error.Path.Length == 0 ? null : error.Path,
        Line = error.Line == 0 ? null : error.Line,
        Column = error.Column == 0 ? null : error.Column,
        Message = error.Message,
        Hint = error.Hint,
    };
}
