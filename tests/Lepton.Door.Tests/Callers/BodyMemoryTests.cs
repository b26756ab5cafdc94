namespace Lepton.Door.Tests.Callers;

public sealed class BodyMemoryTests
{
    private readonly BodyMemory _memory = new(600);

    [Fact]
    public void A_caller_gets_half_and_gets_it_again_after_its_release()
    {
        var ann = new BodyOwner("nlp", "nlp/ann");

        Assert.Equal(300, Fill(ann));
        _memory.Release(ann, 300);
        Assert.Equal(300, Fill(ann));
    }

    [Fact]
    public void Many_callers_of_one_team_leave_a_third_to_other_teams()
    {
        Assert.Equal(400, Enumerable.Range(0, 500).Sum(number => Fill(new("", $"address {number}"))));
        Assert.Equal(100, Fill(new("nlp", "nlp/ann")));
    }

    private int Fill(BodyOwner owner) => Enumerable.Range(0, 600).Count(_ => _memory.TryTake(owner, 1));
}
