using Lepton.Contracts;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Hosting;

/// <summary>
/// Tells the grain calls of another region on this machine from those of programs, for the audit log. It gives no
/// rights: whoever is connected could say the same.
/// </summary>
public static class RegionCalls
{
    private const string PassedOn = "lepton-passed-on";

    /// <summary>Whether the call that is being served, with this message, is one of another region.</summary>
    public static bool IsOfRegion(Message message) =>
        IsWish(message) ? RequestContext.Remove(PassedOn) : RegionSpeech.Knows(message);

    internal static Task<Reply> Ask(IMachineGrain machine, Message message) =>
        IsWish(message) ? PassOn(machine, message) : machine.Ask(message);

    private static async Task<Reply> PassOn(IMachineGrain machine, Message wish)
    {
        RequestContext.Set(PassedOn, true);
        return await machine.Ask(wish);     // what is set ends with this method
    }

    /// <summary>Changes that people ask for. The region that passes one on has noted it.</summary>
    private static bool IsWish(Message message) => message is
        SubmitJob or HoldKey or CancelJob or CancelOne or CancelSome or MoveTask or HoldNode or RepairNode
        or MakePlan or DecidePlan or ShareKeys or ShareSecrets or Evacuate or ForceHolding;
}
