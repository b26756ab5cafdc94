using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Asks seats and mirrors who holds buddy jobs, and how those are.</summary>
internal sealed class HoldingPicture(RegionDirectory directory, MachineAsker asker)
{
    /// <param name="only">Null: all homes.</param>
    public async Task<HoldingDetail[]> All(RegionId? only, CancellationToken cancel) => await Task.WhenAll(
        (await asker.Holdings()).Where(holding => only is null || holding.Home == only)
            .OrderBy(holding => holding.Home.Value, StringComparer.Ordinal)
            .Select(async holding => DetailOf(holding, await Mirror(holding.Holder, holding.Home, cancel))));

    /// <summary>The result is null if the region does not answer, or has left the fleet.</summary>
    public async Task<MirrorView?> Mirror(RegionId host, RegionId home, CancellationToken cancel) =>
        directory.RegionIds().Contains(host)
            ? await asker.Try<MirrorView>(BuddyRoutes.Mirror(host, home), new DescribeMirror(), cancel)
            : null;

    public async Task<int> WaitingAtStandIns(RegionId host, CancellationToken cancel)
    {
        var standIns = StandIns.At(host, await asker.Holdings());
        var views = await Task.WhenAll(standIns.Select(at => asker.Try<RegionView>(at, AskRegion.Now, cancel)));
        return views.Sum(view => view?.Summary.Pending ?? 0);
    }

    public async Task<Quorum> Seats(CancellationToken cancel)
    {
        var seats = directory.All.Select(member => member.Region).ToList();
        var words = await Task.WhenAll(seats.Select(s => asker.Try<SeatWord>(Address.Seat(s), new AskSeat(), cancel)));
        var answers = seats.Zip(words).Where(s => s.Second is not null).ToDictionary(s => s.First, s => s.Second!);
        var voters = answers.Values.Aggregate(
            new VoterList(Epoch.None, 0, [.. seats]),
            (newest, word) => word.Voters.IsNewerThan(newest) ? word.Voters : newest);
        return new Quorum(voters, answers);
    }

    /// <param name="view">What the holder says; null: it does not answer.</param>
    public static HoldingDetail DetailOf(Holding known, MirrorView? view)
    {
        var holding = view?.Holding is { } told && told.Epoch > known.Epoch ? told : known;
        var isServed = view is { IsServing: true };
        return new HoldingDetail
        {
            Home = holding.Home.Value,
            Holder = holding.Holder.Value,
            Buddy = holding.Buddy?.Value,
            State = !isServed ? HoldingDetail.Unavailable
                : holding.Buddy is null ? HoldingDetail.Alone
                : HoldingDetail.Copied,
            Epoch = holding.Epoch.Value,
            IsEvacuated = holding.IsEvacuated,
            Candidate = view?.Candidate?.Value,
            RowsBehind = view?.RowsBehind,
            FilesBehind = view?.FilesBehind,
            LagSeconds = view is null ? null : Math.Round(view.Lag.TotalSeconds, 1),
            Message = view is null ? $"{holding.Holder} does not answer."
                : view.Trouble ?? (isServed ? null : $"{holding.Holder} is getting ready to serve them."),
        };
    }
}
