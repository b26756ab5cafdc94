using Lepton.Client;

namespace Lepton.EndToEnd.Tests.Answers;

[LongTier]
public sealed class DeviceAnswersTests
{
    /// <summary>One fleet with one GPU serves three questions, because its start costs more than they do.</summary>
    [Fact]
    public async Task Cost_reasons_and_quotas_tell_the_truth_about_GPUs()
    {
        await using var fleet = new Fleet();
        fleet.StartUp("--regions", "1", "--cpus", "4", "--gpus", "1xH100", "--emulated");
        await fleet.Ready(1);
        using var desk = new Desk(fleet);
        const string Gpu = "{gpus: 1, cpus: 0.1, memory: 32MiB}";
        await desk.Submit("Task", "timeLimit: 2h\nrun: exec sleep 600", Gpu);
        var filter = new CostFilter { From = DateTimeOffset.UtcNow.AddHours(-1), By = ["name"] };
        await fleet.Eventually("running work to count as busy", async client =>
            (await client.GetCostAsync(filter)).Items is [{ Running: 1, BusyHours: > 0, MeasuredHours: > 0 }]);

        var job = await desk.Submit("TaskArray", "array: 2\nrun: exec sleep 600", Gpu);
        await fleet.Eventually(
            "a reservation", async _ => (await desk.Lepton("explain", $"{job}/0")).Output.Contains("reserved"));
        var why = await fleet.Client().ExplainAsync($"{job}/1");

        await File.WriteAllTextAsync(desk.In("region.yaml"), """
            region: us-east
            queues: [{name: default, quotas: [{kind: nvidia-gpu, nominal: 1}, {kind: h100, nominal: 1}]}]
            """);
        var applied = await desk.Lepton("region", "apply", desk.In("region.yaml"), "--dry-run", "-q");

        Assert.Contains("0 devices free", why.Evidence, StringComparison.Ordinal);
        Assert.Matches("^warning: queue default: the quota for 'nvidia-gpu' limits nothing.*\n$", applied.Error);
    }
}
