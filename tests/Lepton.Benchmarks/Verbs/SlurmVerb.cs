using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.LongRuns;
using Lepton.Client.Wire;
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
        var apptainer = new Option<bool>("--apptainer") { Description = "Only a training in an image" };
        command.Options.Add(apptainer);
        command.SetAction((given, _) => Measure(given.GetValue(apptainer)));
        return command;
    }

    private static async Task Measure(bool isInImage)
    {
        if (TestSlurm.Missing is { } missing) throw new UsageException(missing);
        if (isInImage && ApptainerImage.Missing is { } lacking) throw new UsageException(lacking);
        await using var slurm = await TestSlurm.Start();
        await using var region = new SlurmRegion(slurm);
        await region.Install(BuiltPrograms.Silo, BuiltPrograms.Agent, BuiltPrograms.Cli);
        var trial = new SlurmTrial(region);
        var tasks = isInImage ? await InImage(region, trial) : await AsProcesses(trial);
        var training = tasks[0];
        (string, JsonNode?)[] fields =
        [
            ("slurm", await slurm.Run("sinfo -V")), ("user", await slurm.Run("id -un")), ("tasks", tasks.Count),
            ("apptainer", isInImage), ("preemptions", training.Attempts.Count(attempt => attempt.End == "Preempted")),
            ("training_allocations", training.Attempts.DistinctBy(attempt => attempt.Node).Count()),
        ];
        Figure.Print("slurm", "tasks_lost", tasks.Count(task => task.State != "Succeeded"), "", fields);
        Figure.Print("slurm", "retries_used", await trial.RetriesOf(tasks), "", fields);
        Figure.Print("slurm", "allocations_left", await trial.KillAndCountLeft(), "", fields);
    }

    /// <summary>The first task is the training.</summary>
    private static async Task<List<TaskDetail>> AsProcesses(SlurmTrial trial)
    {
        await trial.SubmitTraining("wallTime: 1m", TrainingSeconds);
        return [await trial.FinishTraining(), await trial.RunPreempted(), .. await trial.RunGang()];
    }

    private static async Task<List<TaskDetail>> InImage(SlurmRegion region, SlurmTrial trial)
    {
        var image = await region.InstallApptainer();
        await region.Configure("wallTime: 4h", idleFor: "1h");
        await region.StartSilo();
        return [await trial.RunInImage(image)];
    }
}
