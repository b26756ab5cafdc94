using System.CommandLine;
using System.CommandLine.Invocation;
using Lepton.Benchmarks;
using Lepton.Benchmarks.Serving;
using Lepton.Benchmarks.Verbs;

// One verb a file in Verbs/; each prints one JSON line per figure.
var root = new RootCommand("Measures Lepton: one JSON line per figure.")
{
    AnnealVerb.Create(),
    RoadefVerb.Create(),
    OpenbVerb.Create(),
    PlacementVerb.Create(),
    QueueVerb.Create(),
    BacklogVerb.Create(),
    PassVerb.Create(),
    SharingVerb.Create(),
    TwinsVerb.Create(),
    WorldsVerb.Create(),
    PowerVerb.Create(),
    FailoverVerb.Create(),
    SilosVerb.Create(),
    OutageVerb.Create(),
    TrainingVerb.Create(),
    FrameworksVerb.Create(),
    TransferVerb.Create(),
    MapVerb.Create(),
    TakeoverVerb.Create(),
    KubernetesVerb.Create(),
    RebalanceVerb.Create(),
    BalanceVerb.Create(),
    PlanningVerb.Create(),
    WorldVerb.Create(),
    DevicesVerb.Create(),
    EndToEndVerb.Create(),
    EndToEndVerb.CreateRegion(),
    CliVerb.Create(),
    ClientsVerb.Create(),
    StartupVerb.Create(),
    SetupVerb.Create(),
    LongRunVerb.Create(),
    FuzzVerb.Create(),
    ViewersVerb.Create(),
    FleetVerb.Create(),
    KeptVerb.Create(),
    SweepVerb.Create(),
    CompletionVerb.Create(),
    TuneVerb.Create(),
    HistoryVerb.Create(),
    ServeVerb.Create(),
    DataVerb.Create(),
    SpotVerb.Create(),
    SlurmVerb.Create(),
    GoodputVerb.Create(),
    BenchReplica.Create(),
    FollowTheSunVerb.Create(),
};
var parsed = root.Parse(args);
if (parsed.Action is ParseErrorAction)
{
    foreach (var error in parsed.Errors) Console.Error.WriteLine(error.Message);
    Console.Error.WriteLine("See --help.");
    return UsageException.ExitCode;
}

try
{
    return await parsed.InvokeAsync(new InvocationConfiguration
    {
        EnableDefaultExceptionHandler = false,
        ProcessTerminationTimeout = TimeSpan.FromSeconds(40),      // regions are stopped and folders removed by then
    });
}
catch (Exception error)
{
    var asked = error is UsageException or InvalidDataException;
    Console.Error.WriteLine(asked ? error.Message : error.ToString());
    return asked ? UsageException.ExitCode : 1;
}
