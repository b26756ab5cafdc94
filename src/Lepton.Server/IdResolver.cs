using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// From what a person typed to an id. A whole id is taken as it is. A start of one is looked up: with a region in that region, without one in
/// the region that is asked and, where that knows none, in all others. A job's name will do while only one has it.
/// </summary>
internal sealed class IdResolver(RegionDirectory directory, Func<JobFilter, CancellationToken, Task<Page<JobSummary>>> list)
{
    private const int CandidatesShown = 5;

    /// <summary>Finds a deleted job by the start of its id, so that people hear who has deleted it.</summary>
    public Func<JobId, CancellationToken, Task<JobId?>>? Deleted { get; init; }

    /// <exception cref="LeptonException">No such job, or several.</exception>
    public async Task<JobId> Job(string text, CancellationToken cancel)
    {
        if (text.Contains('/', StringComparison.Ordinal)) throw NotAnId(text, "A job id has no '/': that would be a task.");
        if (IsWrittenAsName(text) && await Named(text, cancel) is { } named) return named;
        var dot = text.IndexOf('.', StringComparison.Ordinal);
        var prefix = CrockfordBase32.Normalise(text[(dot + 1)..]);
        if (prefix.Length == 0 || prefix.Length > CrockfordBase32.Length128 || !CrockfordBase32.IsWritten(prefix))
        {
            throw NotAnId(text, "No job has this name, and ids are <region>.<26 digits and letters>; see `lepton jobs`.");
        }

        if (dot < 0) return await Anywhere(text, prefix, cancel);

        // The owner of a buddy job may have left the fleet.
        if (new JobId(new RegionId(text[..dot]), prefix) is var whole && whole.IsBuddy() && dot > 0) return whole;
        var region = directory.RegionNamed(text[..dot], text);
        if (prefix.Length == CrockfordBase32.Length128) return new JobId(region, prefix);
        var found = await In(region, prefix, cancel);
        return (found.Total == 0 ? await DeletedIn([region], prefix, cancel) : null) ?? One(text, found, []);
    }

    /// <summary>A task id; or a job's id, with no index: null.</summary>
    public async Task<(JobId Job, int? Index)> JobOrTask(string text, CancellationToken cancel)
    {
        var slash = text.LastIndexOf('/');
        if (slash < 0) return (await Job(text, cancel), null);
        if (!int.TryParse(text.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var index))
        {
            throw NotAnId(text, "Write the task's index, a number, after the '/'.");
        }

        return (await Job(text[..slash], cancel), index);
    }

    private async Task<JobId> Anywhere(string text, string prefix, CancellationToken cancel)
    {
        var here = await In(directory.Self, prefix, cancel);
        if (here.Total > 0) return One(text, here, []);
        var missing = new List<string>();
        var found = new List<JobSummary>();
        foreach (var region in directory.Regions.Select(r => r.Region).Where(r => r != directory.Self))
        {
            try
            {
                found.AddRange((await In(region, prefix, cancel)).Items);
            }
            catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code))
            {
                missing.Add(region.Value);
            }
        }

        var regions = directory.Regions.Select(r => r.Region).Where(_ => found.Count + missing.Count == 0);
        if (await DeletedIn(regions, prefix, cancel) is { } deleted) return deleted;
        return One(text, new Page<JobSummary> { Items = [.. found], Total = found.Count, Truncated = false }, missing);
    }

    private async Task<JobId?> DeletedIn(IEnumerable<RegionId> regions, string prefix, CancellationToken cancel)
    {
        foreach (var region in Deleted is null ? [] : regions)
        {
            if (await Deleted!(new JobId(region, prefix), cancel) is { } job) return job;
        }

        return null;
    }

    /// <summary>Ids are shown in capitals, and names of jobs have none.</summary>
    private static bool IsWrittenAsName(string text) =>
        text.Any(c => char.IsAsciiLetterLower(c) || c == '-')
        && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');

    /// <summary>The job of this name that is not over, else the one that there is; null: none.</summary>
    private async Task<JobId?> Named(string name, CancellationToken cancel)
    {
        foreach (var isLive in (bool[])[true, false])
        {
            var filter = new JobFilter { Name = name, LiveOnly = isLive, Limit = CandidatesShown + 1 };
            var found = await list(filter, cancel);
            if (found.Items.Length == 1 && JobId.TryParse(found.Items[0].Id, out var job)) return job;
            if (found.Items.Length > 1)
            {
                throw Ambiguous($"{found.Total} jobs are named '{name}'.", "Give the id of the one that you mean.", found, j => $"{j.State}, submitted {j.SubmittedAt:u}");
            }

            if (found.Missing is { IsDefaultOrEmpty: false } missing) throw Unknown(name, missing.Select(m => m.Region));
        }

        return null;
    }

    private Task<Page<JobSummary>> In(RegionId region, string prefix, CancellationToken cancel) =>
        list(new JobFilter { Owner = region.Value, IdPrefix = $"{region}.{prefix}", Limit = CandidatesShown + 1 }, cancel);

    private static JobId One(string text, Page<JobSummary> found, List<string> missing)
    {
        if (found.Items.Length == 1 && JobId.TryParse(found.Items[0].Id, out var job)) return job;
        if (found.Items.Length > 1)
        {
            var more = found.Total > CandidatesShown ? ", ..." : "";
            var some = string.Join(
                ", ", found.Items.Take(CandidatesShown).Select(j => $"{j.Id} ({j.Name}, {j.State})"));
            throw Ambiguous($"'{text}' could be {found.Total} jobs.", $"Type more of the id: {some}{more}.", found, j => $"{j.Name} {j.State}");
        }

        missing.AddRange(found.Missing?.Select(region => region.Region) ?? []);
        throw missing.Count == 0
            ? LeptonException.Of(
                ProblemCodes.NotFound,
                $"There is no job '{text}'.",
                "It may have been deleted. List the jobs with `lepton jobs`.")
            : Unknown(text, missing);
    }

    private static LeptonException Unknown(string text, IEnumerable<string> silent) => LeptonException.Of(
        ProblemCodes.RegionUnreachable,
        $"There is no job '{text}' in the regions that answer; {string.Join(", ", silent)} did not.",
        "Ask again when they are back, or write the region before the id.");

    private static LeptonException Ambiguous(string says, string hint, Page<JobSummary> found, Func<JobSummary, string> tell) => LeptonException.Of(
        ProblemCodes.AmbiguousId,
        says,
        hint,
        [.. found.Items.Take(CandidatesShown).Select(
            j => new ProblemError { Path = j.Id, Message = $"{j.Id} {tell(j)}" })]);

    private static LeptonException NotAnId(string text, string hint) => LeptonException.Of(ProblemCodes.NotFound, $"'{text}' is not an id here.", hint);
}
