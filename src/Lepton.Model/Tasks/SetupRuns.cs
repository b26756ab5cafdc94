namespace Lepton.Model;

/// <summary>Turns a task into the attempt that only builds its environment and fetches its named inputs.</summary>
internal static class SetupRuns
{
    private const IsolationAbilities WithoutDevices = IsolationAbilities.Cgroup | IsolationAbilities.Container;

    public static RunSpec ForSetup(this RunSpec run, Capacity capacity) => run with
    {
        IsSetupOnly = true,
        Gang = null,
        Upstream = [],
        Input = null,
        RestoreFrom = null,
        RestoreNote = null,
        Template = run.Template with
        {
            Demand = new Demand(capacity) { Isolation = run.Template.Demand.Isolation & WithoutDevices },
            Preemptible = false,
            TimeLimit = null,
            ExpectedRun = null,
            CheckpointEvery = null,
            Outputs = [],
            Workdir = null,
            Script = null,
            GangSize = 0,
            Elastic = null,
            Affinity = [],
            AntiAffinity = [],
            Spread = null,
            EarlyStopping = null,
            ReadsResults = false,
        },
    };
}
