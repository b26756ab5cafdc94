using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Lepton.Benchmarks.Training;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Frameworks;

/// <summary>One job of an example whose members differ, on two agents.</summary>
internal sealed partial class RoleRun(FrameworkFleet fleet, CancellationToken cancel)
{
    public static readonly string[] Examples = ["tf-parameter-server", "mpi", "roles"];

    private string _job = "";

    /// <exception cref="TrainingFailedException">The job has not done what the example promises.</exception>
    public async Task Run(string example)
    {
        await fleet.UntilReady();
        var spec = RepositoryRoot.PathOf(
            "infra", "examples", example == "roles" ? "roles/balance.yaml" : $"frameworks/{example}.yaml");
        _job = await fleet.Run("submit", spec, "-o", "name", "--set", "run.env.PAUSE_SECONDS=0.3");
        if (example == "roles") await Disturb();
        await fleet.Until("its end", async () => (await fleet.Lepton.GetJobAsync(_job, cancel)).EndedAt is not null);
        var tasks = (await fleet.Lepton.ListTasksAsync(new() { Job = _job }, cancel)).Items;
        var log = await Log("0");
        var isRight = example switch
        {
            "mpi" => log.Contains("The sum is 500500, from 2 ranks in 2 folders.", StringComparison.Ordinal),
            "roles" => Resumed().IsMatch(log) && tasks.All(task => task.Attempt == 2)
                && (await Member("learner")).Metrics.Any(one => one is { Name: "length", Value: > 150 }),
            _ => log.Contains("The slope is 3.00.", StringComparison.Ordinal),
        };
        if (isRight && tasks.All(t => t.State == "Succeeded") && tasks.DistinctBy(t => t.Node).Count() == 2) return;
        throw new TrainingFailedException($"{string.Join("; ", tasks.Select(t => $"{t.State} {t.Message}"))}\n{log}");
    }

    /// <summary>Kills a sampler, which must return alone, and then has the whole gang preempted.</summary>
    private async Task Disturb()
    {
        await fleet.Until("a sampler", async () => Joined().IsMatch(await Log("sampler/1")));
        var process = int.Parse(Joined().Match(await Log("sampler/1")).Groups[1].Value, CultureInfo.InvariantCulture);
        await fleet.Run("exec", $"{_job}/sampler/1", "--", "sh", "-c", $"kill -KILL {process}");
        await fleet.Until("its return", async () => Joined().Count(await Log("sampler/1")) == 2);
        await fleet.Until("a checkpoint", async () => (await Member("learner")).Attempts[0].Checkpoint is not null);
        if (await Member("learner") is not { State: "Running", Attempt: 1, Region: { } region })
        {
            throw new TrainingFailedException("The learner has not kept running.");
        }

        await fleet.Run("run", "-d", "--no-files", "--priority", "90", "--region", region, "--", "true");
    }

    private Task<TaskDetail> Member(string name) => fleet.Lepton.GetTaskAsync($"{_job}/{name}", cancel);

    private async Task<string> Log(string name) =>
        Encoding.UTF8.GetString((await fleet.Lepton.ReadLogAsync((await Member(name)).Id, new(), cancel)).Bytes.Span);

    [GeneratedRegex(@"has joined as process (\d+)")]
    private static partial Regex Joined();

    [GeneratedRegex("starts at step [1-9]")]
    private static partial Regex Resumed();
}
