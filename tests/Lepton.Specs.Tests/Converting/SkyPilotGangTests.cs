namespace Lepton.Specs.Tests;

/// <summary>Runs the members of a converted gang. An agent would kill the daemons of one that exits.</summary>
[IntegrationTier]
public sealed class SkyPilotGangTests
{
    /// <summary>One member ends its script at once. The others go on until they have seen it wait.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_member_stays_until_the_scripts_of_all_have_ended(int early)
    {
        var spec = new Converted($$"""
            num_nodes: 3
            run: |
              [ $SKYPILOT_NODE_RANK != {{early}} ] || { echo $PPID >$BOARD.new; mv $BOARD.new $BOARD; exit; }
              until [ -e $BOARD ]; do sleep 0.1; done
              until tr '\0' ' ' </proc/$(cat $BOARD)/cmdline | grep -q '^[^ ]*python'; do
                kill -0 $(cat $BOARD) || exit; sleep 0.1
              done
              echo it waits
            """).Spec;
        using var board = new ConvertedTask(spec);
        var members = Enumerable.Range(0, 3).Select(rank => Member(spec, rank, early, board.PathOf("pid"))).ToList();
        try
        {
            members.ForEach(member => member.Start());
            Assert.Equal(
                Enumerable.Range(0, 3).Select(rank => rank == early ? "" : "it waits"),
                members.Select(member => member.Output()));
        }
        finally
        {
            members.ForEach(member => member.Dispose());
        }
    }

    [Fact]
    public void A_member_whose_script_fails_does_not_wait()
    {
        using var worker = Member(new Converted("num_nodes: 3\nrun: exit 7").Spec, 1, network: 9, "");
        Assert.Equal((7, ""), worker.End());
    }

    /// <summary>Each gang has a loopback address of its own, so that all can use one port.</summary>
    private static ConvertedTask Member(JobDocument spec, int rank, int network, string board) => new(
        spec, ("LEPTON_TASK_ID", $"job/{rank}"), ("LEPTON_GANG_RANK", $"{rank}"), ("BOARD", board),
        ("LEPTON_GANG_ADDRESSES", $"127.{100 + (Environment.ProcessId % 150)}.{network}.200,127.0.0.1,127.0.0.1"),
        ("LEPTON_GANG_PORT", "30498"));
}
