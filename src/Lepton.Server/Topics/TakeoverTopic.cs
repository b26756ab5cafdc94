using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Gives the buddy jobs of a region to a survivor where no majority does, and says what that loses.</summary>
internal sealed class TakeoverTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    MachineAsker asker,
    FleetPicture fleet,
    HoldingPicture holdings,
    IRegionMembers? members)
{
    /// <summary>A mirror restarts when a region leaves the fleet. It is asked again for this long.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    public async Task<Takeover> TakeOverAsync(string region, bool force, string? to, CancellationToken cancel)
    {
        caller.RequireOperator("take regions over");
        var asksRegions = fleet.Now(cancel);
        var found = await Examine(region, cancel);
        var regions = await asksRegions;
        var home = found.Holding.Home;
        var target = found.IsServed ? null : to is null ? found.Best : Named(to, found);
        var report = new Takeover
        {
            Holding = HoldingPicture.DetailOf(found.Holding, found.Mirrors.GetValueOrDefault(found.Holding.Holder)),
            IsForced = false,
            ComesByItself = found.ComesByItself,
            Message = found.Outlook(),
            To = target?.Value,
            Removed = [],
            Losses = [],
            Warnings = [],
        };
        if (force) RequireNeed(found, to, target);
        if (target is not { } taker) return found.IsServed ? report : report with { Losses = [found.WithoutCopy()] };

        var lost = found.Lost.Intersect(directory.RegionIds()).ToList();
        var kept = lost.ToDictionary(gone => gone, gone => WhyKept(gone, force));
        if (force && kept.Values.Any(why => why is not null)) RequireNoOtherAuthority(regions);
        if (force)
        {
            report = report with { Holding = await Force(found, taker, cancel), IsForced = true };
            report = report with { Message = $"{taker} holds the buddy jobs of {home} now, in one region only." };

            // A buddy's authority may change the fleet only once it is the holder.
            foreach (var gone in lost.Where(gone => kept[gone] is not null)) kept[gone] = WhyKept(gone, true);
        }

        var warnings = lost.Where(gone => kept[gone] is not null).Select(gone =>
            $"{gone} cannot be removed from the fleet: {kept[gone]} Make sure that it is stopped. If it is only cut "
            + "off, it may serve the same jobs, and what it accepts is dropped later.").ToList();
        foreach (var gone in lost.Where(gone => force && kept[gone] is null))
        {
            if (await KeepAudit(gone, cancel) is { } warning) warnings.Add(warning);
        }

        if (!found.Seats.HasMajority) warnings.Add("The jobs get a new buddy only when a majority can vote again.");
        return report with
        {
            Removed = [.. lost.Where(gone => kept[gone] is null).Select(gone => gone.Value)],
            Losses = [found.LossAt(taker), .. lost.Select(gone => PlainLoss(gone, regions))],
            Warnings = [.. warnings],
        };
    }

    private async Task<TakeoverCase> Examine(string region, CancellationToken cancel)
    {
        var asksSeats = holdings.Seats(cancel);
        var holding = (await asker.Holdings()).FirstOrDefault(known => known.Home.Value == region)
            ?? throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"{directory.RegionNamed(region)} has no buddy jobs, so nothing can be taken over.",
                $"If it is lost for good: lepton region remove {region} --force");
        var hosts = HostsOf(holding).ToList();
        var views = await Task.WhenAll(hosts.Select(host => holdings.Mirror(host, holding.Home, cancel)));
        var seats = await asksSeats;
        var known = views.Select(view => view?.Holding).Concat(seats.Words.Values.Select(w => w.Held.Of(holding.Home)));
        return new TakeoverCase(
            known.OfType<Holding>().Prepend(holding).MaxBy(one => one.Epoch.Value)!,
            hosts.Zip(views).Where(m => m.Second is not null).ToDictionary(m => m.First, m => m.Second!),
            seats);
    }

    /// <summary>Rows are only ever sent to these regions.</summary>
    private static IEnumerable<RegionId> HostsOf(Holding holding) =>
        holding.Buddies.Union([holding.Home, holding.Holder, holding.Buddy ?? holding.Holder]);

    private RegionId Named(string to, TakeoverCase found)
    {
        var target = directory.RegionNamed(to);
        if (found.Mirrors.ContainsKey(target)) return target;
        throw HostsOf(found.Holding).Contains(target)
            ? MachineAsker.Unreachable(target, "it cannot take the jobs")
            : LeptonException.Of(
                ProblemCodes.Conflict,
                $"{target} is no buddy of {found.Holding.Home}.",
                $"Choose one of: {string.Join(", ", HostsOf(found.Holding))}.");
    }

    private static void RequireNeed(TakeoverCase found, string? to, RegionId? target)
    {
        var hint = found.IsServed ? "A region that runs is emptied in order by `lepton region evacuate`."
            : found.ComesByItself && to is null ? $"Wait for that. To force it all the same, add --to {target}."
            : target is null ? "No region that answers has a copy. To give the jobs up, name a new holder with --to."
            : null;
        if (hint is not null) throw LeptonException.Of(ProblemCodes.Conflict, found.Outlook(), hint);
    }

    /// <summary>The takeover is done by now, so a failure is only a warning.</summary>
    private async Task<string?> KeepAudit(RegionId removed, CancellationToken cancel)
    {
        try
        {
            return await members!.KeepAudit(removed.Value, null, cancel);
        }
        catch (LeptonException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Removes a region, or only checks that it could. The result says why not.</summary>
    private string? WhyKept(RegionId region, bool removes)
    {
        if (members is null) return "The fleet has no certificates.";
        try
        {
            members.RequireRemovable(region.Value);
            return !removes || members.RemoveRegion(region.Value) ? null : "It has not joined by an invitation.";
        }
        catch (LeptonException refused) when (refused.Code == ProblemCodes.Conflict)
        {
            return refused.Message;
        }
    }

    private void RequireNoOtherAuthority(IEnumerable<FleetPicture.RegionAnswer> regions)
    {
        var able = regions.Where(r => r.View?.Certificate?.HoldsAuthority == true).Select(r => r.Region).ToList();
        if (able.Count == 0 || able.Contains(directory.Self)) return;
        throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"The lost region is removed first, and {directory.Self} does not hold the authority for that.",
            $"Ask {able[0]}, which does: give its address with --server.");
    }

    private async Task<HoldingDetail> Force(TakeoverCase found, RegionId target, CancellationToken cancel)
    {
        var (home, began) = (found.Holding.Home, time.GetTimestamp());
        var order = new ForceHolding(found.Mirrors[target].Holding?.Epoch ?? found.Holding.Epoch);
        while (true)
        {
            // The order names an epoch, so it is carried out at most once.
            var reply = await asker.Try<Reply>(BuddyRoutes.Mirror(target, home), order, cancel);
            var view = reply as MirrorView ?? await holdings.Mirror(target, home, cancel);
            var isLate = time.GetElapsedTime(began) > s_patience;
            if (view is { HasCopy: true, Holding: { } now } && now.Holder == target && now.Epoch > order.From)
            {
                if (view.IsServing || isLate) return HoldingPicture.DetailOf(now, view);
            }
            else if (isLate || view?.Holding?.Epoch > order.From)
            {
                throw LeptonException.Of(
                    isLate ? ProblemCodes.RegionUnreachable : ProblemCodes.Conflict,
                    isLate ? $"{target} has not confirmed the takeover." : "The holding has changed meanwhile.",
                    $"See how it stands: lepton region takeover {home}");
            }

            await Task.Delay(s_pause, time, cancel);
        }
    }

    private static string PlainLoss(RegionId lost, IEnumerable<FleetPicture.RegionAnswer> regions)
    {
        var live = regions.FirstOrDefault(answer => answer.Region == lost)?.Remembered?.View.PlainJobs;
        return $"The plain jobs of {lost} are lost with it, and so are the files of plain jobs that lie there."
            + (live is { } count ? $" It had {Counted.Of(count, "live plain job")} when it was last asked." : "");
    }
}
