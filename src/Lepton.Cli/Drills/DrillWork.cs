using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Drills;

/// <summary>
/// The job of a drill. Its first tasks end at once. The next ones fill every region, save a checkpoint, and run until
/// they are released. The others wait for room, and end at once when they get it.
/// </summary>
internal sealed class DrillWork
{
    private const string OutputName = "out.txt";

    private const string Script = """
        drill=$1 quick=$2 me="$LEPTON_INDEX $LEPTON_ATTEMPT $LEPTON_REGION"
        if [ "$(cat "$CHECKPOINT_DIR/state" 2>/dev/null)" = "$LEPTON_INDEX" ]; then how=restored
        elif [ "$LEPTON_INDEX" -lt "$quick" ] || [ -e "$drill/begun" ]; then how=quick
        else how=held
        fi
        echo "$me $how" >>"$drill/ledger"
        if [ $how = held ]; then
          echo "$LEPTON_INDEX" >"$CHECKPOINT_DIR/state"
          until [ -e "$drill/release-$LEPTON_INDEX" ]; do sleep 1; done
        fi
        echo "$me" >"$LEPTON_OUTPUT_DIR/out.txt"

        """;

    private readonly DrillFleet _fleet;

    private DrillWork(DrillFleet fleet, string job, int tasks) => (_fleet, Job, Tasks) = (fleet, job, tasks);

    public string Job { get; }

    public int Tasks { get; }

    public DrillLedger Ledger => new(_fleet.Folder.PathOf("ledger"));

    /// <summary>Submits it at the home with <c>lepton submit</c>, which learns of the other regions by that.</summary>
    /// <param name="quick">How many tasks end at once.</param>
    /// <param name="live">How many tasks run and wait after those.</param>
    public static async Task<DrillWork> Submit(DrillFleet fleet, int quick, int live, CancellationToken cancel)
    {
        var folder = fleet.Folder;
        Directory.CreateDirectory(folder.PathOf("code"));
        await File.WriteAllTextAsync(folder.PathOf("code/task.sh"), Script, cancel);
        await File.WriteAllTextAsync(folder.PathOf("code/job.json"), Spec(folder.Path, quick, quick + live), cancel);

        // A busy machine may answer too late. The key makes it safe to submit again.
        await fleet.Until("an answer to the submit", async () =>
        {
            var key = $"{fleet.Home.Name}/drill";
            var submit = fleet.StartLepton("submit", folder.PathOf("code/job.json"), "--idempotency-key", key);
            await submit.WaitForExitAsync(cancel);
            return submit.ExitCode is ExitCodes.Done or ExitCodes.Unreachable
                ? submit.ExitCode == ExitCodes.Done
                : throw new DrillFailedException($"The job was not accepted.{folder.EndOf("submit.log")}");
        }, cancel);

        var jobs = await fleet.Home.Lepton.ListJobsAsync(new JobFilter { Name = "drill" }, cancel);
        return new DrillWork(fleet, jobs.Items.Single().Id, quick + live);
    }

    /// <summary>Waits until so many tasks are held, and the buddy has the checkpoints of those at the home.</summary>
    /// <returns>The tasks that are held. No task that starts from now on is.</returns>
    public async Task<IReadOnlyList<DrillStart>> Fill(int room, CancellationToken cancel)
    {
        List<DrillStart> held = [];
        await _fleet.Until("tasks in every region", async () =>
        {
            held = [.. Ledger.Read().GroupBy(start => start.Task).Select(task => task.Last()).Where(s => s.IsHeld)];
            return held.Count >= room && (await _fleet.Home.Lepton.GetProgressAsync(Job, cancel)).Running == held.Count;
        }, cancel);
        foreach (var start in held.Where(start => start.Region == _fleet.Home.Name))
        {
            await _fleet.Until("the copies of checkpoints", () => HasCopy(start.Task, cancel), cancel);
        }

        await File.WriteAllTextAsync(_fleet.Folder.PathOf("begun"), "", cancel);
        return held;
    }

    public void Release(IEnumerable<DrillStart> held)
    {
        foreach (var start in held) File.WriteAllText(_fleet.Folder.PathOf($"release-{start.Task}"), "");
    }

    /// <summary>The number of the accepted attempt of each task that has succeeded so far.</summary>
    public async Task<IReadOnlyDictionary<int, int>> Accepted(DrillRegion at, CancellationToken cancel)
    {
        var accepted = new Dictionary<int, int>();
        var filter = new TaskFilter { Job = Job, States = ["Succeeded"], Limit = ListLimits.Longest };
        do
        {
            var page = await at.Lepton.ListTasksAsync(filter, cancel);
            foreach (var task in page.Items)
            {
                accepted[int.Parse(task.Id.AsSpan(Job.Length + 1), CultureInfo.InvariantCulture)] = task.Attempt;
            }

            filter = filter with { Cursor = page.NextCursor };
        }
        while (filter.Cursor is not null);
        return accepted;
    }

    /// <summary>Reads every task, and downloads its output, under the id that it got at the submit.</summary>
    public async Task<IReadOnlyList<DrillOutcome>> Outcomes(DrillRegion at, CancellationToken cancel)
    {
        var outcomes = new DrillOutcome[Tasks];
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancel };
        await Parallel.ForAsync(0, Tasks, options, async (task, c) => outcomes[task] = await Outcome(at, task, c));
        return outcomes;
    }

    private async Task<DrillOutcome> Outcome(DrillRegion at, int index, CancellationToken cancel)
    {
        var outcome = new DrillOutcome(index, HasSucceeded: false, [], Output: null);
        try
        {
            var task = await at.Lepton.GetTaskAsync($"{Job}/{index}", cancel);
            var completed = task.Attempts.Where(a => a.End == "Completed").Select(a => a.Number);
            outcome = outcome with { HasSucceeded = TaskStates.HasSucceeded(task.State), Completed = [.. completed] };
            await using var output = await at.Lepton.OpenOutputAsync(task.Id, OutputName, cancel: cancel);
            using var text = new StreamReader(output.Content, Encoding.UTF8);
            return outcome with { Output = await text.ReadToEndAsync(cancel) };
        }
        catch (Exception e) when (e is LeptonException or IOException)
        {
            return outcome with { Trouble = e.Message };
        }
    }

    private async Task<bool> HasCopy(int task, CancellationToken cancel) =>
        (await _fleet.Home.Lepton.GetGrainAsync("Task", $"{Job}/{task}", cancel: cancel)).Stored is { } row
        && row.TryGetProperty("copiedCheckpoints", out _);

    private static string Spec(string folder, int quick, int tasks) => new JsonObject
    {
        ["apiVersion"] = "lepton.dev/v1",
        ["kind"] = "TaskArray",
        ["name"] = "drill",
        ["durability"] = "buddy",
        ["files"] = ".",
        ["array"] = new JsonObject { ["count"] = tasks },
        ["run"] = new JsonObject { ["command"] = new JsonArray("/bin/sh", "task.sh", folder, $"{quick}") },
        ["resources"] = new JsonObject { ["cpus"] = 1, ["memory"] = "64MiB" },
        ["checkpoint"] = new JsonObject { ["every"] = "2s" },
        ["outputs"] = new JsonArray(OutputName),
    }.ToJsonString();
}
