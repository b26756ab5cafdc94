using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Checks what a job relies on in other regions and other jobs before it is stored.</summary>
internal sealed class OwnerCheck(RegionDirectory directory, FleetPicture fleet, JobFinder finder)
{
    /// <exception cref="LeptonException">The owner is too old for the job, or a job to wait for is unknown.</exception>
    public async Task Require(JobSpec spec, RegionId owner, CancellationToken cancel)
    {
        foreach (var other in spec.After?.Jobs ?? []) await finder.Describe(other, cancel);
        if (owner == directory.Self || JobNeeds.OfOwner(spec) is not { IsEmpty: false } needs) return;
        var summary = (await fleet.OfLately(cancel)).FirstOrDefault(answer => answer.Region == owner)?.Last;
        if (summary is null || Abilities.Lacking(summary.Abilities, needs) is not [var need, ..]) return;
        throw TooOld(owner, need);
    }

    public static LeptonException TooOld(RegionId region, string ability) => LeptonException.Of(
        ProblemCodes.Conflict, $"The silo of {region} lacks the ability {ability}.", $"Upgrade the silo of {region}.");
}
