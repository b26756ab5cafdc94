using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Local.Sample;

/// <summary>The calls that both samples make to the fleet.</summary>
internal sealed class SampleClient(LocalFleet fleet, LocalOptions options, CancellationToken cancel)
{
    private const int MostTries = 120;

    private static readonly TimeSpan s_retryAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMinutes(2);

    private Uri Server => fleet.Plans[0].Http;

    /// <returns>False if the condition did not hold in time.</returns>
    public static async Task<bool> Until(Func<Task<bool>> holds, CancellationToken cancel)
    {
        var waited = LoadAdjustedStopwatch.StartNew();
        while (!await holds())
        {
            if (waited.Read() > s_longestWait) return false;
            await Task.Delay(s_lookEvery, cancel);
        }

        return true;
    }

    /// <summary>Repeats a call while the region is too busy to answer it.</summary>
    public static async Task<T> Patiently<T>(Func<Task<T>> ask, CancellationToken cancel)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return await ask();
            }
            catch (LeptonException busy) when (tries < MostTries && busy.Problem.Status is 429 or 503)
            {
                await Task.Delay(busy.RetryAfter ?? s_retryAfter, cancel);
            }
        }
    }

    public Task<T> Ask<T>(Func<ILepton, Task<T>> ask) => Patiently(() => ask(fleet.Lepton), cancel);

    public Task<JobDetail> Job(string id) => Ask(lepton => lepton.GetJobAsync(id, cancel));

    public async Task<string> Submit(string spec)
    {
        var once = new SubmitOptions($"{options.Regions[0]}/{Guid.NewGuid()}");
        return (await Ask(lepton => lepton.SubmitAsync(spec, once, cancel))).Job;
    }

    public async Task Cancel(string job, string reason)
    {
        try
        {
            await Ask(lepton => lepton.CancelJobAsync(job, new CancelOptions(reason), cancel));
        }
        catch (LeptonException ended) when (ended.Problem.Status == 409)
        {
            // The job has ended by itself.
        }
    }

    public Task<CostReport> Cost(JobDetail job) => Ask(lepton => lepton.GetCostAsync(
        new CostFilter { From = job.SubmittedAt, Filter = $"job:{job.Id}", Owner = job.Owner }, cancel));

    public Task<OutputContent> Output(TaskSummary task, string name) =>
        Ask(lepton => lepton.OpenOutputAsync(task.Id, name, cancel: cancel));

    public async Task<List<string>> FetchCommandsOf(TaskSummary task, IEnumerable<string> outputs)
    {
        var commands = new List<string>();
        foreach (var name in outputs)
        {
            commands.Add(options.Once
                ? FetchCommands.FromFile(await Save(task, name))
                : FetchCommands.FromFleet(Server, task.Id, name));
        }

        return commands;
    }

    public void Print(IEnumerable<string> summary)
    {
        // Spectre would break a long command into lines that cannot be pasted.
        foreach (var line in summary) Console.WriteLine(line);
        if (!options.Once) Console.WriteLine($"\n The fleet keeps running at {Server} until you press Ctrl-C.");
    }

    /// <summary>Saves an output in the home folder: with <c>--once</c>, no server is left to ask for it.</summary>
    private async Task<string> Save(TaskSummary task, string name)
    {
        // No region's folder has a dot in its name.
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(options.Home, "sample.out")).FullName, name);
        await using var output = await Output(task, name);
        await using var file = File.Create(path);
        await output.Content.CopyToAsync(file, cancel);
        return path;
    }
}
