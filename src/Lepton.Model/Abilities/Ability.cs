namespace Lepton.Model;

/// <summary>
/// The names of what agents and silos can do. Names are stored and sent between versions, so none ever changes.
/// </summary>
internal static class Ability
{
    public const string After = "after";
    public const string Apptainer = "image:apptainer";
    public const string BatchScript = "interpreter:sbatch";
    public const string Buddy = "durability:buddy";
    public const string Budget = "budget";
    public const string CheckpointFolder = "checkpoint:folder";
    public const string Copy = "inputs:copy";
    public const string DisconnectPause = "disconnect:pause";
    public const string DisconnectRun = "disconnect:run";
    public const string EarlyStopping = "earlyStopping";
    public const string EntryPoint = "entryPoint";
    public const string Files = "files";
    public const string FirstIndex = "firstIndex";
    public const string GangAddress = "gang:address";
    public const string GangKey = "gang:key";
    public const string GangRoles = "gang:roles";
    public const string Hub = "inputs:hub";
    public const string Inputs = "inputs";
    public const string JobOutputs = "inputs:output";
    public const string Map = "map";
    public const string MapOutputsTo = "map:outputsTo";
    public const string MapSegments = "map:segments";
    public const string MapTables = "map:tables";
    public const string MapTablesV2 = "map:tables:v2";
    public const string MaxEgress = "maxEgressUsd";
    public const string MaxMoves = "maxMoves";
    public const string MemoryGrowth = "retry:memory";
    public const string MinSucceeded = "minSucceeded";
    public const string Notify = "notify";
    public const string OutputsTo = "outputsTo";
    public const string Prefetch = "checkpoint:prefetch";
    public const string Progress = "progress";
    public const string ProgressPattern = "progress:pattern";
    public const string Requeue = "preemption:requeue";
    public const string Results = "results";
    public const string ResumeArgs = "checkpoint:resumeArgs";
    public const string Schedule = "schedule";
    public const string Script = "script";
    public const string Secrets = "secrets";
    public const string SharedCheckpoints = "checkpoint:shared";
    public const string SoftDeadline = "deadline:soft";
    public const string Speed = "speed";
    public const string SplitKey = "split:key";
    public const string Spot = "spot";
    public const string SpotOffers = "spot:offers";
    public const string StopSignal = "preemption:signal";
    public const string Update = "update";
    public const string Volumes = "volumes";
    public const string WholeNode = "wholeNode";
    public const string Workspace = "workspace";

    public const string Service = "service";
    public const string ServiceFleetMax = "service:fleetMax";
    public const string ServicePaths = "service:paths";
    public const string ServiceProbe = "service:probe";
    public const string ServiceRules = "service:rules";
    public const string Setup = "setup";
    public const string SetupExtras = "setup:extras";
    public const string SetupMicromamba = "setup:micromamba";
    public const string SetupUv = "setup:uv";
}
