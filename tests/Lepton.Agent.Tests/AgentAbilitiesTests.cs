using Lepton.Model;

namespace Lepton.Agent.Tests;

public sealed class AgentAbilitiesTests
{
    [Fact]
    public void The_agent_reports_every_ability_that_a_task_can_need_unless_it_takes_a_marked_volume() =>
        Assert.Equal([Ability.SharedCheckpoints], TaskNeeds.AllOfAgents.Except(AgentAbilities.All));
}
