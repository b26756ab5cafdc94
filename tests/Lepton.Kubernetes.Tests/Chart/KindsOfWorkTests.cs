using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Chart;

/// <summary>Work that needs the node's network or the user's folder, as its user runs it.</summary>
[Collection(nameof(FirstRelease))]
[LongTier]
public sealed class KindsOfWorkTests(FirstRelease first)
{
    [Fact]
    public async Task The_members_of_a_gang_bring_their_folder_and_meet()
    {
        var release = await first.OrSkip();
        var (admin, folder) = (await release.Admin(), release.Lab.NewFolder());
        await File.WriteAllTextAsync($"{folder}/member.sh", """
            if [ "$RANK" = 0 ]; then nc -l -p "$MASTER_PORT" -e sh -c 'cat >heard'; cat heard; exit; fi
            until echo "rank $RANK is here" | nc "$MASTER_ADDR" "$MASTER_PORT"; do sleep 0.2; done
            """);
        await File.WriteAllTextAsync($"{folder}/gang.yaml", $$"""
            apiVersion: lepton.dev/v1
            kind: Gang
            name: meet
            gang: {size: 2}
            files: .
            run: {image: "{{KubernetesLab.Busybox}}", command: [sh, member.sh]}
            """);

        var job = await admin.Run("submit", $"{folder}/gang.yaml", "-o", "name");
        await admin.Run("wait", job);

        Assert.Equal("rank 1 is here", await admin.Run("logs", $"{job}/0"));
    }

    [Fact]
    public async Task Gangs_with_MPI_and_with_roles_run_in_pods()
    {
        var release = await first.OrSkip();
        var (admin, folder) = (await release.Admin(), release.Lab.NewFolder());
        await MpiImage.Import(await MpiImage.Files(folder));
        (await CommandResult.Of(["podman", "save", "-o", $"{folder}/image.tar", MpiImage.Name])).OrThrow();
        await release.Lab.Import($"{folder}/image.tar");

        await MpiImage.RunGangs(MpiImage.Name, folder, words => admin.Run(words));
    }

    [Fact]
    public async Task The_worker_of_a_map_answers_from_a_pod()
    {
        var admin = await (await first.OrSkip()).Admin();
        const string Worker = """while read -r request; do echo "$request" | sed 's/"item"/"result"/'; done""";

        var results = await admin.Run(
            "map", "--count", "3", "--workers", "1", "--image", KubernetesLab.Busybox, "--no-files", "--",
            "sh", "-c", Worker);

        Assert.Equal([.. "012".Select(item => $$"""{"index":{{item}},"result":{{item}}}""")], results.Split('\n'));
    }

    [Fact]
    public async Task A_service_in_a_pod_answers()
    {
        var release = await first.OrSkip();
        var (admin, spec) = (await release.Admin(), $"{release.Lab.NewFolder()}/web.yaml");
        await File.WriteAllTextAsync(spec, $$"""
            apiVersion: lepton.dev/v1
            kind: Service
            name: web
            run:
              image: {{KubernetesLab.Busybox}}
              script: echo served >index.html; exec httpd -f -p 127.0.0.1:$PORT
            """);

        await admin.Run("submit", spec, "--wait");

        using var caller = admin.NewHttpClient();
        Assert.Equal("served\n", await caller.GetStringAsync("services/default/web/index.html"));
        await admin.Run("service", "remove", "web");
        await KubernetesLab.Until("the replica is gone", async () => (await release.Pods("task")).Count == 0);
    }
}
