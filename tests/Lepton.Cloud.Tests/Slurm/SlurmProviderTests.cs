using Lepton.Cloud.Slurm;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Cloud.Tests.Slurm;

/// <summary>The provider against a real Slurm. A script stands in for the agent.</summary>
[IntegrationTier]
public sealed class SlurmProviderTests : IAsyncLifetime
{
    private const string Word = "it's $HOME `id`";

    private const string StepSleeps =
        "for p in $(pgrep -xf 'sleep 3600'); do grep -ls \"HOME=$HOME\" /proc/$p/environ || :; done";

    private readonly PoolScope _scope = Orders.NewScope();
    private TestSlurm _slurm = null!;
    private SlurmProvider _provider = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipWhen(TestSlurm.Missing is not null, TestSlurm.Missing ?? "");
        _slurm = await TestSlurm.Start();
        string[] shell = [.. _slurm.AsUser, "SQUEUE_PARTITION=other", "SILO_SECRET=1", "sh", "-c", "printf Hello; sh"];
        var agent = Orders.Image with { Command = ["agent", Word], Folder = $"{_slurm.Home}/nodes" };
        _provider = new(new(new(shell[0], shell[1..], "/"), agent, "logs")
        {
            Options = ["--nodelist=n1", "--mem-per-cpu=1G"], Setup = "export https_proxy=of-site",
        });
    }

    public async ValueTask DisposeAsync()
    {
        if (_slurm is null) return;
        _provider.Dispose();
        await _slurm.DisposeAsync();
    }

    [Fact]
    public async Task Lost_answers_make_no_second_job_and_end_none()
    {
        var order = Order("gpu-az", "closed") with { Others = [Order("gpu-b0").Agent] };
        await _slurm.Install("sbatch", "/usr/bin/sbatch \"$@\" >/dev/null; echo Socket timed out >&2; exit 1");
        Assert.Equal(ProviderOutcome.Unknown, (await _provider.Launch(order, Cancel)).Outcome);

        foreach (var failure in new[] { "exit 1", "kill -9 $PPID" })
        {
            await _slurm.Install("squeue", failure);
            Assert.IsType<ProviderAnswer>(await _provider.List(_scope, Cancel));
            Assert.Equal(ProviderOutcome.Unknown, (await _provider.Launch(order, Cancel)).Outcome);
            Assert.Equal(ProviderOutcome.Unknown, (await _provider.Terminate(_scope, "gpu-az", Cancel)).Outcome);
        }

        await _slurm.Run("rm bin/*");
        Assert.Equal("1", (await _provider.Launch(order, Cancel)).Id);
        Assert.Equal("2", (await _provider.Launch(order with { Scope = Orders.NewScope() }, Cancel)).Id);
        Assert.Equal(
            [("gpu-az", "gpu-az", true), ("gpu-b0", "gpu-az", true)],
            (await Listed()).Machines.Select(one => (one.Name, one.Allocation, one.PendingReason is not null)));

        await _provider.Terminate(_scope, "gpu-b0", Cancel);

        Assert.Equal(["2"], await _slurm.Jobs());
        Assert.Empty((await Listed()).Machines);
    }

    [Fact]
    public async Task A_refusal_and_an_agent_that_cannot_start_say_why()
    {
        var refused = await _provider.Launch(Order("gpu-1", "nowhere"), Cancel);
        await _provider.Launch(Order("gpu-2"), Cancel);
        await Until(async () => await _slurm.Jobs() is []);

        Assert.Equal(ProviderOutcome.Refused, refused.Outcome);
        Assert.Contains("invalid partition", refused.Text, StringComparison.Ordinal);
        Assert.Matches("is FAILED.* logs/gpu-2.log", Assert.Single((await Listed()).Ended).Why.Text);
        Assert.Matches("agent: .*not found", await _slurm.Run("cat logs/gpu-2.log"));
    }

    [Fact]
    public async Task Two_jobs_on_a_host_get_their_own_gpu_and_a_private_folder_and_show_no_secret()
    {
        await _slurm.Install("agent", "{ echo \"$@\"; env; } >~/new$$; mv ~/new$$ ~/saw$SLURM_JOB_ID; exec sleep 600");
        MachineOrder[] orders = [Order("gpu-1"), Order("gpu-2")];

        foreach (var order in orders) await _provider.Launch(order, Cancel);
        await Until(() => Task.FromResult(Directory.GetFiles(_slurm.Home, "saw*").Length == 2));

        var shown = await _slurm.Run("cat saw*; scontrol show job");
        string[] expected = [$"{Word} --cpus 4 --memory 1024MiB", "--visible-devices 0 ", "--visible-devices 1 "];
        Assert.All(expected, text => Assert.Contains(text, shown, StringComparison.Ordinal));
        Assert.All(
            orders.Select(Orders.SecretOf).Append("SILO_SECRET"),
            secret => Assert.DoesNotContain(secret, shown, StringComparison.Ordinal));
        Assert.Equal("700\n700", await _slurm.Run("stat -c %a nodes/*"));
        Assert.Equal(orders[1].Agent.Invitation, await _slurm.Run("cat nodes/lepton-2.*/invitation"));

        foreach (var order in orders) await _provider.Terminate(_scope, order.Name, Cancel);
        await Until(async () => await _slurm.Jobs() is []);
        Assert.Empty(await _slurm.Run("ls nodes"));
    }

    /// <summary>The lab's tracker signals every process. With <c>--batch</c>, only the top shell gets it.</summary>
    [Theory]
    [InlineData(1, "--batch")]
    [InlineData(2, "--batch")]
    [InlineData(1, "")]
    public async Task A_signal_for_the_top_shell_or_the_steps_reaches_each_agent(int nodes, string option)
    {
        await _slurm.Install("agent", """
            trap 'echo $https_proxy >~/saved$$; exit' TERM
            touch ~/saw$$; while :; do sleep 0.1; done
            """);
        await _provider.Launch(Order("gpu-1") with { Others = nodes == 1 ? [] : [Order("gpu-2").Agent] }, Cancel);
        await Until(async () => Directory.GetFiles(_slurm.Home, "saw*").Length == nodes
            && (nodes > 1 || await _slurm.Run(StepSleeps) != ""));

        await _slurm.Run($"scancel {option} --signal=TERM 1");

        await Until(async () => await _slurm.Jobs() is []);
        Assert.Equal(Enumerable.Repeat("of-site", nodes), (await _slurm.Run("cat saved*; ls nodes")).Split('\n'));
    }

    private static async Task Until(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(4));
        while (!await holds()) await Task.Delay(100, limit.Token);
    }

    private async Task<MachineList> Listed() => Assert.IsType<MachineList>(await _provider.List(_scope, Cancel));

    private MachineOrder Order(string name, string partition = "gpu") => Orders.Of(_scope, name, partition) with
    {
        Node = Orders.Type.Node with { Devices = [new("g", DeviceKind.Gpu, "T4", 1, false)] },
        Allocation = new(TimeSpan.FromHours(1), TimeSpan.FromMinutes(5), TimeSpan.FromDays(1)),
    };
}
