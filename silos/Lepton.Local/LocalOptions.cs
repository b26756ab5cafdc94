using System.CommandLine;
using Lepton.Hosting;
using Lepton.Linux;

namespace Lepton.Local;

/// <summary>What a person may say on the command line of the local fleet.</summary>
public sealed record LocalOptions
{
    /// <summary>Regions that one machine is asked to host at most.</summary>
    public const int LargestFleet = 8;

    /// <summary>Agents of one region at most.</summary>
    public const int MostNodes = 16;

    internal const string DurationExample = "duration";

    /// <summary>Folder that holds everything durable.</summary>
    public required string Home { get; init; }

    public required IReadOnlyList<string> Regions { get; init; }

    /// <summary>The regions that this process hosts; empty: all. The others are hosted by other processes of this machine, started with the same names and ports.</summary>
    public IReadOnlyList<string> Only { get; init; } = [];

    /// <summary>How long ended jobs, logs and artifacts are kept. By default they stay.</summary>
    public TimeSpan Retain { get; init; } = new RetentionOptions().Jobs;

    /// <summary>First HTTP port; the second region takes the next one, and so on.</summary>
    public required int HttpPort { get; init; }

    /// <summary>First port between silos, and first port of the gateways.</summary>
    public required int SiloPort { get; init; }

    public required int GatewayPort { get; init; }

    /// <summary>Cores that each agent offers.</summary>
    public required int Cpus { get; init; }

    /// <summary>Agents of each region, each a node.</summary>
    public required int Nodes { get; init; }

    /// <summary>Which devices are offered, in the words of the agent's own option. Real ones go to one node.</summary>
    public string Devices { get; init; } = "none";

    /// <summary>The memory that each agent offers; null: see <see cref="Agents.NodeOffer"/>.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>The options for volumes, which every agent gets.</summary>
    internal IReadOnlyList<string> VolumeArguments { get; init; } = [];

    /// <summary>The only real GPUs that are offered, as indexes or UUIDs with commas; null: all.</summary>
    internal string? VisibleDevices { get; init; }

    /// <summary>The engine of all agents; see <see cref="Agents.FoundEngine"/>.</summary>
    internal string Containers { get; init; } = Agents.FoundEngine.None;

    /// <summary>The options that add to all containers, which every agent gets.</summary>
    internal IReadOnlyList<string> ContainerArguments { get; init; } = [];

    /// <summary>Labels of nodes; see <see cref="Agents.NodeSettings"/>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    public IReadOnlyList<string> Taints { get; init; } = [];

    public required bool Once { get; init; }

    public required bool RunSample { get; init; }

    /// <summary>The sample job that <c>--example</c> names; null: none is named.</summary>
    internal string? Example { get; init; }

    /// <summary>The folder of the real trace for the duration example; null: it uses generated rows.</summary>
    internal string? Trace { get; init; }

    public required bool Verbose { get; init; }

    internal bool IsDemo { get; init; }

    /// <summary>Where <c>LEPTON_HOME</c> points, else a folder under the user's data directory.</summary>
    public static string DefaultHome => HomeFolder.Of(Environment.GetEnvironmentVariable);

