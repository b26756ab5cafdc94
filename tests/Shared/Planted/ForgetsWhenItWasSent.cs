using Lepton.Model;
using Lepton.Simulation.Faults;

namespace Lepton.Tests.Shared.Planted;

/// <summary>
/// Owners do not say which store of the other region an attempt was sent to, so that a region runs again what it has
/// run and lost. Breaks rule 3.
/// </summary>
public sealed class ForgetsWhenItWasSent : Sabotage
{
    internal override Message? Arriving(Address to, Message message) =>
        message is GuestOffer offer ? offer with { Run = offer.Run with { SentUnder = Epoch.None } } : message;
}
