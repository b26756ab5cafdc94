using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Orleans;
using Orleans.Runtime;

namespace Lepton.Grains.Queries;

/// <summary>What the region knows of tasks that is worth no write: that they run, and why they wait.</summary>
internal sealed class LivePicture(IGrainFactory grains, string regionKey)
{
    public Task<Reply> Of(ImmutableArray<TaskId> tasks) => Ask(new AskOverlay(tasks));

    public async Task<Reply> Ask(Message question)
    {
        try
        {
            return await grains.GetGrain<IRegionGrain>(regionKey).Ask(question);
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            return new Unanswered(error.Message);
        }
    }
}