    /// <summary>The root command; <paramref name="run"/> gets the options and returns the exit code.</summary>
    public static RootCommand Command(Func<LocalOptions, CancellationToken, Task<int>> run)
    {
        var once = new Option<bool>("--once") { Description = "Leave when the sample has ended: 0 when it succeeded, 1 when not." };
        var noSample = new Option<bool>("--no-sample") { Description = "Start the regions only." };
        var example = new Option<string?>("--example") { Description = "Which sample job to run. Default: digits." }
            .AcceptOnlyFromAmong("digits", DurationExample);
        var trace = new Option<string?>("--trace")
        {
            Description = "A folder with the openb trace, for --example duration. Default: generated rows.",
            HelpName = "DIR",
        };
        var verbose = new Option<bool>("--verbose") { Description = "Show the silos' own log lines." };
        var home = new Option<string>("--home") { Description = "Folder for all state.", DefaultValueFactory = _ => DefaultHome, HelpName = "DIR" };
        var regions = new Option<string>("--regions") { Description = "Names, separated by commas.", DefaultValueFactory = _ => "us-east,eu-west,ap-south", HelpName = "NAMES" };
        var only = new Option<string>("--only") { Description = "Host only these of the regions; others are hosted by other processes with the same --regions and ports.", DefaultValueFactory = _ => "", HelpName = "NAMES" };
        var retain = new Option<TimeSpan?>("--retain")
        {
            Description = "Delete ended jobs with their logs and files after this time: 7d, 6h, 90m, 120s. "
                + "At least 1m. Default: they stay.",
            CustomParser = result => Duration(result),
            HelpName = "TIME",
        };
        var http = Port("--port", "First HTTP port; one for each region from here on.", 8080);
        var silo = Port("--silo-port", "First silo port.", 11111);
        var gateway = Port("--gateway-port", "First gateway port.", 30001);
        var cpus = new Option<int>("--cpus") { Description = "Cores that each agent offers.", DefaultValueFactory = _ => Math.Max(2, Environment.ProcessorCount), HelpName = "N" };

        var nodes = new Option<int>("--nodes") { Description = "Agents of each region, each a node.", DefaultValueFactory = _ => 1, HelpName = "N" };
        var devices = new Option<string>("--devices")
        {
            Description = "auto: the first node of the first region offers the driver's devices. "
                + "Or none, or emulated:8xH100 for each agent.",
            DefaultValueFactory = _ => "auto",
            HelpName = "WHICH",
        };
        var memory = new Option<long?>("--memory")
        {
            Description = "Memory that each agent offers. Default: all for the first node, 4GiB for the others.",
            CustomParser = Size,
            HelpName = "SIZE",
        };
        var labels = new Option<string[]>("--label") { Description = "A label of every node, or of one: zone=a, n01:zone=a, us-east/n01:zone=a. May be given several times.", HelpName = "KEY=VALUE" };
        var taints = new Option<string[]>("--taint") { Description = "A taint of every node, or of one: team=x:NoSchedule, n01:team=x:NoSchedule. May be given several times.", HelpName = "KEY=VALUE:EFFECT" };
        var volumes = new Option<string[]>("--volume") { Description = "A volume of every node: data=/mnt/data." };
        var checkpoints = new Option<string?>("--checkpoint-volume")
        {
            Description = "The --volume on which gangs share their checkpoint folders.",
        };
        var visible = new Option<string?>("--visible-devices")
        {
            Description = "The only real GPUs offered: indexes or UUIDs with commas. Default: $CUDA_VISIBLE_DEVICES, "
                + "else all.",
            HelpName = "LIST",
        };
        var containers = new Option<string>("--containers")
        {
            Description = "What runs images. auto: Docker or Podman, whichever works.",
            DefaultValueFactory = _ => Agents.FoundEngine.Auto,
        }.AcceptOnlyFromAmong("auto", "none", "docker", "podman", "apptainer");
        Option<string[]>[] extras =
        [
            new("--container-env") { Description = "A variable of every container: NAME=VALUE." },
            new("--container-mount") { Description = "A mount of every container: SOURCE[:TARGET][:ro]." },
            new("--container-option") { Description = "An option of the engine for every container." },
        ];
        var demo = new Option<bool>("--demo") { Description = "Keep emulated GPUs busy with jobs of three teams." };
        var root = new RootCommand("Starts several regions of Lepton on this machine, each a cluster of its own, and runs the sample job.");
        Option[] all =
        [
            once, noSample, verbose, home, regions, only, retain, http, silo, gateway, cpus, nodes, devices, memory,
            labels, taints, example, trace, volumes, checkpoints, demo, visible, containers, .. extras,
        ];
        foreach (var option in all) root.Options.Add(option);
        root.Validators.Add(result =>
        {
            if (result.GetResult(visible) is not null
                && result.GetResult(devices) is { Tokens: [{ Value: not Agents.NodeOffer.RealDevices }] })
            {
                result.AddError("--visible-devices selects among real GPUs, and none are offered. Leave it out.");
            }

            Option[] shape = [regions, only, nodes, devices, cpus, example, once, visible, containers, .. extras];
            var given = Array.Find(shape, one => result.GetResult(one) is { Implicit: false });
            if (given is null || !result.GetValue(demo)) return;
            result.AddError($"--demo has its own nodes and jobs, and takes no {given.Name}.");
        });
        root.SetAction((parsed, cancel) =>
        {
            var options = new LocalOptions
            {
                Home = Path.GetFullPath(parsed.GetValue(home)!),
                Regions = Names(parsed.GetValue(regions)!),
                Only = Names(parsed.GetValue(only)!),
                Retain = parsed.GetValue(retain) ?? new RetentionOptions().Jobs,
                HttpPort = parsed.GetValue(http),
                SiloPort = parsed.GetValue(silo),
                GatewayPort = parsed.GetValue(gateway),
                Cpus = parsed.GetValue(cpus),
                Nodes = parsed.GetValue(nodes),
                Devices = parsed.GetValue(devices)!,
                MemoryBytes = parsed.GetValue(memory),
                Labels = parsed.GetValue(labels) ?? [],
                Taints = parsed.GetValue(taints) ?? [],
                VolumeArguments =
                [
                    .. (parsed.GetValue(volumes) ?? []).SelectMany(volume => new[] { "--volume", volume }),
                    .. parsed.GetValue(checkpoints) is { } shared ? ["--checkpoint-volume", shared] : (string[])[],
                ],
                VisibleDevices = parsed.GetValue(visible) ?? CardsOfCuda(),
                Containers = parsed.GetValue(containers)!,
                ContainerArguments =
                    [.. extras.SelectMany(one => (parsed.GetValue(one) ?? []).Select(value => $"{one.Name}={value}"))],
                Once = parsed.GetValue(once),
                RunSample = !parsed.GetValue(noSample),
                Example = parsed.GetValue(example),
                Trace = parsed.GetValue(trace),
                Verbose = parsed.GetValue(verbose),
            };
            return run(parsed.GetValue(demo) ? Demo.DemoFleet.Of(options) : options, cancel);
        });
        return root;
    }

