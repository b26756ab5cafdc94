using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>Gangs with roles, through the command line.</summary>
[IntegrationTier]
public sealed class RoleTests(SharedFleet shared) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-e2e-roles-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Servers_find_their_roles_restart_alone_and_stop_when_the_chief_has_succeeded()
    {
        var job = await Run("""
            gang:
              endsWith: chief
              roles:
                - name: ps
                  count: 2
                  restartAlone: true
                  run:
                    script: |
                      [ "$LEPTON_ROLE_RANK$LEPTON_RESTART_COUNT" != 10 ] || kill -KILL $$
                      echo "$LEPTON_ROLE $RANK of $WORLD_SIZE after $LEPTON_RESTART_COUNT"
                      echo "$MASTER_PORT" >"$SHARED/ps$RANK"
                      exec sleep 600
                - name: chief
                  resources: {cpus: 0.3}
                  run:
                    script: |
                      until [ -s "$SHARED/ps0" ] && [ -s "$SHARED/ps1" ]; do sleep 0.1; done
                      echo "$RANK of $WORLD_SIZE, rank $LEPTON_GANG_RANK; $TF_CONFIG"
                      echo "$MASTER_PORT,$LEPTON_ROLE_PS_PORTS" | tr , '\n' >own
                      echo "ports $(sort -u own "$SHARED"/ps? | wc -l)"
                      touch "$LEPTON_OUTPUT_DIR/model"
            outputs: [model]
            """, "");

        var (chief, servers) = (await Lepton("logs", $"{job}/chief"), await Lepton("logs", $"{job}/ps"));
        Assert.Matches(
            """0 of 1, rank 2; .*"ps":\["\S+","\S+"],"chief":.*"type":"chief","index":0}}\nports 4""", chief);
        Assert.Matches(@"(?s)ps 0 of 2 after 0.*restarts alone: 1 of 3.*ps 1 of 2 after 1", servers);
        Assert.DoesNotContain("ports", servers, StringComparison.Ordinal);
        Assert.Matches(@"chief +2 +0\.3 cpu ", await Lepton("status", job));
        var tasks = (await (await shared.Ready()).Client().ListTasksAsync(new() { Job = job })).Items;
        Assert.Equal(
            [("chief/0", "Succeeded", 300L), ("ps/0", "Succeeded", 100), ("ps/1", "Succeeded", 100)],
            tasks.Select(task => (task.NameInJob!, task.State, task.Demand.MilliCpu)).Order());
    }

    [Fact]
    public async Task A_member_that_keeps_failing_fails_its_gang()
    {
        var job = await Run("""
            gang:
              roles: [{name: learner}, {name: sampler, restartAlone: true, run: exit 3}]
            retry: {max: 1}
            """, "sleep 600", succeeds: false);

        Assert.Contains("rank 1 (sampler) failed first", await Lepton("status", job), StringComparison.Ordinal);
    }

    /// <summary>The script calls the launcher as Open MPI does.</summary>
    [Fact]
    public async Task The_launcher_of_mpirun_runs_a_command_in_another_member()
    {
        var job = await Run(
            "gang: {size: 2, mpi: true}",
            "cat $PRTE_MCA_prte_default_hostfile; $PRTE_MCA_plm_ssh_agent lepton-member-1 printenv LEPTON_GANG_RANK");

        Assert.Equal("localhost slots=1\nlepton-member-1 slots=1\n", await Lepton("logs", $"{job}/0"));
        Assert.StartsWith("1\n", await Lepton("logs", $"{job}/1"), StringComparison.Ordinal);
    }

    private async Task<string> Run(string fields, string script, bool succeeds = true)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "job.yaml"), $$"""
            apiVersion: lepton.dev/v1
            kind: Gang
            name: roles
            resources: {cpus: 0.1, memory: 64MiB}
            run: {env: {SHARED: {{_folder}} }, script: ": ; {{script}}"}
            {{fields}}
            """);
        var job = (await Lepton("submit", "job.yaml", "-o", "name")).Trim();
        var (exit, output, error) = await CommandLine.Run(await shared.Ready(), _folder, ["wait", job]);
        Assert.True(exit == 0 == succeeds, output + error);
        return job;
    }

    private async Task<string> Lepton(params string[] arguments)
    {
        var (exit, output, error) = await CommandLine.Run(await shared.Ready(), _folder, arguments);
        Assert.True(exit == 0, error);
        return output;
    }
}
