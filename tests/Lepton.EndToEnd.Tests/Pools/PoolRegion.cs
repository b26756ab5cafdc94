using System.Diagnostics;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Identity;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Pools;

/// <summary>A silo with an https address on loopback, one pool and no node.</summary>
internal sealed class PoolRegion : IDisposable
{
    /// <summary>Machines stay until a test shortens this, so none ends because the test is slow.</summary>
    private const string Patient = "idleFor: 1h";

    private readonly int _ports = ReservedPorts.Block(5);
    private readonly List<Process> _started = [];
    private readonly StringBuilder _output = new();

    public PoolRegion() => Client = new HttpLepton(HttpLepton.NewHttpClient(Server, Fleet.Patience / 2));

    public string Home { get; } = Directory.CreateTempSubdirectory("lepton-pool-").FullName;

    public ILepton Client { get; }

    /// <summary>Nothing listens there, and it is no metadata address.</summary>
    public string SpotNotice => $"http://127.0.0.1:{_ports + 4}/";

    public string Output
    {
        get
        {
            lock (_output) return _output.ToString();
        }
    }

    public Uri Server => new($"http://127.0.0.1:{_ports}/");

    public string PathOf(string name) => Path.Combine(Home, name);

    /// <param name="provider">A map in one line.</param>
    public void Write(string provider, string zones) => File.WriteAllText(PathOf("region.yaml"), $$"""
        region: us-east
        dataFolder: data
        siloPort: {{_ports + 1}}
        fleet:
          - region: us-east
            gateway: "127.0.0.1:{{_ports + 2}}"
            http: "{{Server}}"
            https: "https://127.0.0.1:{{_ports + 3}}/"
        https: {listen: "127.0.0.1:{{_ports + 3}}"}
        times: {nodeLease: 2m}
        log: warning
        pools:
          - name: gpu
            provider: {{provider}}
            max: 4
            {{Patient}}
            listEvery: 1s
            avoidFor: 1h
            labels: {note: "it's $HOME"}
            types:
              - {name: g4dn.xlarge, cpus: 2, memory: 1GiB, devices: "T4:1", usdPerHour: 0.5, zones: [{{zones}}]}
        """);

    public async Task<Process> StartSilo(params (string Name, string Value)[] variables)
    {
        var silo = Run("dotnet", [Programs.Silo, PathOf("region.yaml")], variables);
        await Eventually("the region", async () => (await Client.ListRegionsAsync()).Items.Any());
        return silo;
    }

    public Process Run(string program, string[] arguments, params (string Name, string Value)[] variables)
    {
        var start = new ProcessStartInfo(program, arguments);
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        foreach (var (name, value) in variables) start.Environment[name] = value;
        var process = Process.Start(start)!;
        process.OutputDataReceived += Keep;
        process.ErrorDataReceived += Keep;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        _started.Add(process);
        return process;
    }

    /// <summary>Submits a task for a GPU. It writes the file "runs", and ends when the file "go" is there.</summary>
    public async Task<string> Submit() => (await Client.SubmitAsync(
        $$"""
        apiVersion: lepton.dev/v1
        kind: Task
        name: rented
        run: {command: [sh, -c, 'touch "$0/runs"; until [ -e "$0/go" ]; do sleep 0.1; done; echo 42', "{{Home}}"]}
        resources: {gpus: 1, cpus: 1, memory: 64MiB}
        """,
        new SubmitOptions())).Job;

    /// <summary>Lets the task end, checks its result, and returns its node.</summary>
    public async Task<NodeDetail> Finish(string job)
    {
        await File.WriteAllTextAsync(PathOf("go"), "");
        await Eventually("the job's end", async () => TaskStates.IsJobOver((await Client.GetJobAsync(job)).State));
        var task = await Client.GetTaskAsync($"{job}/0");
        Assert.Equal(("Succeeded", 1), (task.State, task.Attempts.Length));
        Assert.Equal("42", (await CommandLine.RunHere(Server, "logs", job)).Output.Trim());
        var node = Assert.Single((await Client.ListNodesAsync(new NodeFilter())).Items);
        Assert.Equal((task.Node, "gpu", "it's $HOME"), (node.Id, node.Labels["pool"], node.Labels["note"]));
        return node;
    }

    /// <summary>Runs <c>lepton region apply</c> with a copy of the region's file in which a text is replaced.</summary>
    public async Task<(int Exit, string Said)> Apply(string before, string after)
    {
        var text = await File.ReadAllTextAsync(PathOf("region.yaml"));
        await File.WriteAllTextAsync(PathOf("next.yaml"), text.Replace(before, after, StringComparison.Ordinal));
        var (exit, output, error) = await CommandLine.RunHere(Server, "region", "apply", PathOf("next.yaml"));
        return (exit, output + error);
    }

    public async Task ShortenIdleTime()
    {
        var (exit, said) = await Apply(Patient, "idleFor: 1s");
        Assert.True(exit == 0, said);
    }

    /// <summary>Waits until the region has no node, and its register no entry.</summary>
    public async Task UntilNothingIsLeft()
    {
        await Eventually("no node", async () => !(await Client.ListNodesAsync(new NodeFilter())).Items.Any());
        var register = PathOf("data/identity/machines.json");
        await Until("an empty register", () => new Register(register).State is { Members: [], Invitations: [] });
        Assert.DoesNotContain("#node.", Output, StringComparison.Ordinal);
    }

    public Task Until(string what, Func<bool> holds) => Eventually(what, () => Task.FromResult(holds()));

    public Task Eventually(string what, Func<Task<bool>> holds) =>
        Fleet.Eventually(what, Client, _ => holds(), () => Output);

    public void Dispose()
    {
        for (var left = Programs.OfHome(Home); left.Count > 0; left = Programs.OfHome(Home))
        {
            foreach (var pid in left) Programs.Signal(pid, Programs.SigKill);
        }

        foreach (var process in _started) process.Dispose();
        Directory.Delete(Home, recursive: true);
    }

    private void Keep(object sender, DataReceivedEventArgs line)
    {
        lock (_output) _output.AppendLine(line.Data);
    }
}
