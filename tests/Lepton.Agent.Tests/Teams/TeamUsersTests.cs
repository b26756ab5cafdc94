using Lepton.Agent.Attempts;
using Lepton.Agent.Containers;
using Lepton.Agent.Teams;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Agent.Tests.Teams;

/// <summary>Real processes of two teams on an agent that is root.</summary>
[IntegrationTier]
public sealed class TeamUsersTests
{
    public TeamUsersTests() => Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can switch users.");

    [Fact]
    public async Task A_task_reaches_nothing_of_another_team_or_of_the_agent()
    {
        await using var bench = new Bench(teams: Gate);
        var key = Path.Combine(bench.Folder, "key");
        var vision = Of(bench, "vision", "echo $$ >$LEPTON_CHECKPOINT_DIR/pid; echo $$ >pid; exec sleep 600");
        bench.Host.Start(vision);
        var pid = await Within.Line(bench.InTask(vision.Attempt, "work/pid"));
        var probe = $"""
            cat {bench.InTask(vision.Attempt, "work/pid")} >/dev/null 2>&1 && echo work
            cat {bench.InTask(vision.Attempt, "checkpoint/pid")} >/dev/null 2>&1 && echo checkpoint
            cat /proc/{pid}/environ >/dev/null 2>&1 && echo environment
            kill -0 {pid} 2>/dev/null && echo task
            cat {key} >/dev/null 2>&1 && echo key
            kill -0 {Environment.ProcessId} 2>/dev/null && echo agent
            echo done >/dev/stderr
            """;

        Assert.Equal("done\n", await Log(bench, Of(bench, "nlp", probe)));
        Assert.Equal("work\ncheckpoint\nenvironment\ntask\ndone\n", await Log(bench, Of(bench, "vision", probe)));
        bench.Host.Stop(vision.Attempt, AttemptEndCause.Cancelled, TimeSpan.FromSeconds(30));
        await bench.Reports.HasEnded(vision.Attempt);
    }

    [Fact]
    public async Task With_sign_in_no_team_runs_as_the_user_of_the_silo()
    {
        await using var bench = new Bench(teams: Gate);
        var gate = new TeamGate([], TeamIsolation.Users, await TeamUsers.Open(bench.Folder, new()))
        {
            Policy = new(new(), bench.Folder, NullLogger.Instance),
        };
        var task = Of(bench, "vision", "");
        var user = (await gate.Enter(task))!;

        await gate.Follow(true, $"{user.Id}@elsewhere");
        Assert.Equal(user, await gate.Enter(task));

        await gate.Follow(true, Linux.MachineUser.NameOf(user.Id));
        var refused = await Assert.ThrowsAsync<PreparationException>(() => gate.Enter(task));
        Assert.Contains("the user of the silo", refused.Message, StringComparison.Ordinal);

        // What the team has submitted does not become root's when sign-in ends.
        await gate.Follow(false, null);
        Assert.Equal(user, await gate.Enter(task));
    }

    [Fact]
    public async Task A_team_keeps_its_id_and_its_home()
    {
        await using var bench = new Bench(teams: Gate);

        var id = await Log(bench, Of(bench, "vision", "id -u | tee $HOME/cache"));

        Assert.InRange(int.Parse(id, null), 70_000, 79_999);
        Assert.Equal(id, await Log(bench, Of(bench, "vision", "cat $HOME/cache")));
        Assert.Equal(id, $"{(await Gate(bench.Folder).Enter(Of(bench, "vision", "")))!.Id}\n");
    }

