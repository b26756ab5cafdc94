using Lepton.Contracts;
using Lepton.Grains.Placement;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.StateMachines.Inspecting;
using Orleans.Concurrency;

namespace Lepton.Grains.Inspecting;

/// <summary>Gathers what the view of a machine needs. It wakes no job, task or node.</summary>
[AtHome, Reentrant]
internal sealed class ViewGrain(GrainSetup setup, IClusterMembershipService members) : Grain, IViewGrain
{
    /// <summary>A view does not wait longer for the seat of a region that may be lost.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    private RegionId Self => setup.Settings.Region;

    public async Task<(Inspection State, GrainView View)> Show(ActorKind kind, string key, ViewPage page)
    {
        var state = await Inspect(kind, key);
        var messages = await new RecentMessages(GrainFactory, members, setup.Clock).Of(state.At, page);
        var view = await ViewOf(state, page);
        return (state, view with
        {
            Tables = view.Tables.Add(messages),
            Edges = [.. view.Edges, .. await ToCoordinator(kind, view)],
        });
    }

    private static Row? RowOf(Inspection state) => state.Memory?.Row ?? state.Stored?.Row;

    private Task<Inspection> Inspect(ActorKind kind, string key) =>
        GrainFactory.GetGrain<IInspectorGrain>(0).Inspect(kind, key);

    private async Task<GrainView> ViewOf(Inspection state, ViewPage page)
    {
        var (at, row) = (state.At, RowOf(state));
        var active = state.Silo is null ? null : GrainFactory.GetMachine(at).AsReference<IViewedGrain>();
        var view = (at.Kind, row) switch
        {
            (ActorKind.Region or ActorKind.Node, _) when active is not null => await active.Show(page),
            (_, NodeRow node) => new NodeInspection(node, null).Show(page),
            (_, JobRow job) => await OfJob(at, job, page),
            (_, GuestRow guest) => TaskInspection.Show(guest, Self, await Live(Address.Of(Self), guest.Attempt.Task)),
            (ActorKind.Task, _) => await OfTask(at, row as TaskRow, page),
            (ActorKind.Coordinator, _) when active is not null => await OfCoordinator(at, active, page),
            _ => null,
        };
        return view ?? GrainView.Empty;
    }

    private async Task<GrainView> OfJob(Address at, JobRow job, ViewPage page)
    {
        var flights = job.EndedAt is null ? await Ask<FlightStates>(RegionOf(job.Job), new AskFlights()) : null;
        var inspection = new JobInspection(job, flights?.Items ?? [], page);
        var tasks = await Task.WhenAll(inspection.Needed.Select(
            index => Inspect(ActorKind.Task, BuddyRoutes.Beside(at.Key, $"{new TaskId(job.Job, index)}"))));
        return inspection.Show(tasks.Select(RowOf).OfType<TaskRow>().ToDictionary(row => row.Task.Index));
    }

    private async Task<GrainView?> OfTask(Address at, TaskRow? row, ViewPage page)
    {
        var home = BuddyRoutes.AtHome(at);
        if (!TaskId.TryParse(home.Key, out var task) || task.Owner != home.Region) return null;
        var job = RowOf(await Inspect(ActorKind.Job, BuddyRoutes.Beside(at.Key, $"{task.Job}"))) as JobRow;
        if (job is null || task.Index >= job.Spec.TaskCount) return null;
        var live = await Live(RegionOf(task.Job), task);
        var why = live?.Phase == TaskPhase.Pending
            ? await Ask<Explained>(RegionOf(task.Job), new ExplainTask(task))
            : null;
        return TaskInspection.Show(task, job.Spec.Name, row, live, why?.Explanation, page);
    }

    private async Task<GrainView?> OfCoordinator(Address at, IViewedGrain active, ViewPage page)
    {
        if (await Ask<CoordinatorView>(at, new AskCoordinator()) is not { } view) return null;
        return CoordinatorInspection.Show(
            view, await Task.WhenAll(view.Voters.Regions.Select(Vote)), await active.Shares(), page);
    }

    private async Task<SeatWord?> Vote(RegionId region)
    {
        var word = Ask<SeatWord>(Address.Seat(region), new AskSeat());
        return await TaskWait.EndsWithin(word, s_patience, setup.Clock) ? await word : null;
    }

    /// <summary>A region and a coordinator have all regions as their neighbours.</summary>
    private async Task<IEnumerable<ViewEdge>> ToCoordinator(ActorKind kind, GrainView view)
    {
        var fleet = setup.Now.Fleet;
        if (fleet.Length < 2) return [];
        var seat = await setup.Store.Read(SeatRow.KeyOf(Self), CancellationToken.None);
        if (seat?.Value.Row is not SeatRow { Leader: { } leader }) return [];
        var regions = kind is ActorKind.Region or ActorKind.Coordinator
            ? fleet.Select(Vertices.Of)
            : view.Edges.Select(edge => edge.To).Where(vertex => vertex.Grain.Kind == ActorKind.Region);
        return regions.Select(region => new ViewEdge(region, Vertices.Coordinator(leader)));
    }

    /// <summary>The region machine that schedules a job which this region holds.</summary>
    private Address RegionOf(JobId job) => BuddyRoutes.At(Self, Address.Of(job.Owner));

    private async Task<Overlay?> Live(Address region, TaskId task) =>
        (await Ask<Overlays>(region, new AskOverlay([task])))?.Items.FirstOrDefault();

    private async Task<T?> Ask<T>(Address to, Message message)
        where T : Reply => await setup.Gateway.Ask(to, message, CancellationToken.None) as T;
}
