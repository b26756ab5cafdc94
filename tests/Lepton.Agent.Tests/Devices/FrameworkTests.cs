using Lepton.Agent.Attempts;
using Lepton.Agent.Devices;
using Lepton.Agent.Tests.Kit;
using Lepton.Cuda.Tests.Fakes;
using Lepton.Model;

namespace Lepton.Agent.Tests.Devices;

/// <summary>What unchanged programs get on the fake driver, and what is said of them at their end.</summary>
[Collection(DriverCollection.Name)]
[IntegrationTier]
public sealed class FrameworkTests
{
    private const string Card = "[gpu0]\nuuid = GPU-0\nmem_total_mib = 40960\nmem_reserved_mib = 0\n";
    private const string Limits = "echo $TF_FORCE_GPU_ALLOW_GROWTH,$XLA_PYTHON_CLIENT_PREALLOCATE,"
        + "$XLA_PYTHON_CLIENT_MEM_FRACTION";

    [Theory]
    [InlineData("", "")]
    [InlineData("/own", "/own:")]
    public async Task A_task_finds_the_driver_of_its_agent_behind_its_own_folders(string own, string first)
    {
        var (_, log) = await Run(1000, ["sh", "-c", "echo $LD_LIBRARY_PATH"], $"LD_LIBRARY_PATH={own}");

        // A process loads NVML once, and an earlier test may have done that through a link in another folder.
        var folders = new[] { FakeLibraries.Cuda, Cuda.Nvml.NvmlLibrary.Loaded }.Select(Path.GetDirectoryName);
        Assert.Equal($"{first}{string.Join(':', folders.Distinct())}\n", log);
    }

    [Theory]
    [InlineData(1000, "A=b", ",,")]
    [InlineData(500, "A=b", "true,false,0.45")]
    [InlineData(100, "A=b", "true,false,0.075")]
    [InlineData(25, "A=b", "true,false,0.0125")]
    [InlineData(100, "TF_FORCE_GPU_ALLOW_GROWTH=false", "false,false,0.075")]
    [InlineData(100, "XLA_PYTHON_CLIENT_PREALLOCATE=true", "true,true,0.075")]
    [InlineData(100, "XLA_PYTHON_CLIENT_MEM_FRACTION=.05", "true,false,.05")]
    [InlineData(100, "XLA_CLIENT_MEM_FRACTION=.05", "true,false,")]
    public async Task A_share_limits_JAX_and_TensorFlow_unless_the_user_has(int share, string own, string expected) =>
        Assert.Equal($"{expected}\n", (await Run(share, ["sh", "-c", Limits], own)).Log);

    [Theory]
    [InlineData(100, "/env/bin/vllm serve m", " --gpu-memory-utilization=0.075")]
    [InlineData(100, "python -m vllm.entrypoints.openai.api_server", " --gpu-memory-utilization=0.075")]
    [InlineData(100, "vllm serve m --gpu_memory_utilization 0.05", "")]
    [InlineData(100, "vllm serve m --config own.yaml", "")]
    [InlineData(100, "vllm bench serve", "")]
    [InlineData(1000, "vllm serve m", "")]
    public async Task On_a_share_vLLM_gets_its_limit_unless_it_has_one(int share, string command, string added)
    {
        var (_, log) = await Run(share, ["echo", .. command.Split(' ')]);

        Assert.Equal(command + added, log.TrimEnd().Split('\n')[^1]);
    }

    [Fact]
    public async Task A_script_that_starts_vLLM_on_a_share_is_refused_with_the_argument_to_add()
    {
        var (refused, _) = await Run(100, ["sh", "-c", "# --gpu-memory-utilization 0.1\necho vllm serve m"]);
        var (mended, _) = await Run(100, ["sh", "-c", "echo vllm serve m --gpu-memory-utilization=0.075"]);
        var (other, _) = await Run(100, ["sh", "-c", "# not vllm serve\ntrue"]);

        Assert.Null(refused.StartedAt);
        Assert.Contains("Add --gpu-memory-utilization=0.075 to", refused.Message, StringComparison.Ordinal);
        Assert.Equal((AttemptEndCause.Completed, AttemptEndCause.Completed), (mended.Cause, other.Cause));
    }

    [Theory]
    [InlineData("torch.OutOfMemoryError: CUDA out of memory. Tried to allocate 2.00 GiB.", 1, true)]
    [InlineData("JaxRuntimeError: RESOURCE_EXHAUSTED: Out of memory while trying to allocate 2.00GiB.", 1, true)]
    [InlineData("CUDA out of memory, so the batch is halved", 0, false)]
    [InlineData("MemoryError: out of memory", 1, false)]
    public async Task A_task_that_ran_out_of_GPU_memory_says_what_it_held(string line, int exit, bool isSaid)
    {
        await using var kit = await SessionKit.Begun(Card);
        await using var bench = new Bench(devices: kit.Session);
        var script = $"until [ -e go ]; do sleep 0.02; done; echo '{line}'; echo Goodbye; exit {exit}";
        var task = bench.Assignment(["sh", "-c", script]) with { Devices = [Grant(1000)] };
        bench.Host.Start(task);
        await Within.So(() => kit.Session.Holds.All.Count > 0, "the task holds its device");
        kit.Driver.Order($"client 0 {kit.Session.Holds.All.Single().Process.Pid} 39424");
        await Within.So(() => kit.Session.Holds.All.Single().Used[0] == 39424L << 20, "its memory is seen");

        File.WriteAllText(bench.InTask(task.Attempt, "work/go"), "");

        var message = (await bench.Reports.HasEnded(task.Attempt)).Message;
        const string Said = "It ran out of GPU memory, and was seen to hold 38.5 of its 40 GiB.";
        Assert.Equal(isSaid, message.EndsWith(Said, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1000, 0, 0, 10, true)]
    [InlineData(1000, 0, 0, 9, false)]
    [InlineData(1000, 500, 0, 60, false)]
    [InlineData(1000, 0, 1, 60, false)]
    [InlineData(500, 0, 0, 60, false)]
    public async Task A_task_that_was_watched_and_never_seen_on_its_card_is_told(
        int share, long mebibytes, double busy, double idle, bool isTold)
    {
        await using var bench = new Bench();
        var task = bench.Assignment(["true"]) with { Devices = [Grant(share)] };
        var usage = new AttemptUsage(60, null, mebibytes << 20, false) { BusySeconds = busy, IdleSeconds = idle };
        var hook = new GpuUseHook(task, new AttemptFolder(bench.Folder), () => usage);
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", bench.Clock.GetUtcNow());

        end = await hook.Ended(end, new(new(end.Cause, 0, ""), end.EndedAt, false), CancellationToken.None);

        Assert.Equal(isTold, end.Message.StartsWith("It was never seen on its GPU", StringComparison.Ordinal));
    }

    private static DeviceGrant Grant(int share) => SessionKit.Grant("GPU-0", share, 40960L * share / 1000);

    private static async Task<(AttemptEnd End, string Log)> Run(int share, string[] command, string variable = "A=b")
    {
        await using var kit = await SessionKit.Begun(Card);
        await using var bench = new Bench(devices: kit.Session);
        var parts = variable.Split('=');
        var task = bench.Assignment(command, t => t with { Env = t.Env.Add(parts[0], parts[1]) });
        var end = await bench.Run(task with { Devices = [Grant(share)] });
        return (end, end.StartedAt is null ? "" : bench.Data.Log(task.Attempt));
    }
}