    [Fact]
    public async Task The_variables_of_a_task_reach_no_program_that_is_root()
    {
        await using var bench = new Bench(teams: Gate);
        var task = Of(bench, "vision", "echo \"$TEXT\"", template => template with
        {
            Env = template.Env.Add("LD_PRELOAD", "/no/such.so").Add("TEXT", "a \"$(id)\" 'b'\nc"),
        });

        var log = await Log(bench, task);

        // Each program that starts with the variable complains once.
        Assert.Equal(1, log.AsSpan().Count("/no/such.so"));
        Assert.EndsWith("a \"$(id)\" 'b'\nc\n", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_program_is_called_missing_although_the_PATH_has_a_closed_folder()
    {
        await using var bench = new Bench(teams: Gate);
        var closed = Directory.CreateDirectory(Path.Combine(bench.Folder, "closed"));
        TeamFolders.Open(bench.Folder);

        var end = await bench.Run(
            bench.Assignment(["no-such"], plain => plain with { Env = plain.Env.Add("PATH", $"{closed}:/bin") }));

        Assert.Equal(127, end.ExitCode);
    }

    [Theory]
    [InlineData("echo own >$LEPTON_OUTPUT_DIR/model", 1)]
    [InlineData("ln -s KEY $LEPTON_OUTPUT_DIR/model", 0)]
    [InlineData("ln -s KEY model", 0)]
    public async Task The_agent_uploads_only_what_the_team_has_written(string script, int outputs)
    {
        await using var bench = new Bench(teams: Gate);
        var command = script.Replace("KEY", Path.Combine(bench.Folder, "key"), StringComparison.Ordinal);

        var end = await bench.Run(Of(bench, "vision", command, template => template with { Outputs = ["model"] }));

        Assert.Equal(outputs, end.Artifacts.OrEmpty().Count(output => output.SizeBytes > 0));
    }

    [Fact]
    public async Task A_container_runs_as_the_user_of_its_team()
    {
        var folder = Directory.CreateTempSubdirectory("lepton-podman-").FullName;
        try
        {
            var (podman, hasInit) = await PodmanImage.MadeOrSkip(folder);
            await using var bench = new Bench(
                containers: state => new ContainerEngine(EngineKind.Podman, podman, state, hasInit), teams: Gate);
            var script = "busybox id -u; echo a >a && echo b >$LEPTON_OUTPUT_DIR/model";
            var inImage = Of(bench, "vision", script, template => template with
            {
                Image = PodmanImage.Name,
                Outputs = ["model"],
                Demand = new Demand(new Capacity(500, 64 << 20)),
            });

            Assert.Equal(await Log(bench, Of(bench, "vision", "id -u")), await Log(bench, inImage));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData(PodmanImage.Name)]
    public async Task A_team_reads_the_file_of_the_cache_itself_and_cannot_change_it(string? image)
    {
        var folder = Directory.CreateTempSubdirectory("lepton-podman-").FullName;
        try
        {
            var (podman, hasInit) = image is null ? ("", false) : await PodmanImage.MadeOrSkip(folder);
            await using var web = await Data.WebObject.Start("weights"u8.ToArray());
            await using var bench = new Bench(
                containers: image is null ? null : state => new(EngineKind.Podman, podman, state, hasInit),
                teams: Gate);
            bench.Data.Sign = web.Sign;
            var tool = image is null ? "" : "busybox";
            var script = $"f=$LEPTON_INPUT_MODEL; ({tool} chmod u+w $f; echo x >$f) 2>/dev/null; "
                + $"{tool} cat $f; {tool} stat -c ' %h %u' $f";
            var task = Of(bench, "vision", script, template => template with
            {
                Image = image,
                Inputs = [PinnedInput.Of("model", web.Stored, null)],
                Demand = new Demand(new Capacity(500, 64 << 20)),
            });

            Assert.Equal("weights 2 0\n", await Log(bench, task));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Theory]
    [InlineData("data/rows")]
    [InlineData("data")]
    public async Task A_container_gets_the_input_that_was_checked_although_its_path_is_swapped(string name)
    {
        var folder = Directory.CreateTempSubdirectory("lepton-podman-").FullName;
        using var inputs = new TeamInputs();
        try
        {
            var (podman, hasInit) = await PodmanImage.MadeOrSkip(folder);
            var swapping = Path.Combine(folder, "swapping");
            TeamInputs.Shell($"""
                cat >{swapping} <<'END'
                #!/bin/sh
                [ "$1" != run ] || (cd {inputs["own"]} && mv data was && ln -s {inputs["closed/data"]} data)
                exec {podman} "$@"
                END
                chmod +x {swapping}
                """);
            await using var bench = new Bench(
                containers: state => new ContainerEngine(EngineKind.Podman, swapping, state, hasInit), teams: Gate);
            var task = Of(bench, "vision", $"busybox cat {inputs["own/data/rows"]}", template => template with
            {
                Image = PodmanImage.Name,
                Demand = new Demand(new Capacity(500, 64 << 20)),
            });
            task = task with { Run = task.Run with { Input = new($"file://{inputs[$"own/{name}"]}", null, 4) } };

            Assert.Equal("own\n", await Log(bench, task));
            Assert.Equal("own\n", File.ReadAllText(inputs["own/was/rows"]));
            Assert.DoesNotContain(AttemptContainer.NameOf(task.Attempt), File.ReadAllText("/proc/self/mountinfo"));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Theory]
    [InlineData("fixed/rows", "", "fixed/rows")]
    [InlineData("own/link", "", "fixed/rows")]
    [InlineData("own/data/rows", "", "own")]
    [InlineData("own/data/rows", "own/data", null)]
    public async Task A_pod_mounts_only_a_path_that_no_user_can_replace(string input, string volume, string? source)
    {
        using var inputs = new TeamInputs();

        var mount = await MountOfPod(inputs[input], volume == "" ? [] : [inputs[volume]]);

        Assert.Equal(source is null ? null : inputs[source], mount?.Source);
    }

    [Theory]
    [InlineData("closed/data/rows", "cannot be read by")]
    [InlineData("fixed/link", "cannot be mounted safely")]
    public async Task A_pod_is_refused_an_input_without_a_safe_path(string input, string why)
    {
        using var inputs = new TeamInputs();

        var refused = await Assert.ThrowsAsync<PreparationException>(() => MountOfPod(inputs[input], []));

        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
    }

    private static async Task<InputMount?> MountOfPod(string input, string[] volumes)
    {
        await using var bench = new Bench(teams: Gate);
        var (task, none) = (Of(bench, "vision", ""), new Dictionary<string, string>());
        var workload = new Workload(task, AttemptFolder.Of(bench.Folder, task.Attempt), [], null, none, none, input)
        {
            User = await Gate(bench.Folder).Enter(task),
            SharedFolders = volumes,
        };
        return await InputMount.Of(workload, pin: _ => null);
    }

    /// <summary>This gate leaves the umask alone, because all tests of the process share it.</summary>
    private static TeamGate Gate(string state)
    {
        File.WriteAllText(Path.Combine(state, "key"), "of the node");
        TeamFolders.Open(state);
        return new TeamGate([], TeamIsolation.Users, TeamUsers.Open(state, new()).GetAwaiter().GetResult());
    }

    private static Assignment Of(
        Bench bench, string team, string script, Func<TaskTemplate, TaskTemplate>? and = null) =>
        bench.Assignment(["/bin/sh", "-c", script], and, run => run with { Tenant = new TenantId(team) });

    private static async Task<string> Log(Bench bench, Assignment task)
    {
        var end = await bench.Run(task);
        Assert.True(end.Cause == AttemptEndCause.Completed, $"{end.Message} {bench.Data.Log(task.Attempt)}");
        return bench.Data.Log(task.Attempt);
    }
}
