using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Grains;

namespace Lepton.Local.Sample.Digits;

/// <summary>Runs the default sample, or resumes it, and prints what the scheduler decided.</summary>
/// <remarks>
/// The trainings pause at a checkpoint while this process locks a file. So on a machine of any speed they fill their
/// nodes until the baseline has preempted one. The lock ends with the process, so a kill leaves no task paused.
/// </remarks>
internal sealed class DigitsRun(LocalFleet fleet, LocalOptions options, CancellationToken cancel)
{
    private readonly SampleClient _client = new(fleet, options, cancel);

    /// <summary>A job that was sized for other options may never fit this fleet.</summary>
    private readonly string _shape = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(
        ' ', [.. options.Regions, .. options.Taints, SampleSpec.Program,
            $"{options.Cpus} {options.Nodes} {options.MemoryBytes}"]))))[..8];

    private readonly DateTimeOffset _startedAt = Process.GetCurrentProcess().StartTime;

    private string LockFile => Path.Combine(options.Home, "sample.lock");

    /// <returns>True if both jobs succeeded.</returns>
    public async Task<bool> Run()
    {
        await using var pause = await Lock();
        List<NodeDetail> reported = [];
        async Task<bool> AllReport() => (reported = await Nodes()).Count == options.Regions.Count * options.Nodes;
        var allJoined = await SampleClient.Until(AllReport, cancel);
        var unfinished = await Unfinished();

        // A cancelled job has freed its nodes by now. On a busy machine, a node may be suspect for a moment.
        await SampleClient.Until(async () => await AllReport() || !allJoined, cancel);
        var nodes = UsableNodes(reported);
        var job = unfinished ?? await Submit(nodes);
        Console.WriteLine($" {(unfinished is null ? "Submitted" : "Resuming")} the sample job {job}.");

        var watch = new DigitsWatch(_client, job, cancel);
        await watch.Show(async () =>
        {
            await watch.Until(() => TaskStates.IsOver(watch.Of(DigitsSpec.Prepare).Single().State));
            if (watch.Of(DigitsSpec.Prepare).Single() is { State: "Succeeded", Artifacts: [var split] })
            {
                await watch.BrieflyUntil(() => FillNodes([.. watch.Of(DigitsSpec.Train)], nodes.Count));
                await StartBaseline(watch, job, split);
            }

            await pause.DisposeAsync();
            await watch.Until(() => watch.Jobs.All(known => TaskStates.IsJobOver(known.State)));
        });
        return await PrintSummary(watch);
    }

    /// <summary>Whether as many trainings run as can, each with a checkpoint.</summary>
    private static bool FillNodes(List<TaskDetail> trainings, int nodes) =>
        trainings.Count(IsPaused) >= Math.Min(nodes, trainings.Count(task => !TaskStates.IsOver(task.State)));

    private static bool IsPaused(TaskDetail task) =>
        task is { State: "Running", Attempts: [.., var last] } && (last.Checkpoint ?? last.RestoredFrom) is not null;

    /// <summary>A task of an earlier run may hold the lock for a moment, while it tests it.</summary>
    private async Task<FileStream> Lock()
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return new FileStream(LockFile, FileMode.Create, FileAccess.Write, FileShare.None);
            }
            catch (IOException) when (tries < 50)
            {
                await Task.Delay(100, cancel);
            }
        }
    }

    /// <summary>The nodes whose agents have reported since this start, in the order of the regions.</summary>
    private async Task<List<NodeDetail>> Nodes()
    {
        var page = await _client.Ask(l => l.ListNodesAsync(new NodeFilter { Limit = ListLimits.Longest }, cancel));
        return
        [
            .. from agent in fleet.Plans.SelectMany(plan => plan.Agents)
               join node in page.Items on agent.Node.ToString() equals node.Id
               where node.LastBeat > _startedAt && node.Total.MilliCpu == options.Cpus * 1000L
               where node.State is not ("Joining" or "Suspect" or "Lost")
               select node,
        ];
    }

    /// <summary>At most one node of each region, so that four trainings fill a region of any size.</summary>
    private static List<NodeDetail> UsableNodes(List<NodeDetail> nodes) =>
        nodes
            .Where(node => node.State == "Ready")
            .Where(node => !node.Taints.Any(taint => taint.EndsWith(":NoSchedule", StringComparison.Ordinal)))
            .GroupBy(node => DigitsSpec.NameOf(node.Id)).MaxBy(named => named.Count())?.ToList()
        ?? throw new InvalidOperationException(
            "The sample needs a node that is ready, and neither cordoned nor tainted. Check the agents' logs.");

    /// <summary>Finds the job of an interrupted run, and cancels those that were sized for another fleet.</summary>
    private async Task<string?> Unfinished()
    {
        var filter = new JobFilter { LiveOnly = true, Limit = ListLimits.Longest };
        filter = filter with { Labels = filter.Labels.Add("sample", "true") };
        string? unfinished = null;
        foreach (var live in (await _client.Ask(l => l.ListJobsAsync(filter, cancel))).Items)
        {
            var shape = (await _client.Job(live.Id)).Labels.GetValueOrDefault(DigitsSpec.FleetLabel);
            if (shape == _shape && live is { Name: DigitsSpec.Name, State: "Active" }) unfinished = live.Id;
            if (shape is null || shape == _shape) continue;
            Console.WriteLine($" Cancelling the sample job {live.Id}: the fleet has changed.");
            await _client.Cancel(live.Id, "the fleet was started with other options");
            await SampleClient.Until(async () => (await Nodes()).All(node => node.Attempts == 0)
                || TaskStates.IsJobOver((await _client.Job(live.Id)).State), cancel);
        }

        return unfinished;
    }

    private Task<string> Submit(List<NodeDetail> nodes)
    {
        var region = fleet.Plans.Single(plan => plan.Region.Value == nodes[^1].Region);
        var folder = Directory.CreateDirectory(Path.Combine(region.Folder, "inputs")).FullName;
        var data = Path.Combine(folder, DigitsSpec.DataFile);
        File.Copy(SampleSpec.ShardFile(DigitsSpec.Name), data, overwrite: true);
        return _client.Submit(DigitsSpec.Training(_shape, nodes, data, LockFile));
    }

    private async Task StartBaseline(DigitsWatch watch, string job, TaskArtifact split)
    {
        var training = watch.Of(DigitsSpec.Train).Where(IsPaused).MaxBy(task => task.Region == task.Owner);
        var host = fleet.Regions.FirstOrDefault(r => r.Configuration.Region == training?.Region) ?? fleet.Regions[0];

        // A task is not preempted in its first minute, and the waiting training may have reserved its node. Both rules
        // are lifted in memory only, so a kill leaves no setting changed.
        var live = host.Services.GetRequiredService<LiveSettings>();
        var usual = live.Now;
        var eager = live.Now = usual with { MinimumRun = TimeSpan.Zero, Reservations = 0 };
        try
        {
            watch.Add(await EarlierBaseline(job)
                ?? await _client.Submit(DigitsSpec.BaselineJob(_shape, split, training)));
            await watch.BrieflyUntil(() => watch.Of(DigitsSpec.Baseline)
                .Any(task => task.StartedAt is not null || TaskStates.IsOver(task.State)));
        }
        finally
        {
            if (ReferenceEquals(live.Now, eager)) live.Now = usual;
        }
    }

    /// <summary>The baseline that an interrupted run submitted after this job.</summary>
    private async Task<string?> EarlierBaseline(string job)
    {
        var since = (await _client.Job(job)).SubmittedAt;
        var filter = new JobFilter { Name = $"{DigitsSpec.Name}-{DigitsSpec.Baseline}" };
        filter = filter with { Labels = filter.Labels.Add(DigitsSpec.FleetLabel, _shape) };
        var page = await _client.Ask(l => l.ListJobsAsync(filter, cancel));
        return page.Items.FirstOrDefault(baseline => baseline.SubmittedAt > since)?.Id;
    }

    private async Task<bool> PrintSummary(DigitsWatch watch)
    {
        var failed = watch.Jobs.FirstOrDefault(job => !TaskStates.HasSucceeded(job.State));
        var whole = failed ?? watch.Jobs[0] with { EndedAt = watch.Jobs.Max(job => job.EndedAt) };
        List<string> lines = ["", .. SampleSummary.Heading(whole, watch.Tasks), .. watch.Table(), ""];
        if (failed is null) lines.AddRange(DigitsSummary.Result(watch.Tasks));
        lines.Add(SampleSummary.Cost(await Task.WhenAll(watch.Jobs.Select(_client.Cost))));
        if (failed is null)
        {
            var commands = await _client.FetchCommandsOf(watch.Of(DigitsSpec.Evaluate).Single(), DigitsSpec.Outputs);
            lines.AddRange(SampleSummary.Fetch(commands));
        }

        _client.Print(lines);
        return failed is null;
    }
}
