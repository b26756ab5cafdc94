using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <content>
/// Which copies of tasks count is written before anybody hears of it, so no restart chooses others. The rest is cancelled
/// as single tasks are.
/// </content>
public sealed partial class JobMachine
{
    /// <summary>Comparisons that the region was told of, or is being told of, by this activation.</summary>
    private readonly HashSet<int> _compared = [];

    /// <summary>Comparisons that it was asked to take out again, because they can decide nothing any more.</summary>
    private readonly HashSet<int> _needless = [];

    private void KeepChoice(Effects effects)
    {
        var chosen = _progress!.Accepted;
        if (chosen.Length == _row!.Accepted.OrEmpty().Length) return;
        var others = chosen.Except(_row.Accepted.OrEmpty()).SelectMany(i => _progress.OpenBeside(i))
            .Where(i => !JobMaps.IsWorking(_row, i)).ToImmutableArray();
        _row = _row with { Accepted = chosen };
        effects.Save();
        if (!others.IsEmpty && !_row.CancelAsked) AskRegionToWithdraw(others, SendMode.Owed, effects, superseded: true);
    }

    /// <summary>A copy, or a comparison, is over: what has to be compared now, and what need not be any more.</summary>
    private void CompareBeside(int index, Effects effects)
    {
        AnnounceComparisons(_progress!.WantedBeside(index), effects);
        WithdrawNeedless(_progress.NeedlessBeside(index), effects);
    }

    /// <summary>Several tasks were cancelled: the same for all.</summary>
    private void CompareAnew(Effects effects)
    {
        AnnounceComparisons(_progress!.Wanted(), effects);
        WithdrawNeedless(_progress.Needless(), effects);
    }

    private void WithdrawNeedless(ImmutableArray<int> needless, Effects effects)
    {
        var news = needless.Where(_needless.Add).ToImmutableArray();
        if (!news.IsEmpty) AskRegionToWithdraw(news, SendMode.UntilAnswered, effects);
    }

    /// <summary>Tells the region which comparisons may start, each with the two files that it reads.</summary>
    private void AnnounceComparisons(ImmutableArray<int> wanted, Effects effects)
    {
        var (ranges, reads) = (ImmutableArray.CreateBuilder<ReadyRange>(), ImmutableArray.CreateBuilder<UpstreamOutput>());
        foreach (var index in wanted)
        {
            if (_row!.CancelledIndexes.OrEmpty().Contains(index) || !_compared.Add(index)) continue;
            var group = _row.Spec.GroupOf(index);
            ranges.Add(new ReadyRange(group.Name, index, 1));
            reads.Add(new UpstreamOutput(group.Name, index - group.First, _progress!.ReadBy(index)));
        }

        if (ranges.Count == 0) return;
        var ready = new JobReady(job, _row!.Spec, _row.SubmittedAt, ranges.ToImmutable(), reads.ToImmutable());
        _announced.Add(ready);
        effects.Send(Address.Of(self), ready, SendMode.UntilAnswered);
    }
}
