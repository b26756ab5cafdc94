using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>
/// Chooses the region that owns a job: that of its key or, if its residency forbids that, an allowed one.
/// The region that is asked passes the spec on and keeps nothing of it.
/// </summary>
internal sealed class OwnerChoice(
    Caller caller, RegionDirectory directory, MachineAsker asker, FleetPicture fleet, JobIntake intake)
{
    /// <summary>
    /// Returns the key without its quotes. The quotes stay if an earlier version, which took them for a part of the
    /// key, has stored a job under it.
    /// </summary>
    public async Task<string> KeyOf(string given, JobSpec spec, CancellationToken cancel)
    {
        var key = IdempotencyKey.Parse(given);
        if (key.Text == given || key.Owner is not null) return key.Text;
        var owner = spec.Residency is { } residency && !residency.Allows(directory.Self)
            ? JobIntake.OwnersFor(residency, caller.Team, given)[0]
            : directory.Self;
        return await asker.KnowsJob(JobIds.FromKey(owner, caller.Team, JobIntake.Endpoint, given), cancel)
            ? given
            : key.Text;
    }

    /// <exception cref="LeptonException">No possible owner answers, or another job has the key.</exception>
    public async Task<RegionId> OwnerOf(JobSpec spec, string? key, CancellationToken cancel)
    {
        var home = intake.HomeOf(key);
        if (spec.Residency is not { } residency || residency.Allows(home)) return home;
        var owners = JobIntake.OwnersFor(residency, caller.Team, key);
        // A recent view of the fleet is enough to find an owner. Before the job is refused, the fleet is asked again.
        var heard = Answering(await fleet.OfLately(cancel));
        if (!owners.Any(heard.Contains)) heard = Answering(await fleet.Now(cancel));
        if (!owners.Any(heard.Contains) && spec.WantsBuddy != false)
        {
            heard.UnionWith((await asker.Holdings()).Where(h => h.Holder != h.Home).Select(h => h.Home));
        }

        foreach (var owner in owners)
        {
            if (!heard.Contains(owner)) continue;
            if (key is not null) await HoldKey(key, home, owner, cancel);
            return owner;
        }

        var others = residency.Regions.Where(r => heard.Contains(r) && !owners.Contains(r)).ToList();
        throw LeptonException.Of(
            ProblemCodes.RegionUnreachable,
            $"The job may be in {residency}; {string.Join(", ", owners)} would own it and "
            + $"{(owners.Length == 1 ? "does" : "do")} not answer. Nothing was sent or kept by {directory.Self}.",
            others.Count > 0
                ? "Submit again when it is back, with the same key; or, if it was never submitted before, "
                    + $"under a key of a region that answers: {others[0]}/ANYTHING."
                : "Submit again when a region of its residency is back, or give it a wider placement.residency.",
            retryAfter: TimeSpan.FromSeconds(2));
    }

    /// <summary>
    /// Records at the key's home region which job has the key. The same key with another residency is then a conflict,
    /// not a second job. The home region learns only the job's id.
    /// </summary>
    private async Task HoldKey(string key, RegionId home, RegionId owner, CancellationToken cancel)
    {
        var there = JobIds.FromKey(home, caller.Team, JobIntake.Endpoint, key);
        var here = JobIds.FromKey(owner, caller.Team, JobIntake.Endpoint, key);
        try
        {
            await asker.Ask<Ack>(Address.Of(there), new HoldKey(there, here), cancel);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.Conflict)
        {
            throw LeptonException.Of(
                ProblemCodes.IdempotencyKeyReused,
                e.Message,
                e.Problem.Hint ?? "Use a new key for another spec.",
                inner: e);
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.RegionUnreachable)
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"Idempotency-Key '{key}' belongs to {home}, which does not say whether it is free: "
                + $"{e.Message} Nothing was sent to {owner}.",
                $"Submit again when {home} is back, with the same key; or, if it was never submitted before, "
                + $"under a key of a region of its residency: {owner}/ANYTHING.",
                retryAfter: e.RetryAfter,
                inner: e);
        }
    }

    private static HashSet<RegionId> Answering(IReadOnlyList<FleetPicture.RegionAnswer> answers) =>
        [.. answers.Where(r => r.View is not null).Select(r => r.Region)];
}
