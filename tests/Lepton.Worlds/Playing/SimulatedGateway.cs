using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server;
using Lepton.Simulation.World;

namespace Lepton.Worlds.Playing;

/// <summary>Runs the product's gateway inside a simulated silo, with all the checks of a submit.</summary>
internal sealed class SimulatedGateway(
    VirtualWorld world, Silo silo, RegionFiles files, Func<RegionId, SimulatedGateway> others) : IRegionGateway
{
    private static readonly long s_timeout = TimeSpan.FromSeconds(3).Ticks;

    private ((int Life, int Regions) Key, ClusterLepton Server)? _running;

    /// <summary>The server of the silo's present process.</summary>
    /// <exception cref="LeptonException">The silo is down.</exception>
    public ClusterLepton Server
    {
        get
        {
            if (!silo.Up) throw LeptonException.Of(ProblemCodes.ServerUnreachable, $"{silo.Region} is down.");
            var key = (silo.Life, files.Members.Count);
            if (_running is null || _running.Value.Key != key) _running = (key, Start());
            return _running.Value.Server;
        }
    }

    public Task<Reply> Ask(Address to, Message message, CancellationToken cancel)
    {
        var reply = new TaskCompletionSource<Reply>();
        var asked = message is ListSchedules ? new DescribeSchedule() : message;
        if (to.Region == silo.Region) silo.SendLocal(to, asked, Complete);
        else world.Ask(silo, world.SiloOf(to.Region), to, asked, s_timeout, Complete);
        return reply.Task.WaitAsync(cancel);

        void Complete(Reply answer)
        {
            if (message is SubmitJob sent && answer is JobAccepted) world.Client.Acknowledged(sent);
            reply.SetResult(message is ListSchedules list && answer is ScheduleDescription ? List(to, list) : answer);
        }
    }

    /// <summary>The grain of a schedule answers this from the store, not from its state machine.</summary>
    private SchedulesListed List(Address at, ListSchedules list)
    {
        var home = BuddyRoutes.HomeOf(at);
        var prefix = BuddyJobs.At(home is null ? "" : BuddyJobs.PrefixAt(at.Region, home.Value), ScheduleRow.Prefix);
        var rows = world.SiloOf(at.Region).Disk.Scan(new RowScan(prefix, LiveOnly: true)).OfType<ScheduleRow>()
            .Where(row => BuddyJobs.HomeOfRow(row.Key) == home && (list.Team is null || row.Spec.Tenant == list.Team));
        return new([.. rows]);
    }

    private ClusterLepton Start()
    {
        var directory = files.Now.ToDirectory();
        return new(
            SimulatedGrains.Of(silo.Disk),
            this,
            directory,
            new SiloTime(world, silo),
            _ => throw new NotSupportedException("Simulated programs have no logs."),
            region => others(region.Region).Server)
        {
            Settings = files,
            Pins = SimulatedData.Pin,
            Contents = SimulatedData.OpenFiles,
        };
    }
}