    /// <summary>Everything that is wrong with these options; empty = fine.</summary>
    public IEnumerable<string> Errors()
    {
        if (Regions.Count is 0 or > LargestFleet)
        {
            yield return $"--regions takes 1 to {LargestFleet} names, {Regions.Count} were given. "
                + "For example us-east,eu-west,ap-south.";
        }

        foreach (var name in Regions.Where(n => n.Length > 40 || !char.IsAsciiLetterLower(n[0]) || n.Any(c => !char.IsAsciiLetterLower(c) && !char.IsAsciiDigit(c) && c != '-')))
        {
            yield return $"Region '{name}' is not a name: 1 to 40 of a-z, 0-9 and -, a letter first.";
        }

        foreach (var twice in Regions.GroupBy(n => n).Where(g => g.Count() > 1)) yield return $"Region '{twice.Key}' is named {twice.Count()} times.";
        if (Cpus is < 1 or > 1024)
        {
            yield return $"--cpus {Cpus} is out of range. "
                + $"For example {Environment.ProcessorCount}; 1 to 1024 are allowed.";
        }

        foreach (var name in Only.Where(n => !Regions.Contains(n)))
            yield return $"--only names '{name}', which is none of the regions. "
                + $"Use one of {string.Join(", ", Regions)}.";
        if (Only.Count > 0 && RunSample)
            yield return "--only hosts a part of the fleet, and the sample needs all of it. Add --no-sample.";
        if (Example is not null && !RunSample)
            yield return "--example names a sample job, and --no-sample runs none. Leave one out.";
        if (Trace is not null && Example != DurationExample)
            yield return "--trace is the data of the duration example. Add --example duration.";
        if (Trace is not null && Sample.TraceShards.ListIn(Trace) is null)
            yield return $"--trace '{Trace}' is not a folder with {Sample.TraceShards.ListName}, plain or as .gz.";
        if (Retain < TimeSpan.FromMinutes(1))
        {
            yield return $"--retain {Retain} is too short: what has just ended could not be read any more. "
                + "For example 1m.";
        }

        if (Nodes is < 1 or > MostNodes)
        {
            yield return $"--nodes {Nodes} is out of range. For example 2; 1 to {MostNodes} are allowed.";
        }

        if (!Devices.StartsWith("emulated:", StringComparison.Ordinal) && Devices is not ("none" or "auto"))
            yield return $"--devices '{Devices}' is not known. For example none, auto or emulated:8xH100.";
        if (Devices == Agents.NodeOffer.RealDevices && VisibleDevices is not (null or "none")
            && !VisibleDevices.Split(',').All(IsCard))
        {
            yield return $"--visible-devices '{VisibleDevices}' is not a list of GPUs. "
                + "Write indexes or UUIDs with commas, for example 0,3.";
        }

        if (Containers == Agents.FoundEngine.None && ContainerArguments is [var extra, ..])
            yield return $"{extra.Split('=')[0]} needs an engine, and --containers is none. Leave one out.";
        foreach (var error in Agents.NodeSettings.Errors(this)) yield return error;
        int[] firsts = [HttpPort, SiloPort, GatewayPort];
        foreach (var port in firsts.Where(p => p is < 1024 or > 65000))
        {
            yield return $"Port {port} is out of range. For example 8080; 1024 to 65000 are allowed.";
        }

        Array.Sort(firsts);
        for (var i = 1; i < firsts.Length; i++)
        {
            if (firsts[i] - firsts[i - 1] < Regions.Count)
                yield return $"Ports {firsts[i - 1]} and {firsts[i]} are less than {Regions.Count} apart, and each of "
                    + $"the {Regions.Count} regions needs its own. Keep the three ranges further apart.";
        }
    }

