using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Cuda.Tests.Fakes;

namespace Lepton.EndToEnd.Tests;

/// <summary>The compute check with a real silo, agent and ManagedCuda, over the fake driver.</summary>
[IntegrationTier]
public sealed class ComputeCheckTests : IAsyncDisposable
{
    private const string Region = "us-east";

    private readonly SiloFleet _fleet = new(Region);

    private ILepton Client => _fleet.Client(Region);

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    [Fact]
    public async Task A_card_that_computes_wrongly_is_closed_until_the_doctor_sees_it_pass()
    {
        await Start(3, "cuda 0 wrong 1", "cuda 2 cuMemAlloc_v2 2");
        await Cards("Suspect WrongResult", "Healthy Passed", "Healthy InUse");

        var example = await Submit($"dotnet {Programs.AddVectors} >{In("sum")}; echo $LEPTON_DEVICES >>{In("sum")}");
        await Succeeds(example);
        Assert.Equal("The sum is 1049600.\nGPU-1\n", File.ReadAllText(In("sum")));

        var found = await Doctor("--report", In("report.ini"));
        Assert.Matches("fail +run/us-east/n01/gpu-compute +the check has closed GPU-0\n.* 1 of 262144 values", found);
        Assert.Matches("ok +run/us-east/n01/gpu-compute .* on GPU-1", found);
        Assert.Matches("skip +run/us-east/n01/gpu-compute .* another program uses GPU-2", found);
        var report = File.ReadAllText(In("report.ini"));
        Assert.Contains("# fail run/node1/gpu-compute\n", report, StringComparison.Ordinal);
        Assert.DoesNotMatch("us-east|n01|/tmp|GPU-[012]\\b|127.0.0.1", report);

        Order("cuda -1 wrong 0");
        await Doctor();
        await Cards("Healthy Passed", "Healthy Passed", "Healthy InUse");

        // The report makes a second machine with the faults of the first.
        _fleet.StartAgent(Region, "n02", Libraries, ("FAKE_NVML_CONFIG", In("report.ini")));
        await CardsOf("n02", "Suspect WrongResult", "Healthy Passed", "Healthy InUse");
    }

    [Fact, LongTier]
    public async Task After_an_update_of_the_driver_no_task_fails_for_good()
    {
        await Start(6);
        await Cards([.. Enumerable.Repeat("Healthy Passed", 6)]);
        var running = await Submit($"touch {In("runs")}; until [ -e {In("go")} ]; do sleep 0.05; done");
        await _fleet.Eventually("a task to run", Region, _ => Task.FromResult(File.Exists(In("runs"))));

        Order("cuda -1 cuInit 803");
        var jobs = new List<string>();
        for (var i = 0; i < 3; i++) jobs.Add(await Submit($"dotnet {Programs.AddVectors}"));
        await Cards([.. Enumerable.Repeat("Suspect DriverFailed", 6)]);
        Assert.Contains("Restart the machine", (await Node("n01"))!.Devices[0].Why, StringComparison.Ordinal);

        // Work that has started before, and work without GPUs, go on.
        File.WriteAllText(In("go"), "");
        Assert.Single((await Succeeds(running)).Attempts);
        await Succeeds(await Submit("true", gpus: 0));

        Order("cuda -1 cuInit 0");
        var tasks = await Task.WhenAll(jobs.Select(Succeeds));
        Assert.Contains(tasks[0].Attempts, attempt => attempt.Message?.Contains("cuInit answered 803") == true);
    }

    [Theory, LongTier]
    [InlineData(null)]
    [InlineData("not an assembly")]
    public async Task Without_ManagedCuda_the_node_works_and_says_so(string? file)
    {
        var (from, to) = (Path.GetDirectoryName(Programs.Agent)!, In("agent"));
        foreach (var path in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(path, copy);
        }

        Assert.Contains("LESSER GENERAL PUBLIC LICENSE", File.ReadAllText($"{to}/ManagedCuda/LICENSE.txt"));
        File.Delete($"{to}/ManagedCuda/ManagedCuda.dll");
        if (file is not null) File.WriteAllText($"{to}/ManagedCuda/ManagedCuda.dll", file);
        _fleet.AgentProgram = $"{to}/Lepton.Agent.dll";

        await Start(2, "cuda 1 cuDevicePrimaryCtxRetain 999");

        await Cards("Healthy ContextOnly", "Suspect Failed");
        await Succeeds(await Submit("true"));
        var devices = await CommandLine.Run(_fleet.Server(Region), _fleet.Home, "devices", "-o", "wide");
        Assert.Matches("GPU-0 +Healthy +ContextOnly .*ManagedCuda cannot be used", devices.Output);
    }

    private static string[] Libraries => ["--nvml-library", FakeLibraries.Nvml, "--cuda-library", FakeLibraries.Cuda];

    private (string, string)[] Driver =>
    [
        ("FAKE_NVML_CONFIG", In("driver.ini")), ("FAKE_NVML_CONTROL", In("control")),
        ("LD_LIBRARY_PATH", Path.GetDirectoryName(FakeLibraries.Cuda)!),
    ];

    private string In(string name) => Path.Combine(_fleet.Home, name);

    private void Order(params string[] lines) => File.AppendAllLines(In("control"), lines);

    private async Task Start(int gpus, params string[] orders)
    {
        File.WriteAllLines(In("driver.ini"), Enumerable.Range(0, gpus).Select(i => $"[gpu{i}]\nuuid = GPU-{i}"));
        Order(orders);
        _fleet.StartSilo(Region);
        await _fleet.Eventually("the silo to answer", Region, async c => (await c.GetVersionAsync()).Region == Region);
        _fleet.StartAgent(Region, "n01", Libraries, Driver);
    }

    private async Task<string> Doctor(params string[] options)
    {
        string[] words = ["doctor", "--run", "--home", _fleet.Home, "--nvml-library", FakeLibraries.Nvml, .. options];
        return (await CommandLine.RunWith(_fleet.Server(Region), _fleet.Home, Driver, words)).Output;
    }

    private async Task<NodeDetail?> Node(string name) =>
        (await Client.ListNodesAsync(new NodeFilter())).Items.FirstOrDefault(node => node.Id == $"{Region}/{name}");

    private Task Cards(params string[] expected) => CardsOf("n01", expected);

    private Task CardsOf(string name, params string[] expected) => _fleet.Eventually(
        $"the GPUs of {name} to be {string.Join(", ", expected)}",
        Region,
        async _ => await Node(name) is { State: "Ready" } node
            && node.Devices.Select(gpu => $"{gpu.State} {gpu.Check?.Outcome}").SequenceEqual(expected));

    /// <summary>The task has no retry, so any failure that counts is for good.</summary>
    private async Task<string> Submit(string script, int gpus = 1)
    {
        var spec = JsonNode.Parse("""
            {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "gpu", "retry": {"max": 0},
             "run": {"env": {}}, "resources": {"cpus": 0.5, "memory": "200MiB"}}
            """)!;
        spec["run"]!["script"] = script;
        foreach (var (name, value) in Driver) spec["run"]!["env"]![name] = value;
        if (gpus > 0) spec["resources"]!["gpus"] = gpus;
        return (await Client.SubmitAsync(spec.ToJsonString(), new SubmitOptions())).Job;
    }

    private async Task<TaskDetail> Succeeds(string job)
    {
        await _fleet.Eventually(
            $"{job} to end", Region, async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));
        var task = await Client.GetTaskAsync($"{job}/0");
        Assert.True(task.State == "Succeeded", $"{task.Message}\n{_fleet.Output}");
        return task;
    }
}
