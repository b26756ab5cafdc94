using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Wire;

/// <summary>The client names the states by itself, without the server's types: they must be the same.</summary>
public sealed class TaskStatesTests
{
    [Fact]
    public void Knows_every_state_in_order() => Assert.Equal(Enum.GetNames<TaskPhase>(), TaskStates.All);

    [Fact]
    public void Knows_what_is_in_flight() =>
        Assert.Equal(Enum.GetValues<TaskPhase>().Where(p => p != TaskPhase.Pending && !p.IsTerminal()).Select(p => p.ToString()), TaskStates.InFlight);

    [Fact]
    public void Knows_which_states_are_final()
    {
        foreach (var phase in Enum.GetValues<TaskPhase>()) Assert.Equal(phase.IsTerminal(), TaskStates.IsOver(phase.ToString()));
        Assert.False(TaskStates.IsOver("Dreaming"));
        Assert.Equal(["Succeeded", "Failed", "Cancelled"], Enum.GetNames<JobPhase>().Where(TaskStates.IsJobOver));
    }
}
