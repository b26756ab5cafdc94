using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Gangs;

/// <summary>The tests of the converter run the same programs with several members.</summary>
[IntegrationTier]
public sealed class BatchScriptTests : IAsyncDisposable
{
    private static readonly GangRun s_pair = new(0, [0, 1], new Epoch(1), 1);
    private static readonly NodeId s_node = new(new("us-east"), "n01");

    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task The_interpreter_gives_a_script_srun()
    {
        var assignment = _bench.Assignment(
            ["lepton-sbatch", "sh"], task => task with { Script = "srun -n2 printenv SLURM_PROCID | sort" });

        var end = await _bench.Run(assignment);

        Assert.Equal((AttemptEndCause.Completed, "0\n1\n"), (end.Cause, _bench.Data.Log(assignment.Attempt)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Members_get_the_key_of_their_gang(bool hasSecrets)
    {
        _bench.Data.SecretValues[BatchScripts.KeyVariable] = "0123456789abcdef";
        var first = _bench.Assignment(["lepton-sbatch", "sh"], task => task with
        {
            Script = "srun true",
            Secrets = hasSecrets ? task.Env.Clear().Add("TOKEN", "token") : null,
        });
        var port = ReservedPorts.Next();
        var members = Enumerable.Range(0, 2).Select(index => first.Attempt.Task with { Index = index }).Select(task =>
            new Assignment(new(task, 1), first.NodeEpoch, first.Run with { Task = task, Gang = s_pair })
            {
                GangNodes = [s_node, s_node],
                GangAddresses = ["127.0.0.1", "127.0.0.1"],
                GangPort = port,
            }).ToList();

        var ends = await Task.WhenAll(members.Select(member => _bench.Run(member)));

        Assert.All(ends, end => Assert.Equal(AttemptEndCause.Completed, end.Cause));
    }

    [Fact]
    public async Task The_interpreter_without_a_script_is_refused()
    {
        var end = await _bench.Run(_bench.Assignment(["lepton-sbatch"]));

        Assert.Contains("run.interpreter", end.Message, StringComparison.Ordinal);
    }
}
