using System.Collections;
using System.Globalization;
using System.Numerics;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Containers.Apptainer;

/// <summary>The program <c>apptainer</c>. It has no daemon, and a container is a child of its process.</summary>
/// <remarks>SingularityCE takes the same commands, and names its variables after itself.</remarks>
/// <param name="name">A path, or a name that is looked up in the PATH at each call.</param>
internal sealed class ApptainerEngine(string name, string stateFolder) : IContainerEngine
{
    private const string Singularity = "singularity";

    private static readonly TimeSpan s_probeLimit = TimeSpan.FromSeconds(60);
    private static readonly string[] s_systemFolders = ["/usr", "/bin", "/lib", "/lib64"];

    /// <summary>Teams have users of their own, for whom the agent would unpack files as root.</summary>
    public bool HasTeamUsers { get; set; }

    public ContainerExtras Extras { get; init; } = ContainerExtras.None;

    public string Program => Environment.GetEnvironmentVariable("PATH") is var path
        && Linux.Programs.Find(name, path) is { } found ? found
        : (name == TaskImages.Apptainer ? Linux.Programs.Find(Singularity, path) : null) ?? name;

    public bool IsInstalled => Path.IsPathRooted(Program);

    /// <summary>The options of every container. Without <c>--no-eval</c>, a shell would evaluate variables.</summary>
    public static string[] Options =>
    [
        "--cleanenv", "--no-eval", "--writable-tmpfs", "--no-mount", "home,cwd",
        .. IsLimitedRoot ? ["--userns"] : Array.Empty<string>(),
    ];

    /// <summary>Root lacks a capability, as in a container. Apptainer then works only in a user namespace.</summary>
    private static bool IsLimitedRoot { get; } = Environment.IsPrivilegedProcess
        && File.ReadLines("/proc/self/status").First(one => one.StartsWith("CapEff:", StringComparison.Ordinal))
            is var line
        && BitOperations.PopCount(Convert.ToUInt64(line["CapEff:".Length..].Trim(), 16))
            <= int.Parse(File.ReadAllText("/proc/sys/kernel/cap_last_cap"), CultureInfo.InvariantCulture);

    /// <summary>The same values under the names by which Apptainer passes them into a container.</summary>
    public static SortedDictionary<string, string> ForContainer(
        string program, IReadOnlyDictionary<string, string> variables) => new(
        variables.Where(variable => variable.Key != "HOME")
            .ToDictionary(variable => $"{PrefixOf(program)}ENV_{variable.Key}", variable => variable.Value),
        StringComparer.Ordinal);

    /// <summary>The environment of Apptainer's own process, which passes these variables into its container.</summary>
    public static SortedDictionary<string, string> EnvironmentOf(
        string program, IReadOnlyDictionary<string, string> variables)
    {
        // Apptainer passes its own proxy variables into a container even with --cleanenv.
        var all = ForContainer(program, variables);
        foreach (var (name, value) in ClientVariables.Make().Where(one => !IsOfProxy(one.Key))) all[name] = value;

        // A site sets Apptainer's own variables, such as its mounts and its login to a registry.
        foreach (DictionaryEntry own in Environment.GetEnvironmentVariables())
        {
            if (own is { Key: string name, Value: string value } && IsOfSite(program, name)) all[name] = value;
        }

        // The keeper and the sweeps read these of the first process.
        foreach (var (name, value) in variables.Where(variable => IsOfAgent(variable.Key))) all[name] = value;

        // Outside of system packages, unsquashfs lies beside the program.
        var real = Path.IsPathRooted(program) && File.Exists(program) ? File.ResolveLinkTarget(program, true) : null;
        if (Path.GetDirectoryName(real?.FullName ?? program) is { Length: > 0 } tools)
        {
            all["PATH"] = $"{tools}:{all.GetValueOrDefault("PATH", "/usr/bin:/bin")}";
        }

        return all;
    }

    /// <summary>Runs a container that consists of this machine's own programs.</summary>
    public async Task<string?> Probe(CancellationToken cancel)
    {
        if (HasTeamUsers) return "Apptainer runs no images where teams have users of their own. Use docker or podman";
        if (!IsInstalled) return $"The program '{name}' is not in the PATH. Install it";
        var empty = Directory.CreateDirectory(Path.Combine(stateFolder, "empty-image")).FullName;
        var system = string.Join(',', s_systemFolders.Where(Directory.Exists));
        var tried = await Call(["exec", .. Options, "--bind", system, empty, "/bin/true"], s_probeLimit, cancel);
        return tried.Ok ? null : $"apptainer starts no container: {tried.Why.TrimEnd('.')}. Check its installation";
    }

    /// <param name="scratch">The folder for its downloads and temporary files; null: its usual ones.</param>
    public async Task<EngineCall> Call(
        string[] arguments, TimeSpan limit, CancellationToken cancel, string? scratch = null)
    {
        var variables = EnvironmentOf(Program, new Dictionary<string, string>());
        foreach (var (name, value) in ClientVariables.Make()) variables.TryAdd(name, value);
        if (scratch is not null)
        {
            var prefix = PrefixOf(Program);
            variables[$"{prefix}_CACHEDIR"] = variables[$"{prefix}_TMPDIR"] = scratch;
            variables.Remove($"{prefix}_DISABLE_CACHE");
        }

        string[] command = [Program, "--silent", "--nocolor", .. arguments];
        if (IsLimitedRoot && arguments[0] == "build") command = ["unshare", "--map-root-user", .. command];
        var call = await EngineCall.Run(command[0], command[1..], variables, limit, cancel);

        // Its last message may have several lines.
        var last = call.Error.Split("FATAL:")[^1];
        return call with { Error = string.Join(' ', last.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)) };
    }

    private static string PrefixOf(string program) =>
        Path.GetFileName(program) == Singularity ? "SINGULARITY" : "APPTAINER";

    private static bool IsOfProxy(string name) => name.EndsWith("_PROXY", StringComparison.OrdinalIgnoreCase);

    private static bool IsOfSite(string program, string name) =>
        name.StartsWith($"{PrefixOf(program)}_", StringComparison.Ordinal) || name is "SSL_CERT_FILE" or "SSL_CERT_DIR";

    private static bool IsOfAgent(string name) =>
        name.StartsWith(VariableNames.OwnPrefix, StringComparison.Ordinal) || name == "CUDA_MPS_PIPE_DIRECTORY";
}
