using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Gangs;

/// <summary>The tests of the converter run the same programs with several members.</summary>
public sealed class BatchScriptTests : IAsyncDisposable
{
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

    [Fact]
    public async Task The_interpreter_without_a_script_is_refused()
    {
        var end = await _bench.Run(_bench.Assignment(["lepton-sbatch"]));

        Assert.Contains("run.interpreter", end.Message, StringComparison.Ordinal);
    }
}
