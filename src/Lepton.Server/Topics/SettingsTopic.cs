using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>Changes the settings of a running region.</summary>
internal sealed class SettingsTopic(
    Caller caller,
    RegionDirectory directory,
    MachineAsker asker,
    PeerAsker peers,
    FleetPicture fleet,
    IRegionSettings? regionSettings,
    Dependents dependents)
{
    public async Task<SettingsChange> ApplySettingsAsync(string file, bool dryRun, CancellationToken cancel)
    {
        var change = await Apply(file, dryRun, cancel);
        fleet.Expire();
        return change;
    }

    /// <summary>Turns the errors of a file into a refusal.</summary>
    public static LeptonException Invalid(InvalidDataException wrong, string file)
    {
        var lines = wrong.Message.Split(Environment.NewLine);
        return LeptonException.Of(
            ProblemCodes.InvalidSpec,
            lines.Length == 1 ? lines[0] : $"{file} has {lines.Length} errors.",
            errors: [.. lines.Select(line => new ProblemError { Message = line })]);
    }

    /// <summary>Only the region knows which queues are in use, so it tries new settings first.</summary>
    public Task Try(RegionSettings next, CancellationToken cancel) =>
        asker.Ask<Ack>(Address.Of(directory.Self), new TakeSettings(next, IsTrial: true), cancel);

    /// <summary>Returns what is valid in new settings of this region, and probably not meant.</summary>
    public async Task<ImmutableArray<string>?> Warnings(RegionSettings next, CancellationToken cancel)
    {
        if (await asker.Try<RegionView>(Address.Of(directory.Self), AskRegion.Now, cancel) is not { } view) return null;
        var devices = view.Nodes.OrEmpty().SelectMany(node => node.Devices.OrEmpty()).Select(state => state.Device);
        ImmutableArray<string>? warnings = QuotaWarnings.Of(next, devices, view.Peers.OrEmpty());
        var kept = next.Queues.OrEmpty().Select(queue => queue.Name).DefaultIfEmpty(QueueSettings.DefaultName);
        foreach (var removed in view.Queues.OrEmpty().Select(queue => queue.Name).Except(kept))
        {
            warnings = [.. warnings ?? [], .. await dependents.OfQueue(removed)];
        }

        return warnings;
    }

    private async Task<SettingsChange> Apply(string file, bool dryRun, CancellationToken cancel)
    {
        if (!caller.IsOperator)
        {
            throw LeptonException.Of(
                ProblemCodes.NotAllowed, $"{caller.Name} may not change the settings of a region.", "Ask an admin.");
        }

        var named = SettingsFile.Parse(file, "file").Root?.Text("region");
        var region = named is null ? directory.Self : directory.RegionNamed(named);
        if (region != directory.Self)
        {
            try
            {
                return await peers.Ask(region, (peer, c) => peer.ApplySettingsAsync(file, dryRun, c), cancel);
            }
            catch (LeptonException refused) when (refused.Code == ProblemCodes.NotAllowed)
            {
                throw LeptonException.Of(
                    ProblemCodes.NotAllowed,
                    $"The file is that of {region}, which does not take it through {directory.Self}.",
                    $"Ask {region} itself: --server {directory.EndpointOf(region).Http}, or on its own machine. "
                    + "With signIn, regions pass settings on for an admin.",
                    inner: refused);
            }
        }

        if (regionSettings is null)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"The settings of {directory.Self} cannot change while it runs.",
                "Change them where its silo is started, and restart it.");
        }

        var (change, next) = regionSettings.Read(file);
        if (dryRun) change = change with { Scheduling = SchedulingMap.Of(next) };
        change = change with { Warnings = await Warnings(next, cancel) };
        if (change.Changes.IsEmpty) return change with { DryRun = dryRun };
        var lasting = change.Changes.Where(c => c.NeedsRestart).Select(c => c.Field).ToList();
        if (lasting.Count > 0 && !dryRun)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"{string.Join(", ", lasting)} cannot change while {region} runs. Nothing was changed.",
                "Write it into the region's own file and restart the region; to apply the rest alone, leave "
                + "it here as it is.");
        }

        await Try(next, cancel);
        if (dryRun) return change with { DryRun = true };
        await regionSettings.Apply(file, caller.Name, cancel);
        return change;
    }
}
