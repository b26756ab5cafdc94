using Lepton.Client;

namespace Lepton.EndToEnd.Tests;

/// <summary>A running fleet as its users reach it, through its first region.</summary>
internal interface IFleet
{
    string Home { get; }

    Uri Server { get; }

    ILepton Client();

    Task Eventually(string what, Func<ILepton, Task<bool>> holds);
}
