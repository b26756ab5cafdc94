using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Asks whether and where a job could start.</summary>
internal sealed class StartCheck(RegionDirectory directory, MachineAsker asker, FleetPicture fleet)
{
    /// <summary>
    /// Returns what the regions say of a job, or null if a recent view of the fleet is enough to accept it.
    /// </summary>
    public async Task<Outlooks?> AskIfInDoubt(JobSpec spec, RegionId owner, CancellationToken cancel)
    {
        if (PlainlyFits.Of(spec, owner, await fleet.OfLately(cancel))) return null;
        try
        {
            return await Ask(new AskOutlook(spec, []) { WithoutPosition = true }, owner, cancel);
        }
        catch (LeptonException)
        {
            // Without a verdict, the owner decides whether it accepts the job.
            return null;
        }
    }

    public Task<Outlooks> AskOutlooks(JobSpec spec, RegionId owner, CancellationToken cancel) =>
        Ask(new AskOutlook(spec, []), owner, cancel);

    /// <summary>Asks one region about a job that may run nowhere else.</summary>
    public Task<Outlooks> AskAlone(JobSpec spec, RegionId region, CancellationToken cancel) =>
        asker.Ask<Outlooks>(Address.Of(region), new AskOutlook(spec, []) { WithoutPosition = true }, cancel);

    private async Task<Outlooks> Ask(AskOutlook question, RegionId owner, CancellationToken cancel)
    {
        var asked = directory.RegionIds().Where(r => r != owner && question.Spec.Residency?.Allows(r) != false);
        var others = await Task.WhenAll(
            asked.Select(r => asker.Try<Outlooks>(Address.Of(r), question, cancel)));
        return await asker.Ask<Outlooks>(
            Address.Of(owner), question with { Told = [.. others.OfType<Outlooks>()] }, cancel);
    }
}
