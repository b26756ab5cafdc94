using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// Checks at submission that the team has the artifacts that a job names. Knowing a hash is not enough.
/// </summary>
internal sealed class ArtifactCheck(
    Caller caller, RegionDirectory directory, TimeProvider time, JobIntake intake, ArtifactsOfTeam? teamArtifacts)
{
    /// <summary>Returns why the job may not use the artifacts that its spec names, or null if it may.</summary>
    /// <remarks>An artifact of another team is refused in the same words as one that does not exist.</remarks>
    public async Task<LeptonException?> LacksArtifacts(string specJson, JobSpec spec, CancellationToken cancel)
    {
        var (missing, silent) = await NotFound(spec, cancel);
        if (missing.Count == 0) return null;
        return silent is not { } unheard ? intake.Lacks(specJson, missing) : LeptonException.Of(
            ProblemCodes.RegionUnreachable,
            $"Region {unheard} does not say whether team {spec.Tenant} has artifact "
            + $"{missing.Order(StringComparer.Ordinal).First()}, and no other region knows that it does.",
            $"Submit again when {unheard} is back, or send the file to region {directory.Self} first.",
            retryAfter: TimeSpan.FromSeconds(2));
    }

    /// <summary>Predicts the answer of <see cref="LacksArtifacts"/> for a dry run.</summary>
    /// <remarks>
    /// A program may name a folder by its future hash and upload it only with the submit. So an artifact that is
    /// missing under <c>files</c> gets a note, not a refusal.
    /// </remarks>
    /// <returns>Why the job would be refused, and notes on what may be refused.</returns>
    public async Task<(string? RefusedFor, ImmutableArray<string> Notes)> ForetellArtifacts(
        string specJson, JobSpec spec, CancellationToken cancel)
    {
        var (missing, silent) = await NotFound(spec, cancel);
        if (silent is { } unheard)
        {
            var silence =
                $"it was not checked whether your team has this artifact, as region {unheard} does not answer.";
            return (null, NotesOn(missing, silence));
        }

        var inputs = missing.Intersect(ArtifactsOf(spec.Groups.SelectMany(group => group.Inputs.OrEmpty())))
            .ToHashSet(StringComparer.Ordinal);
        var refusedFor = inputs.Count == 0 ? null : intake.Lacks(specJson, inputs).Message;
        missing.ExceptWith(inputs);
        var notYet = "your team does not have this artifact yet. Unless it is sent before, the job is refused.";
        return (refusedFor, NotesOn(missing, notYet));

        ImmutableArray<string> NotesOn(HashSet<string> artifacts, string what) => artifacts.Count == 0
            ? []
            : [.. (intake.Lacks(specJson, artifacts).Problem.Errors ?? []).Select(error => $"{error.Path}: {what}")];
    }

    private static IEnumerable<string> ArtifactsOf(IEnumerable<InputRef> inputs) =>
        inputs.Select(input => DataUri.Parse(input.Uri).Sha256).OfType<string>();

    /// <summary>Finds the artifacts of the spec that the team has in no region that answers.</summary>
    /// <returns>Their hashes, and a region that did not answer, if there is one.</returns>
    private async Task<(HashSet<string> Missing, RegionId? Silent)> NotFound(JobSpec spec, CancellationToken cancel)
    {
        if (teamArtifacts is null || caller.IsOperator) return ([], null);
        var inputs = spec.Groups.SelectMany(group => group.Inputs.OrEmpty().Append(group.Template.Files));
        var missing = ArtifactsOf(inputs.OfType<InputRef>())
            .ToHashSet(StringComparer.Ordinal);

        // Most artifacts are in this region. The rest may be in any other, whichever one the spec names.
        RegionId? silent = null;
        RegionId[][] rounds = [[directory.Self], [.. directory.RegionIds().Where(region => region != directory.Self)]];
        foreach (var regions in rounds)
        {
            if (missing.Count == 0) break;
            var asked = missing.ToArray();
            var answers = await Task.WhenAll(regions.Select(region => ArtifactsIn(region, spec.Tenant, asked, cancel)));
            foreach (var (region, found) in regions.Zip(answers))
            {
                if (found is null) silent ??= region;
                else missing.ExceptWith(found);
            }
        }

        return (missing, silent);
    }

    /// <summary>Returns null if the region does not answer.</summary>
    private async Task<IReadOnlyCollection<string>?> ArtifactsIn(
        RegionId region, TenantId team, IReadOnlyCollection<string> asked, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(PeerAsker.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        try
        {
            return await teamArtifacts!(directory.EndpointOf(region), team, asked, either.Token);
        }
        catch (Exception e) when (e is StoreUnavailableException or InvalidDataException
            || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return null;
        }
    }
}
