using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Empties a region, and undoes that. Each call takes the step that is due, so it can be repeated.</summary>
internal sealed class EvacuationTopic(
    Caller caller,
    RegionDirectory directory,
    MachineAsker asker,
    HoldingPicture holdings,
    RegionDrain drain,
    JobListTopic jobs,
    Dependents dependents)
{
    private const int JobsShown = 20;

    public async Task<Evacuation> EvacuateAsync(
        string region, TimeSpan? deadline, bool dryRun, CancellationToken cancel)
    {
        NodeTopic.RequireDeadline(deadline);
        var (id, view) = await Look(region, cancel);
        var closes = await Store(view, isEvacuated: true, dryRun, cancel);
        if (closes && !dryRun) (_, view) = await Look(region, cancel);
        var drained = await drain.Drain(view, deadline, dryRun, cancel);
        var holding = (await holdings.All(id, cancel)).FirstOrDefault();
        var canMove = holding is not null && (holding.Holder != region || !view.Summary.Buddies.IsDefaultOrEmpty);

        // An evacuated home gets no lease, so its jobs stay until its nodes are empty.
        var isEmpty = drained.Count == 0 && AttemptsOn(view) == 0;
        var asks = isEmpty && canMove && !holding!.IsEvacuated;
        if (asks && !dryRun) await Wish(id, true, cancel);
        var hasMoved = holding is { IsEvacuated: true, State: not HoldingDetail.Unavailable }
            && holding.Holder != region;
        var plain = await jobs.ListJobsAsync(
            new JobFilter { Owner = ListSources.PlainOf(id), LiveOnly = true, Limit = JobsShown }, cancel);
        var warnings = await Warnings(id, cancel);
        warnings.AddRange(await dependents.OfRegion(id));
        if (holding is not null && !canMove) warnings.Add($"{id} names no buddies, so its buddy jobs cannot move.");
        var (isOpen, machines) = (closes && dryRun, view.Summary.RentedMachines);
        return Report(id, view, drained, holding) with
        {
            IsDone = isEmpty && !isOpen && machines == 0 && (hasMoved || !canMove),
            HasNextStep = asks || isOpen || (dryRun && drained.Count > 0),
            Message = drained.Count > 0 ? $"Draining {Counted.Of(drained.Count, "node")}."
                : !isEmpty ? $"Waiting for {Counted.Of(AttemptsOn(view), "attempt")} to end."
                : isOpen ? $"{id} is empty, and would stop taking work."
                : machines > 0 ? $"Waiting for its pools to give back {Counted.Of(machines, "machine")}."
                : hasMoved || !canMove ? $"{id} is evacuated: its nodes are empty."
                : Handover(holding!),
            PlainJobs = plain.Items,
            PlainJobCount = plain.Total,
            Warnings = [.. warnings],
        };
    }

    public async Task<Evacuation> ResumeAsync(string region, bool dryRun, CancellationToken cancel)
    {
        var (id, view) = await Look(region, cancel);
        var holding = (await holdings.All(id, cancel)).FirstOrDefault();

        // A wish that no majority has decided yet is taken back too.
        if (holding is not null && !dryRun) await Wish(id, false, cancel);
        var resumed = await drain.Undo(view, dryRun, cancel);

        // The nodes resume first, or the pools would rent for the tasks that wait for them.
        var isClosed = await Store(view, isEvacuated: false, dryRun, cancel) && dryRun;
        var isHome = holding is null
            || (holding is { IsEvacuated: false, State: not HoldingDetail.Unavailable } && holding.Holder == region);
        return Report(id, view, resumed, holding) with
        {
            IsDone = isHome && !isClosed && resumed.Count == 0,
            HasNextStep = isClosed || holding?.IsEvacuated == true || (dryRun && resumed.Count > 0),
            Message = resumed.Count > 0 ? $"Resuming {Counted.Of(resumed.Count, "node")}."
                : isClosed ? $"{id} is evacuated, and would take work again."
                : isHome ? $"{id} takes work again."
                : holding!.IsEvacuated ? "Waiting for a majority of the voters to agree."
                : $"Waiting for the buddy jobs to come home. {holding.Message}".TrimEnd(),
        };
    }

    private async Task<(RegionId Id, RegionView View)> Look(string region, CancellationToken cancel)
    {
        caller.RequireOperator("evacuate regions");
        var id = directory.RegionNamed(region);
        try
        {
            return (id, await asker.Ask<RegionView>(Address.Of(id), AskRegion.Now, cancel));
        }
        catch (LeptonException e) when (e.Code == ProblemCodes.RegionUnreachable)
        {
            var hint = $"It must run for this. If it is lost, see `lepton region takeover {id}`.";
            throw LeptonException.Of(e.Code, e.Message, hint, inner: e);
        }
    }

    /// <summary>Returns whether the region's stored state was different.</summary>
    private async Task<bool> Store(RegionView view, bool isEvacuated, bool dryRun, CancellationToken cancel)
    {
        if (view.Summary.IsEvacuated == isEvacuated) return false;
        var order = new Evacuate(isEvacuated) { Number = view.EvacuationNumber.GetValueOrDefault() + 1 };
        if (!dryRun) await asker.Ask<Ack>(Address.Of(view.Summary.Region), order, cancel);
        return true;
    }

    /// <summary>A holder that is changing does not answer. The next step asks again.</summary>
    private Task<MirrorView?> Wish(RegionId home, bool isOn, CancellationToken cancel) =>
        asker.Try<MirrorView>(BuddyRoutes.Mirror(home, home), new Evacuate(isOn), cancel);

    private static int AttemptsOn(RegionView view) =>
        view.Nodes.Where(node => node.Phase != NodePhase.Lost).Sum(node => node.Attempts);

    private static string Handover(HoldingDetail holding) => holding switch
    {
        { IsEvacuated: false } => "Waiting for a majority of the voters to agree.",
        { Buddy: null, Candidate: { } next } => $"Copying the buddy jobs to {next}.",
        { Buddy: null } => $"Waiting for a buddy. {holding.Message}".TrimEnd(),
        { FilesBehind: > 0 and var files } => $"Copying {Counted.Of(files, "file")} to {holding.Buddy}.",
        _ => "Handing the buddy jobs over.",
    };

    private static Evacuation Report(RegionId id, RegionView view, List<NodeId> nodes, HoldingDetail? holding) => new()
    {
        Region = id.Value,
        IsDone = false,
        HasNextStep = false,
        Message = "",
        Nodes = [.. nodes.Select(node => node.ToString())],
        Attempts = AttemptsOn(view),
        Holding = holding,
        PlainJobs = [],
        PlainJobCount = 0,
        Warnings = [],
    };

    /// <summary>An evacuation moves only the region's own jobs. What it keeps for others moves when it stops.</summary>
    private async Task<List<string>> Warnings(RegionId id, CancellationToken cancel)
    {
        var (all, warnings) = (await asker.Holdings(), new List<string>());
        foreach (var other in all.Where(holding => holding.Home != id))
        {
            if (other.Holder == id)
            {
                warnings.Add($"{id} stands in for {other.Home}, and those jobs stay. When it is switched off, "
                    + (other.Buddy is { } buddy ? $"{buddy} takes them over." : "nobody serves them."));
            }
            else if (other.Buddy == id)
            {
                warnings.Add($"{id} has the copy of the buddy jobs of {other.Home}. When it is switched off, they "
                    + $"are in {other.Holder} only, until another buddy has them.");
            }
        }

        if (!all.IsEmpty && !(await holdings.Seats(cancel)).HasMajorityWithout(id))
        {
            warnings.Add($"Without {id} no majority of the voters is left. Buddy jobs that it holds or has the "
                + "copy of would not be served until it is back.");
        }

        return warnings;
    }
}