    private static bool IsCard(string name) =>
        name.Split('-') is ["GPU" or "MIG", _, ..] || (name != "" && name.All(char.IsAsciiDigit));

    /// <summary>CUDA shows the GPUs before the first entry that names none, so an empty value hides all.</summary>
    private static string? CardsOfCuda() => Environment.GetEnvironmentVariable("CUDA_VISIBLE_DEVICES") is { } text
        ? Names(text).TakeWhile(IsCard).ToList() is [_, ..] cards ? string.Join(',', cards) : "none"
        : null;

    private static TimeSpan Duration(System.CommandLine.Parsing.ArgumentResult given)
    {
        var text = given.Tokens.Count == 1 ? given.Tokens[0].Value : "";
        if (Specs.DurationText.TryParse(text, out var time)) return time;
        given.AddError($"'{text}' is not a time. For example 7d, 6h, 90m or 120s.");
        return default;
    }

    private static long? Size(System.CommandLine.Parsing.ArgumentResult given)
    {
        var text = given.Tokens.Count == 1 ? given.Tokens[0].Value : "";
        if (Specs.SizeText.OfMachine(text) is { } bytes) return bytes;
        given.AddError($"--memory '{text}' is not a size from 1MiB to 1024TiB. For example 16GiB.");
        return null;
    }

    private static string[] Names(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static Option<int> Port(string name, string description, int standard) =>
        new(name) { Description = description, DefaultValueFactory = _ => standard, HelpName = "PORT" };
}
