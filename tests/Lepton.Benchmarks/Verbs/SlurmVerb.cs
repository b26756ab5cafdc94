using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.LongRuns;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>slurm</c>: what work on a real Slurm loses through wall times, scancel and a killed silo.</summary>
internal static class SlurmVerb
{
    /// <summary>This is more than two wall times of a minute.</summary>
    private const int TrainingSeconds = 121;

    public static Command Create()
    {
        var command = new Command("slurm", "A training and a gang on a Slurm cluster, as a user without root");
        command.SetAction((_, _) => Measure());
        return command;
    }

    private static async Task Measure()
    {
        if (TestSlurm.Missing is { } missing) throw new UsageException(missing);
        await using var slurm = await TestSlurm.Start();
        await using var region = new SlurmRegion(slurm);
        await region.Install(BuiltPrograms.Silo, BuiltPrograms.Agent, BuiltPrograms.Cli);
        var trial = new SlurmTrial(region);
        await trial.SubmitTraining("wallTime: 1m", TrainingSeconds);
        var training = await trial.FinishTraining();
        var preempted = await trial.RunPreempted();
        var tasks = (await trial.RunGang()).Append(training).Append(preempted).ToList();
        (string, JsonNode?)[] fields =
        [
            ("slurm", await slurm.Run("sinfo -V")), ("user", await slurm.Run("id -un")), ("tasks", tasks.Count),
            ("training_allocations", training.Attempts.DistinctBy(attempt => attempt.Node).Count()),
        ];
        Figure.Print("slurm", "tasks_lost", tasks.Count(task => task.State != "Succeeded"), "", fields);
        Figure.Print("slurm", "retries_used", await trial.RetriesOf(tasks), "", fields);
        Figure.Print("slurm", "allocations_left", await trial.KillAndCountLeft(), "", fields);
    }
}
