using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Lepton.Tests.Shared;

/// <summary>The parts of the lab that a test may kill or stop.</summary>
internal enum LabPart
{
    ApiServer,
    Kubelet,
}

/// <summary>
/// The cluster of <c>infra/lab/kubernetes.sh</c>, seen from outside. A process has one, which starts on first use and
/// ends with the process. <c>LEPTON_TEST_KUBERNETES_LAB</c> names the folder of one that is up already.
/// </summary>
internal sealed class KubernetesLab
{
    public const string Node = "n1";
    public const string NodeAddress = "10.88.0.1";
    public const string Busybox = "localhost/busybox:1";

    private static readonly string s_script = RepositoryRoot.PathOf("infra", "lab", "kubernetes.sh");
    private static readonly Lazy<Task<string?>> s_missing = new(Check);
    private static readonly Lazy<Task<KubernetesLab>> s_shared = new(Open);

    private readonly LabPort _api;

    private KubernetesLab(string folder)
    {
        Folder = folder;
        Network = new LabNetwork(int.Parse(File.ReadAllText(PathOf("pid")), CultureInfo.InvariantCulture));
        _api = Forward(6443);
        Kubeconfig = WriteKubeconfig(token: null);
        Client = new k8s.Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(Kubeconfig));
    }

    /// <summary>It has the same path on the node. The logs of the cluster's parts are in <c>logs</c>.</summary>
    public string Folder { get; }

    public LabNetwork Network { get; }

    /// <summary>The file of an admin, for programs outside of the lab.</summary>
    public string Kubeconfig { get; }

    /// <summary>An admin's client.</summary>
    public IKubernetes Client { get; }

    /// <summary>Why no lab can run here; null: it can.</summary>
    public static Task<string?> Missing() => s_missing.Value;

    public static Task<KubernetesLab> Shared() => s_shared.Value;

    /// <summary>Repeats a question until the answer is yes. The limit only ends a wait that hangs.</summary>
    public static async Task Until(string what, Func<Task<bool>> holds)
    {
        for (var began = Stopwatch.GetTimestamp(); !await holds(); await Task.Delay(100))
        {
            if (Stopwatch.GetElapsedTime(began).TotalMinutes > 5) throw new TimeoutException($"In vain: {what}.");
        }
    }

    /// <summary>A port on this machine's loopback that leads to a port of the node, a pod or a Service.</summary>
    public LabPort Forward(int port, string address = "127.0.0.1") =>
        Network.Forward(new IPEndPoint(IPAddress.Parse(address), port));

    /// <summary>Runs a command on the node, in the folder of the repository. Its kubectl and helm are admins.</summary>
    public Task<CommandResult> Try(IEnumerable<string> command, string input = "") =>
        CommandResult.Of(["bash", s_script, "in", Folder, .. command], input);

    /// <summary>As <see cref="Try"/>, but it must succeed. Returns its output.</summary>
    public async Task<string> Run(params string[] command) => (await Try(command)).OrThrow();

    /// <summary>Gives the node the images of an archive, in the format of Docker or OCI.</summary>
    public Task Import(string archive) => Script("import", archive);

    /// <summary>An empty folder with a short path, which is the same on the node: for <c>hostPath</c>.</summary>
    public string NewFolder() => Directory.CreateDirectory(PathOf(Unique("h"))).FullName;

    /// <summary>A namespace in which pods can be created at once.</summary>
    /// <param name="security">Its level of the Pod Security Standards.</param>
    public async Task<string> NewNamespace(string security = "privileged")
    {
        var name = Unique("test-");
        var labels = new Dictionary<string, string> { ["pod-security.kubernetes.io/enforce"] = security };
        await Client.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = name, Labels = labels } });
        try
        {
            var account = new V1ServiceAccount { Metadata = new() { Name = "default" } };
            await Client.CoreV1.CreateNamespacedServiceAccountAsync(account, name);
        }
        catch (HttpOperationException made) when (made.Response.StatusCode == HttpStatusCode.Conflict)
        {
            // The controller was faster.
        }

        return name;
    }

    /// <summary>A kubeconfig for programs outside of the lab.</summary>
    /// <param name="token">That of a service account; null: the admin's.</param>
    /// <param name="port">A forwarded port of the API server that the test may break; null: the common one.</param>
    public string WriteKubeconfig(string? token, int? port = null)
    {
        var text = File.ReadAllText(PathOf("kubeconfig"))
            .Replace(":6443\"", $":{port ?? _api.Port}\"", StringComparison.Ordinal);
        var admin = File.ReadAllText(PathOf("tokens.csv")).Split(',')[0];
        var path = PathOf(Unique("kubeconfig-"));
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var file = new StreamWriter(path, options);
        file.Write(text.Replace(admin, token ?? admin, StringComparison.Ordinal));
        return path;
    }

    /// <summary>Gives the node an extended resource without hardware, which scheduler and kubelet count.</summary>
    public async Task SetResource(string name, int count)
    {
        var amount = new Dictionary<string, string> { [name] = count.ToString(CultureInfo.InvariantCulture) };
        var patch = JsonSerializer.Serialize(new { status = new { capacity = amount } });
        await Client.CoreV1.PatchNodeStatusAsync(new V1Patch(patch, V1Patch.PatchType.MergePatch), Node);
        // Only when the kubelet has made it allocatable does it admit pods that ask for it.
        await Until($"the node offers {name}", async () =>
            (await Client.CoreV1.ReadNodeAsync(Node)).Status.Allocatable.TryGetValue(name, out var offered)
            && offered.ToDecimal() == count);
    }

    /// <summary>SIGKILL. Returns when the process is gone. The cluster's objects and containers stay.</summary>
    public Task Kill(LabPart part) => Script("signal", NameOf(part), "KILL");

    /// <summary>Starts a part unless it runs, and returns when it serves.</summary>
    public Task Start(LabPart part) => Script("start", NameOf(part));

    /// <summary>SIGSTOP.</summary>
    public Task Pause(LabPart part) => Script("signal", NameOf(part), "STOP");

    /// <summary>SIGCONT.</summary>
    public Task Resume(LabPart part) => Script("signal", NameOf(part), "CONT");

    private static string NameOf(LabPart part) => part == LabPart.ApiServer ? "apiserver" : "kubelet";

    private static string Unique(string prefix) => prefix + Guid.NewGuid().ToString("N")[..6];

    private static async Task<string?> Check()
    {
        if (!OperatingSystem.IsLinux()) return "The Kubernetes lab needs Linux.";
        var check = await CommandResult.Of(["bash", s_script, "check"]);
        return check.Exit == 0 ? null : check.Error.Trim();
    }

    private static async Task<KubernetesLab> Open()
    {
        if (Environment.GetEnvironmentVariable("LEPTON_TEST_KUBERNETES_LAB") is { Length: > 0 } named)
        {
            return new KubernetesLab(Path.GetFullPath(named));
        }

        // The script has a session of its own, so that it outlives a kill of this process group, and cleans up.
        var folder = Path.Combine(Path.GetTempPath(), Unique("lepton-k8s-"));
        var holder = Process.Start(new ProcessStartInfo("setsid", ["--wait", "bash", s_script, "hold", folder])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            holder.StandardInput.Close();

            // The script goes on by itself, and xunit fails a process that takes 10 s to exit.
            holder.WaitForExit(TimeSpan.FromSeconds(3));
        };
        var complaint = holder.StandardError.ReadToEndAsync();
        return await holder.StandardOutput.ReadLineAsync() is null
            ? throw new InvalidOperationException(await complaint)
            : new KubernetesLab(folder);
    }

    private string PathOf(string name) => Path.Combine(Folder, name);

    private async Task Script(string verb, params string[] arguments) =>
        (await CommandResult.Of(["bash", s_script, verb, Folder, .. arguments])).OrThrow();
}
