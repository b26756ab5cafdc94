using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Grains.Queries;

/// <summary>What the region knows of tasks that is worth no write: that they run, and why they wait.</summary>
internal sealed class LivePicture(IGrainFactory grains, string regionKey)
{
    public async Task<Reply> Of(ImmutableArray<TaskId> tasks)
    {
        try
        {
            return await grains.GetGrain<IRegionGrain>(regionKey).Ask(new AskOverlay(tasks));
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            return new Unanswered(error.Message);
        }
    }
}
