using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Server;

/// <summary>Reads from the grains of this region, and turns their failures into errors of the API.</summary>
internal sealed class OwnGrains(RegionDirectory directory, IGrainFactory grainFactory)
{
    /// <param name="cursor">The cursor that the read passes on, if it has one.</param>
    public async Task<T> Read<T>(Func<IGrainFactory, Task<T>> read, string? cursor = null)
    {
        try
        {
            return await read(grainFactory);
        }
        catch (ArgumentException e) when (cursor is not null)
        {
            throw BadCursor(cursor, e);
        }
        catch (StoreUnavailableException e)
        {
            throw StoreFailure(e);
        }
        catch (Exception e) when (e is TimeoutException or OrleansException)
        {
            throw MachineAsker.Unreachable(directory.Self, e.Message);
        }
    }

    public static LeptonException BadCursor(string? cursor, ArgumentException cause) => LeptonException.Of(
        ProblemCodes.BadParameter,
        $"cursor '{cursor}' does not belong to this list.",
        "Begin again without a cursor.",
        inner: cause);

    public static LeptonException StoreFailure(StoreUnavailableException cause) => LeptonException.Of(
        ProblemCodes.StoreUnavailable,
        cause.Message,
        "Try again. The region's log says why its store failed.",
        inner: cause);
}
