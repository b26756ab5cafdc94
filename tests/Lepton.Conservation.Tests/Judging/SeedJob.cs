using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Conservation.Tests.Drawing;
using Lepton.Conservation.Tests.Fleets;

namespace Lepton.Conservation.Tests.Judging;

/// <summary>The job of a seed in a fleet, and what its user does.</summary>
internal sealed class SeedJob : IDisposable
{
    private static readonly string s_program = Path.Combine(AppContext.BaseDirectory, "task.sh");

    private readonly SmallFleet _fleet;

    /// <summary>The programs wait while this file is locked.</summary>
    private readonly FileStream _gate;

    public SeedJob(SeedPlan plan, SmallFleet fleet, string folder)
    {
        (Plan, _fleet, Folder) = (plan, fleet, Directory.CreateDirectory(Path.Combine(folder, plan.Name)).FullName);
        _gate = File.Create($"{Folder}/gate", 1, FileOptions.DeleteOnClose);
        Tasks =
        [
            .. from step in plan.Steps
               from index in Enumerable.Range(0, step.Tasks)
               select new PlainFolder(Directory.CreateDirectory($"{Folder}/{step.Name}/{index}").FullName, step, index),
        ];
        foreach (var (task, run) in from task in Tasks from run in (string[])["first", "later"] select (task, run))
        {
            var dice = new Dice($"seed {plan.Seed} {task.Step.Name} {task.Index} {run}");
            new DrawnFiles(dice, $"{task.Folder}/{run}", run).Write(task.Step, plan.Kind, task.Index);
        }
    }

    public SeedPlan Plan { get; }

    public string Folder { get; }

    public IReadOnlyList<PlainFolder> Tasks { get; }

    public string Id { get; private set; } = "";

    /// <summary>What its user has asked to delete.</summary>
    public Deletes Ordered { get; private set; }

    /// <summary>When its workspace was continued, its user was told to download files that it lacks.</summary>
    public bool HasUnsavedFiles { get; private set; }

    private HttpLepton Lepton => _fleet.Lepton;

    /// <summary>Completes when the programs of its first step have written their files.</summary>
    public async Task Start()
    {
        var site = _fleet.Plan.SiteOf(Plan.Place);
        if (Plan.Kind == Kind.Workspace)
        {
            string[] place = site is null ? [] : ["--set", $"placement.nodeSelector.site={site}"];
            Require(await _fleet.Run(["dev", Plan.Name, "--cpus", "0.01", "--memory", "64MiB", .. place]));
            Id = (await Patiently.Ask(() => Lepton.ListJobsAsync(new() { Name = Plan.Name }))).Items[0].Id;
            Require(await _fleet.Run(["exec", Id, "--", .. Command(Plan.Steps[0], gate: "")]));
            return;
        }

        var spec = Plan.Spec(step => Command(step, _gate.Name), site);
        Id = (await Patiently.Ask(() => Lepton.SubmitAsync(spec, new() { IdempotencyKey = Plan.Name }))).Job;
        await Patiently.Until(
            $"the files of {Id}", () => Task.FromResult(Tasks.Take(Plan.Steps[0].Tasks).All(task => task.HasWritten)));
    }

    /// <summary>Lets the programs exit, or cancels them. Completes when the job has ended.</summary>
    public async Task End()
    {
        if (Plan.IsStoppedByUser) await Cancel(Id, force: Plan.Ending == Ending.Killed);
        else await _gate.DisposeAsync();
        await Ended(Id);
    }

    public async Task Delete()
    {
        if (Ordered == Plan.Deletes) return;
        Ordered = Plan.Deletes;
        string[] part = Ordered == Deletes.WorkingFiles ? ["--working-files"] : [];
        await Patiently.Until($"the deletion of {Id}", async () =>
            (await _fleet.Run(["delete", Id, .. part])).Exit == 0);
    }

    /// <summary>Copies what the workspace has when its user comes back.</summary>
    public async Task<Shell> ContinueWorkspace(string folder)
    {
        var continued = await _fleet.Run("dev", Plan.Name);
        if (continued.Exit != 0) return continued;
        HasUnsavedFiles |= continued.Said.Contains($"lepton download {Id}", StringComparison.Ordinal);
        var live = await Patiently.Ask(() => Lepton.ListJobsAsync(new() { Name = Plan.Name, LiveOnly = true }));
        var copied = await _fleet.Run("exec", live.Items[0].Id, "--", "cp", "-a", ".", folder);
        await Cancel(live.Items[0].Id, force: false);
        await Ended(live.Items[0].Id);
        return copied with { Said = $"{continued.Said} {copied.Said}" };
    }

    public void Dispose() => _gate.Dispose();

    private static void Require(Shell call)
    {
        if (call.Exit != 0) throw new InvalidOperationException($"lepton has ended with {call.Exit}: {call.Said}");
    }

    private Task Ended(string job) =>
        Patiently.Until($"the end of {job}", async () => TaskStates.IsJobOver((await Lepton.GetJobAsync(job)).State));

    private async Task Cancel(string job, bool force)
    {
        try
        {
            await Patiently.Ask(() => Lepton.CancelJobAsync(job, new() { Force = force }));
        }
        catch (LeptonException ended) when (ended.Code == ProblemCodes.AlreadyEnded)
        {
            // A fault was faster.
        }
    }

    private string[] Command(Step step, string gate) =>
    [
        "sh", s_program, $"{Folder}/{step.Name}", gate,
        Plan.Ending is Ending.Fails or Ending.FailsOnce ? "3" : "0", Plan.Ending == Ending.Fails ? "3" : "0",
    ];
}
