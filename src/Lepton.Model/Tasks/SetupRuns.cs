namespace Lepton.Model;

/// <summary>Turns a task into the attempt that only builds its environment and fetches its inputs.</summary>
internal static class SetupRuns
{
    private const IsolationAbilities WithoutDevices = IsolationAbilities.Cgroup | IsolationAbilities.Container;

    /// <summary>Whether the object of a task's split is fetched by a set-up attempt.</summary>
    public static bool FetchesObjectFirst(TaskTemplate template, InputRef? input) =>
        input is { Version: not null, SizeBytes: >= CachedInput.LargeBytes }
        && template is { Demand.NeedsDevices: true, IsGang: false, Elastic: null };

    public static RunSpec ForSetup(this RunSpec run, Capacity capacity) => run with
    {
        IsSetupOnly = true,
        Gang = null,
        Upstream = [],
        Input = FetchesObjectFirst(run.Template, run.Input) ? run.Input : null,
        RestoreFrom = null,
        RestoreNote = null,
        GangSets = null,
        Template = run.Template with
        {
            Demand = new Demand(capacity) { Isolation = run.Template.Demand.Isolation & WithoutDevices },
            Preemptible = false,
            TakesWholeNode = false,
            TimeLimit = null,
            ExpectedRun = null,
            CheckpointEvery = null,
            CheckpointFolder = null,
            Outputs = [],
            Workdir = null,
            Script = null,
            GangSize = 0,
            Gang = null,
            Elastic = null,
            Affinity = [],
            AntiAffinity = [],
            Spread = null,
            EarlyStopping = null,
            Progress = null,
            ReadsResults = false,
        },
    };
}
