using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists the queues of the regions.</summary>
internal sealed class QueueTopic(RegionDirectory directory, MachineAsker asker)
{
    public async Task<Page<QueueDetail>> ListQueuesAsync(string? region, CancellationToken cancel)
    {
        var asked = region is null ? directory.RegionIds() : [directory.RegionNamed(region)];
        var answers = await Task.WhenAll(asked.Select(r => QueuesOf(r, cancel)));
        ImmutableArray<MissingRegion> missing = [.. answers.Select(a => a.Missing).OfType<MissingRegion>()];
        ImmutableArray<QueueDetail> queues = [.. answers.SelectMany(a => a.Queues)];
        return new Page<QueueDetail>
        {
            Items = queues,
            Total = queues.Length,
            Truncated = !missing.IsEmpty,
            Missing = missing.IsEmpty ? null : missing,
        };
    }

    private async Task<(IEnumerable<QueueDetail> Queues, MissingRegion? Missing)> QueuesOf(
        RegionId region, CancellationToken cancel)
    {
        try
        {
            var states = await asker.Ask<QueueStates>(Address.Of(region), AskQueues.Now, cancel);
            var queues = states.Queues;
            foreach (var standIn in StandIns.At(region, await asker.Holdings()))
            {
                queues = queues.With(await asker.Try<QueueStates>(standIn, AskQueues.Now, cancel));
            }

            return (queues.Select(queue => QueueMap.Of(region, queue)), null);
        }
        catch (LeptonException e)
        {
            return ([], new MissingRegion { Region = region.Value, Why = e.Message });
        }
    }
}
