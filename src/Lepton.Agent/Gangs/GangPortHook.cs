using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Gangs;

/// <summary>Keeps the first member of a gang from starting while the port at which all meet is in use.</summary>
internal sealed class GangPortHook(Assignment assignment) : IAttemptHook
{
    public Task Reserve(Reservation reservation, CancellationToken cancel)
    {
        if (GangVariables.Of(assignment) is { IsFirst: true, Port: > 0 } gang && !GangPorts.IsFree(gang.Port))
        {
            throw new PreparationException($"Somebody else listens on port {gang.Port}, where the gang was to meet.")
            {
                MayWorkLater = true,
            };
        }

        return Task.CompletedTask;
    }
}
