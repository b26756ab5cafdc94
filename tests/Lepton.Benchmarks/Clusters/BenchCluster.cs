using System.Diagnostics;
using k8s;
using k8s.Models;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Clusters;

/// <summary>The chart with its default times in the lab. Tasks write down what they do in <c>/ledger</c>.</summary>
/// <param name="Ledger">That folder on the node.</param>
/// <param name="State">The agent's state folder.</param>
internal sealed record BenchCluster(ChartRelease Release, HttpLepton Lepton, string Ledger, string State)
    : IAsyncDisposable
{
    public KubernetesLab Lab => Release.Lab;

    public ICoreV1Operations Api => Lab.Client.CoreV1;

    public static async Task<BenchCluster> Open()
    {
        var lab = await KubernetesLab.Shared();
        var (ledger, state) = (lab.NewFolder(), lab.NewFolder());
        await lab.Run("chmod", "1777", ledger);
        var release = await ChartRelease.Install(
            lab,
            $"--set=agent.stateFolder={state},tasks.image={KubernetesLab.Busybox}",
            $"--set=tasks.volumes[0].name=ledger,tasks.volumes[0].hostPath.path={ledger}",
            "--set=tasks.volumeMounts[0].name=ledger,tasks.volumeMounts[0].mountPath=/ledger");
        return new BenchCluster(release, new HttpLepton((await release.Admin()).NewHttpClient()), ledger, state);
    }

    /// <summary>Returns the milliseconds from a change until its effect is seen.</summary>
    public static async Task<double> Time(Func<Task> change, Func<Task<bool>> isSeen, CancellationToken cancel)
    {
        var began = Stopwatch.GetTimestamp();
        await change();
        while (!await isSeen())
        {
            if (Stopwatch.GetElapsedTime(began).TotalMinutes > 20) throw new TimeoutException("Nothing has changed.");
            await Task.Delay(20, cancel);
        }

        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }

    /// <summary>A pod of somebody else's, with the requests of the tasks here.</summary>
    public static V1Pod ForeignPod(string? node = null) => KubernetesYaml.Deserialize<V1Pod>($$$"""
        metadata: {generateName: foreign-}
        spec:
          nodeName: "{{{node}}}"
          restartPolicy: Never
          automountServiceAccountToken: false
          tolerations: [{operator: Exists}]
          containers:
            - name: main
              image: {{{KubernetesLab.Busybox}}}
              command: ["true"]
              resources: {limits: {cpu: "1", memory: 64Mi}}
        """);

    public async Task<string> Submit(int tasks, string script, string more, CancellationToken cancel)
    {
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: TaskArray
            name: pods
            array: {count: {{tasks}}}
            resources: {cpus: 1, memory: 64MiB}
            run: {script: {{System.Text.Json.JsonSerializer.Serialize(script)}}}
            {{more}}
            """;
        return (await Lepton.SubmitAsync(spec, new SubmitOptions(), cancel)).Job;
    }

    /// <summary>Signals the first process of the agent's or the bridge's container.</summary>
    public async Task Signal(string role, string signal)
    {
        var id = (await Release.Pods(role)).Single().Status.ContainerStatuses.Single().ContainerID.Split('/')[^1];
        await Lab.Run("ctr", "--namespace", "k8s.io", "tasks", "kill", "--signal", signal, id);
    }

    public ValueTask DisposeAsync() => Release.DisposeAsync();
}
