using Lepton.Client.Wire;
using Spectre.Console;

namespace Lepton.Local.Sample.Digits;

/// <summary>Follows the sample's jobs through the API. On a terminal it shows their tasks as they change.</summary>
internal sealed class DigitsWatch(SampleClient client, string job, CancellationToken cancel)
{
    private readonly List<string> _ids = [job];

    /// <summary>How often each reason was seen. The API gives one only while the task waits.</summary>
    private readonly Dictionary<(string Task, string Reason), int> _waits = [];

    private LiveDisplayContext? _screen;

    public IReadOnlyList<JobDetail> Jobs { get; private set; } = [];

    public IReadOnlyList<TaskDetail> Tasks { get; private set; } = [];

    public void Add(string id) => _ids.Add(id);

    public IEnumerable<TaskDetail> Of(string group) => Tasks.Where(task => task.Group == group);

    public IEnumerable<string> Table() => DigitsSummary.Table(
        Tasks,
        _waits.OrderByDescending(seen => seen.Value).Select(seen => seen.Key).DistinctBy(w => w.Task).ToDictionary());

    public Task Show(Func<Task> work)
    {
        if (!AnsiConsole.Profile.Capabilities.Interactive || Console.IsOutputRedirected) return work();
        return AnsiConsole.Live(new Text("")).AutoClear(true).StartAsync(screen =>
        {
            _screen = screen;
            return work();
        });
    }

    /// <summary>Waits without a limit. If that takes long, it prints why tasks are waiting.</summary>
    public async Task Until(Func<bool> holds)
    {
        while (!await BrieflyUntil(holds))
        {
            foreach (var task in Tasks.Where(task => task.Evidence is not null))
            {
                AnsiConsole.MarkupLineInterpolated($" {DigitsSummary.Name(task)} is {task.State}: {task.Evidence}");
            }
        }
    }

    /// <summary>Waits for a condition that other work on the fleet may prevent.</summary>
    public Task<bool> BrieflyUntil(Func<bool> holds) => SampleClient.Until(
        async () =>
        {
            await Refresh();
            return holds();
        },
        cancel);

    /// <summary>Jobs are read first, so the tasks of a job that has ended are final.</summary>
    private async Task Refresh()
    {
        Jobs = await Task.WhenAll(_ids.Select(client.Job));
        Tasks = await Task.WhenAll(
            from known in Jobs
            from index in Enumerable.Range(0, known.Tasks)
            select client.Ask(lepton => lepton.GetTaskAsync($"{known.Id}/{index}", cancel)));
        foreach (var task in Tasks)
        {
            // A task that waits for capacity in another region has an attempt, and its owner says BehindInQueue.
            var reason = task.Attempts.IsEmpty ? task.Reason
                : task.Reason == "BehindInQueue" ? "InsufficientCapacity" : null;
            if (reason is not (null or "NotYetEvaluated" or "BehindInQueue" or "WaitingForDependency"))
                _waits[(task.Id, reason)] = _waits.GetValueOrDefault((task.Id, reason)) + 1;
        }

        _screen?.UpdateTarget(new Text($"\n{string.Join('\n', Table())}"));
    }
}
