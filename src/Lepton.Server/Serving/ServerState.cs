using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Watching;

namespace Lepton.Server;

/// <summary>Holds what all callers of one server share: its settings, connections and caches.</summary>
internal sealed class ServerState
{
    public ServerState(
        IGrainFactory grains,
        IRegionGateway gateway,
        RegionDirectory directory,
        TimeProvider time,
        ServerSettings settings)
    {
        (Grains, Directory, Time, Settings) = (grains, directory, time, settings);
        Asker = new MachineAsker(HolderGateway.Over(gateway, directory.Self, time));
        Fleet = new FleetPicture(Asker, directory, time);
        Intake = new JobIntake(directory, time);
        Outputs = new OutputIndex(time);
        Memory = new Lazy<PeerMemory>(() => new PeerMemory(Settings.MemoryFile));
        Hub = new Lazy<WatchHub>(NewHub);
        Journal = new Lazy<JournalFeed>(() => new JournalFeed(Settings.Streams));
    }

    /// <summary>Only the object initializer of the server replaces the settings, before the first call.</summary>
    public ServerSettings Settings { get; set; }

    public IGrainFactory Grains { get; }

    public RegionDirectory Directory { get; }

    public TimeProvider Time { get; }

    public MachineAsker Asker { get; }

    public FleetPicture Fleet { get; }

    public JobIntake Intake { get; }

    public OutputIndex Outputs { get; }

    public Lazy<PeerMemory> Memory { get; }

    public Lazy<WatchHub> Hub { get; }

    public Lazy<JournalFeed> Journal { get; }

    public ConcurrentDictionary<string, string> Disagreements { get; } = new(StringComparer.Ordinal);

    private WatchHub NewHub()
    {
        var streams = Settings.Streams
            ?? throw new NotSupportedException("This server has no stream provider, so it cannot be watched.");
        return new WatchHub(
            name =>
            {
                var region = Directory.EndpointOf(new RegionId(name));
                if (region.Region == Directory.Self) return new OwnRegion(Grains, streams, region, Time).Run;
                return new OtherRegion(cancel => AsThisRegion(region, cancel), region, Fleet, Time).Run;
            },
            () => [.. Directory.RegionIds().Select(r => r.Value)],
            Time);
    }

    /// <summary>All callers share one watch of a region, so it is opened with this region's own token.</summary>
    private async Task<ILepton> AsThisRegion(RegionEndpoint other, CancellationToken cancel)
    {
        if (Settings.IntroduceTo is { } introduce) await introduce(other.Region, cancel);
        return Settings.Peers(other, Settings.OwnToken is { } token ? await token(cancel) : null);
    }
}
