using System.Runtime.InteropServices;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Local;
using Lepton.Local.Backups;
using Lepton.Local.Demo;
using Lepton.Local.Regions;
using Lepton.Local.Sample;
using Lepton.Local.Sample.Digits;
using Lepton.Regions;
using Lepton.Server;
using Spectre.Console;

if (!OperatingSystem.IsLinux())
{
    await Console.Error.WriteLineAsync("error: A local fleet needs Linux.");
    await Console.Error.WriteLineAsync("  Use WSL2, a Linux virtual machine, or the dev container of this repository.");
    return 2;
}

var root = LocalOptions.Command(Run);
using var interrupt = args is ["region", ..] ? new StopSignals() : null;
if (args is ["region", ..]) FileRights.CreatePrivately();       // a backup holds the work of all teams
root.Subcommands.Add(new RegionCommand(Console.Out, Console.Error, TimeProvider.System, interrupt?.Asked ?? CancellationToken.None).Create());
var parsed = root.Parse(args);
foreach (var wrong in parsed.Errors) await Console.Error.WriteLineAsync($"error: {wrong.Message}");
if (parsed.Errors.Count > 0) return 2;
return await parsed.InvokeAsync(new() { ProcessTerminationTimeout = null });

static async Task<int> Run(LocalOptions options, CancellationToken _)
{
    using var signals = new StopSignals();
    var errors = options.Errors().ToList();
    foreach (var error in errors) await Console.Error.WriteLineAsync($"error: {error}", CancellationToken.None);
    if (errors.Count > 0) return 2;

    var plans = RegionPlan.For(options);
    try
    {
        RegionPorts.RequireFree(RegionPlan.Hosted(options).Select(p => p.ToConfiguration(plans, options.Verbose)));
    }
    catch (PortInUseException taken)
    {
        foreach (var line in taken.Message.Split(Environment.NewLine)) await Console.Error.WriteLineAsync($"error: {line}", CancellationToken.None);
        await Console.Error.WriteLineAsync(
            "  Another fleet may be running. Stop it, or choose other ports with --port, --silo-port, --gateway-port.", CancellationToken.None);
        return 1;
    }

    if (Console.IsOutputRedirected) AnsiConsole.Profile.Width = 400;       // no terminal: lines stay whole
    AnsiConsole.MarkupLineInterpolated($"Lepton: {options.Regions.Count} region{(options.Regions.Count == 1 ? "" : "s")} on this machine, state in {options.Home}");
    using var memory = LibcMemory.KeepSmall();
    await using var fleet = new LocalFleet(options);
    return await RunFleet(fleet, options, signals.Asked);
}

// An interrupted run of the duration example is resumed without being named again.
static Task<bool> RunSample(LocalFleet fleet, LocalOptions options, CancellationToken stop) =>
    options.Example == LocalOptions.DurationExample
    || (options.Example is null && SampleMemory.Load(options.Home) is { Finished: false, Job: not null })
        ? new SampleRun(fleet, options).Run(stop)
        : new DigitsRun(fleet, options, stop).Run();

static async Task<int> RunFleet(LocalFleet fleet, LocalOptions options, CancellationToken stop)
{
    try
    {
        await fleet.Start(stop);
        AnsiConsole.MarkupLineInterpolated($" Dashboard {fleet.Regions[0].Configuration.Http}   Ctrl-C stops");
        AnsiConsole.MarkupLineInterpolated(
            $" API {fleet.Regions[0].Configuration.Http}api/v1 (only for you and root, on this machine)");
        Console.WriteLine($" {fleet.Regions[0].OwnerLinkLine}");
        var succeeded = !options.RunSample || await RunSample(fleet, options, stop);
        var export = CheckoutCommandLine.Export(
            AppContext.BaseDirectory, RuntimeEnvironment.GetRuntimeDirectory(), fleet.Regions[0].Configuration.Http);
        if (export is not null) Console.WriteLine($" To call lepton: {export}");
        if (options.Once) return succeeded ? 0 : 1;
        if (options.IsDemo)
        {
            Console.WriteLine(" This is a demo: the GPUs are emulated, and the jobs only count steps.");
            var server = fleet.Regions[0].Services.GetRequiredService<ClusterLepton>();
            await new DemoWork(server, TimeProvider.System).Run(stop);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, stop);
        return 0;
    }
    catch (OperationCanceledException) when (stop.IsCancellationRequested)
    {
        AnsiConsole.MarkupLine(" stopping: tasks end as preempted and resume with the next start");
        return options.Once ? 130 : 0;
    }
    catch (Exception error) when (error is StoreUnavailableException or PortInUseException or LeptonException or InvalidOperationException or ArgumentException or IOException or UnauthorizedAccessException)
    {
        await Console.Error.WriteLineAsync($"error: {error.Message}", CancellationToken.None);
        return 1;
    }
    catch (Exception error) when (!options.Verbose)
    {
        await Console.Error.WriteLineAsync($"error: {error.GetBaseException().Message}", CancellationToken.None);
        await Console.Error.WriteLineAsync("  Add --verbose to see where this happened.", CancellationToken.None);
        return 1;
    }
}
