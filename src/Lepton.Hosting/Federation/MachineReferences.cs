using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Hosting;

/// <summary>
/// References to machine grains. What a kind of grain is called is looked up once: done for each message it was a tenth of the cost of sending it.
/// </summary>
internal sealed class MachineReferences
{
    private static readonly int Kinds = Enum.GetValues<ActorKind>().Length;

    private readonly Names?[] _names = new Names?[Kinds];

    /// <summary>The last ones made, by their hash: most messages go to a machine that has just had one.</summary>
    private readonly Made?[] _made = new Made?[1024];

    public IMachineGrain Grain(IGrainFactory grains, Address to)
    {
        ref var place = ref _made[(uint)HashCode.Combine(to.Kind, to.Key) % _made.Length];
        if (place is { } made && made.To == to && made.By == grains) return made.Grain;
        var grain = Make(grains, to);
        place = new Made(grains, to, grain);
        return grain;
    }

    private IMachineGrain Make(IGrainFactory grains, Address to)
    {
        if ((uint)to.Kind < (uint)Kinds && _names[(int)to.Kind] is { } names)
        {
            return (IMachineGrain)grains.GetGrain(GrainId.Create(names.Grain, to.Key), names.Interface);
        }

        var first = grains.GetMachine(to);
        _names[(int)to.Kind] = new Names(first.GetGrainId().Type, ((GrainReference)first).InterfaceType);
        return first;
    }

    private sealed record Made(IGrainFactory By, Address To, IMachineGrain Grain);

    private sealed record Names(GrainType Grain, GrainInterfaceType Interface);
}
