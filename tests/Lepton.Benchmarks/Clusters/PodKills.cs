using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Clusters;

/// <param name="AcceptedTwice">Tasks with two outcomes, or a start that their attempts do not account for.</param>
/// <param name="TasksLost">Tasks that have not succeeded, or whose output is not that of the accepted attempt.</param>
/// <param name="NotStarted">Attempts that went back to the queue before their command began.</param>
internal sealed record KillReport(
    int AcceptedTwice, int TasksLost, int PodsLeft, int LostInRollout, int LostInKills, int NotStarted);

/// <summary>An array runs through two rollouts of the agent, and then through kill -9 of each part in turn.</summary>
internal sealed class PodKills(BenchCluster cluster, int tasks)
{
    private const string Script = """
        echo $LEPTON_INDEX $LEPTON_ATTEMPT >>/ledger/starts
        sleep $((4 + LEPTON_INDEX % 7))
        echo $LEPTON_INDEX $LEPTON_ATTEMPT >$LEPTON_OUTPUT_DIR/result
        """;

    /// <summary>The API server and the kubelet stay away this long.</summary>
    private static readonly TimeSpan s_away = TimeSpan.FromSeconds(15);

    private string Starts => Path.Combine(cluster.Ledger, "starts");

    public async Task<KillReport> Run(CancellationToken cancel)
    {
        await File.WriteAllTextAsync(Starts, "", cancel);
        await cluster.Lab.Run("chmod", "666", Starts);
        var job = await cluster.Submit(tasks, Script, "outputs: [result]", cancel);
        await At(0.05, "rollout", cluster.Release.RollOutAgents);
        await At(0.2, "rollout", cluster.Release.RollOutAgents);
        var killsBegan = DateTimeOffset.MaxValue;
        await At(0.4, "kill -9 of the agent", () =>
        {
            killsBegan = DateTimeOffset.UtcNow;
            return cluster.Signal("agent", "KILL");
        });
        await At(0.55, "kill -9 of the bridge", () => cluster.Signal("bridge", "KILL"));
        await At(0.6, "kill -9 of the API server", () => Restart(LabPart.ApiServer, cancel));
        await At(0.8, "kill -9 of the kubelet", () => Restart(LabPart.Kubelet, cancel));
        await Until(async () => (await cluster.Lepton.GetJobAsync(job, cancel)).EndedAt is not null);
        return await Judge(job, killsBegan, cancel);

        async Task At(double share, string what, Func<Task> disturb)
        {
            await Until(async () => (await File.ReadAllLinesAsync(Starts, cancel)).Length >= share * tasks);
            await Console.Error.WriteLineAsync(
                $"{what}, after {File.ReadAllLines(Starts).Length} starts", CancellationToken.None);
            await disturb();
        }

        Task Until(Func<Task<bool>> holds) => BenchCluster.Time(() => Task.CompletedTask, holds, cancel);
    }

    private async Task Restart(LabPart part, CancellationToken cancel)
    {
        await cluster.Lab.Kill(part);
        await Task.Delay(s_away, cancel);
        await cluster.Lab.Start(part);
    }

    private async Task<KillReport> Judge(string job, DateTimeOffset killsBegan, CancellationToken cancel)
    {
        var starts = (await File.ReadAllLinesAsync(Starts, cancel)).ToLookup(line => line.Split(' ')[0]);
        var (twice, lost, others) = (0, 0, new List<TaskAttempt>());
        for (var index = 0; index < tasks; index++)
        {
            var task = await cluster.Lepton.GetTaskAsync($"{job}/{index}", cancel);
            var completed = task.Attempts.Where(attempt => attempt.End == "Completed").ToList();
            var begun = task.Attempts.Where(attempt => attempt.End != "NotStarted").Select(a => $"{index} {a.Number}");
            var seen = starts[$"{index}"].ToList();
            if (completed.Count > 1 || seen.Intersect(begun).Count() < seen.Count) twice++;
            if (completed is [] || await Result(task, cancel) != $"{index} {completed[0].Number}\n") lost++;
            others.AddRange(task.Attempts.Except(completed));
        }

        foreach (var same in others.GroupBy(attempt => $"{attempt.End}: {attempt.Message}"))
        {
            await Console.Error.WriteLineAsync($"{same.Count()} {same.Key}", CancellationToken.None);
        }

        var ended = others.FindAll(attempt => attempt.End != "NotStarted");
        var inRollout = ended.Count(attempt => attempt.EndedAt < killsBegan);
        var left = await PodsLeft(cancel);
        return new KillReport(twice, lost, left, inRollout, ended.Count - inRollout, others.Count - ended.Count);
    }

    private async Task<string> Result(TaskDetail task, CancellationToken cancel)
    {
        await using var output = await cluster.Lepton.OpenOutputAsync(task.Id, "result", cancel: cancel);
        using var text = new StreamReader(output.Content);
        return await text.ReadToEndAsync(cancel);
    }

    /// <summary>An agent looks for pods that were created late once a minute.</summary>
    private async Task<int> PodsLeft(CancellationToken cancel)
    {
        for (var second = 0; ; second++)
        {
            var left = (await cluster.Release.Pods("task")).Count;
            if (left == 0 || second > 90) return left;
            await Task.Delay(TimeSpan.FromSeconds(1), cancel);
        }
    }
}
