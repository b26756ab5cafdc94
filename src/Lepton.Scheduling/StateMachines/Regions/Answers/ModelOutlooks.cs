using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Adds to a dry run the time and the price on each model of this region.</summary>
internal sealed class ModelOutlooks(ISpeedView state, GangModels gangs)
{
    public RegionOutlook AddTo(RegionOutlook outlook, TaskShape shape, Workload work, int queue, Moment now)
    {
        if (!outlook.CanEver || !shape.NeedsDevices || queue < 0) return outlook;
        var (members, options) = (work.LeastMembers, gangs.Fitting(shape, queue, work.LeastMembers, now));
        if (options.Length == 0) return outlook with { MixNote = MixNote(shape, work) };
        var models = Array.ConvertAll(options, option => (option.Looks!, On: option.Packed(members)));
        var knowsAny = models.Any(model => state.Estimator.Speed(work, model.On).Basis != SpeedBasis.Unknown);
        var ranked = options.Zip(state.Ranking.Tiers(shape, work, models, now))
            .OrderBy(one => (one.First.Preference, one.Second))
            .Select(one => (IsFree: IsFree(one.First, queue, members), Row: Of(one.First, work, knowsAny, now)))
            .ToList();
        outlook = outlook with { Models = [.. ranked.Select(one => one.Row)] };

        // The region's own figures are those of the model that the work would get.
        var taken = ranked.FirstOrDefault(one => one.IsFree, ranked[0]).Row;
        return knowsAny
            ? outlook with { Run = taken.Run ?? outlook.Run, UsdMicrosPerHour = taken.UsdMicrosPerHour }
            : outlook;
    }

    private string? MixNote(TaskShape shape, Workload work) =>
        work.LeastMembers == 1 || shape.MixesModels || state.Models.WithRentable(shape).Count < 2
            ? null
            : $"gang: no single model in {state.Self} can hold all {work.LeastMembers} members of "
                + $"{work.Template.Group}, so it mixes models there, and {ModelWords.SlowestSetsPace}";

    private bool IsFree(ModelOption option, int queue, int members) =>
        state.Admission.Admit(option.Shape, queue, members) is not null
        && members <= option.Nodes.Where(node => Placer.Takes(option.Shape, node))
            .Sum(node => GangSite.RoomOn(option.Shape, node, members));

    /// <param name="knowsAny">The length was learned on some model, so it says nothing of an untried one.</param>
    private ModelOutlook Of(ModelOption option, Workload work, bool knowsAny, Moment now)
    {
        var on = option.Packed(work.LeastMembers);
        var speed = state.Estimator.Speed(work, on);
        var isUntried = knowsAny && speed.Basis == SpeedBasis.Unknown;
        TimeSpan? run = !isUntried && state.Estimator.SecondsLeft(work, on, now.At) is { } seconds and < int.MaxValue
            ? TimeSpan.FromSeconds(Math.Round(seconds, 1))
            : null;
        var byBook = HourlyPrice.Of(option.Shape, state.Settings.Prices, option.Packed(1), 1);
        var price = HourlyPrice.OrOfPools(byBook, option.Shape, state.Settings.Prices, state.Ledger);
        return new(option.Model, run, price, speed.Basis.ToString(), speed.Runs);
    }
}
