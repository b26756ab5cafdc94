using System.Net;
using k8s;
using k8s.Models;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Chart;

/// <summary>A release with two silos on PostgreSQL. The database runs beside the lab, at the node's address.</summary>
[Collection(TestLab.Alone)]
[LongTier]
public sealed class RedundantRegionTests
{
    private const string Waits = "until [ -e /tmp/end ]; do sleep 0.2; done";

    private readonly List<string> _jobs = [];

    [Fact]
    public async Task No_task_is_lost_when_a_silo_is_deleted_under_load()
    {
        var lab = await TestLab.OrSkip();
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var database = await TestPostgres.Start(ReservedPorts.Next());
        using var port = lab.Network.Expose(new(IPAddress.Parse(KubernetesLab.NodeAddress), 0), database.Port);
        await using var release = await ChartRelease.Install(
            lab,
            "--set=region.silos=2,region.settings.cluster.probeTimeout=5s",
            $"--set-literal=region.settings.store.postgres=Host={KubernetesLab.NodeAddress};Port={port.Port};"
            + "Database=postgres;Username=lepton;SSL Mode=Prefer",
            $"--set=region.env[0].name=PGPASSWORD,region.env[0].value={TestPostgres.Password}");
        var admin = await release.Admin();
        using var http = admin.NewHttpClient();
        var lepton = new HttpLepton(http);
        await Until("the node is ready", async () => (await lepton.GetRegionAsync("main")).ReadyNodes == 1);
        var lasting = await Submit(lepton, "lasting", Waits, count: 1);
        await Until("a task runs", async () => (await lepton.GetTaskAsync($"{lasting}/0")).State == "Running");

        using var enough = new CancellationTokenSource();
        var load = Load(lepton, enough.Token);
        try
        {
            // The first silo gets time to hand over. The second gets no grace period.
            foreach (var options in (string[][])[[], ["--grace-period=0", "--force"]])
            {
                await Progress(load);
                var pod = await SchedulingPod(release, lepton);
                await release.Kubectl(["delete", "pod", pod.Name(), .. options]);
                await Until("the silo is replaced", async () => (await release.Pods("region")).Count(
                    one => one.Uid() != pod.Uid() && one.Status.ContainerStatuses is [{ Ready: true }]) == 2);
            }

            await Progress(load);
        }
        finally
        {
            await enough.CancelAsync();
        }

        await load;
        string[] end = ["exec", lasting, "--", "touch", "/tmp/end"];
        await Until("a session reaches the task", async () => (await admin.Try(end)).Exit == 0);
        await admin.Run("wait", lasting);
        Assert.Equal(_jobs.Count + 1, (await lepton.ListJobsAsync(new JobFilter())).Total);
        foreach (var id in _jobs.SelectMany(job => (string[])[$"{job}/0", $"{job}/1"]).Append($"{lasting}/0"))
        {
            var task = await lepton.GetTaskAsync(id);
            Assert.Equal((id, "Succeeded", 1), (id, task.State, task.Attempts.Length));
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{(2 * _jobs.Count) + 1} tasks succeeded in one attempt.");
        var refused = await release.Helm(["upgrade", "lepton", ChartRelease.Chart, "--set=image=localhost/other:1"]);
        Assert.Contains("cannot change between SQLite and PostgreSQL", refused.Error, StringComparison.Ordinal);
    }

    /// <summary>The oldest silo runs the region's scheduler, so its loss matters most.</summary>
    private static async Task<V1Pod> SchedulingPod(ChartRelease release, HttpLepton lepton)
    {
        List<SiloDetail> silos = [];
        await Until("two silos are active", async () =>
            (silos = [.. (await lepton.ListSilosAsync()).Items.Where(silo => silo.State == "Active")]).Count == 2);
        var oldest = silos.MinBy(silo => silo.StartedAt)!.Name;
        return Assert.Single(
            await release.Pods("region"), pod => oldest.Contains($" {pod.Status.PodIP}:", StringComparison.Ordinal));
    }

    /// <summary>A submit whose outcome is unknown is repeated with the same key, as any client does.</summary>
    private static async Task<string> Submit(HttpLepton lepton, string name, string script, int count)
    {
        var spec = $$"""
            {"apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "{{name}}", "array": {"count": {{count}} },
             "run": {"command": ["sh", "-c", "{{script}}"]} }
            """;
        var job = "";
        await Until(
            $"{name} is accepted", async () => (job = (await lepton.SubmitAsync(spec, new(name))).Job).Length > 0);
        return job;
    }

    /// <summary>Calls may fail while a silo goes away.</summary>
    private static Task Until(string what, Func<Task<bool>> holds) => KubernetesLab.Until(what, async () =>
    {
        try
        {
            return await holds().WaitAsync(TimeSpan.FromSeconds(30));
        }
        catch (Exception away)
            when (away is TimeoutException or LeptonException { Problem.Status: < 400 or 429 or >= 500 })
        {
            return false;
        }
    });

    /// <summary>Keeps up to three short jobs unfinished, and ends when the last has ended.</summary>
    private async Task Load(HttpLepton lepton, CancellationToken enough)
    {
        Task Ends(string job) => Until($"{job} ends", async () => (await lepton.GetJobAsync(job)).EndedAt is not null);
        while (!enough.IsCancellationRequested)
        {
            _jobs.Add(await Submit(lepton, $"load-{_jobs.Count}", "sleep 2", count: 2));
            if (_jobs.Count >= 3) await Ends(_jobs[^3]);
        }

        foreach (var job in _jobs.TakeLast(2)) await Ends(job);
    }

    /// <summary>Waits until jobs that are submitted from now on have ended.</summary>
    private async Task Progress(Task load)
    {
        var goal = _jobs.Count + 5;
        await Until("the load makes progress", () => Task.FromResult(_jobs.Count >= goal || load.IsCompleted));
        if (load.IsCompleted) await load;
    }
}
