using Lepton.Agent.Health;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Health;

[IntegrationTier]
public sealed class NodeChecksTests : IAsyncDisposable
{
    private readonly Bench _bench = new();

    private string Fixed => Path.Combine(_bench.Folder, "fixed");

    private NodeConditions Conditions => _bench.Parts.Conditions;

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("", "a map from names to checks")]
    [InlineData("a: [", "not valid YAML")]
    [InlineData("a: [true]", "line 1: 'a' needs a 'command'")]
    [InlineData("a: {command: [x, {uuid}]}", "placeholders in quotes")]
    [InlineData("a: {command: [x], when: [daily]}", "'when' must list")]
    [InlineData("a: {command: [x], timeout: 30}", "'30' is no timeout")]
    [InlineData("a: {command: [x], every: 1m}", "'every' is not known")]
    public void A_wrong_file_is_refused_with_its_cause(string text, string cause)
    {
        var errors = new List<string>();
        new ChecksFile("checks.yaml", errors).Parse(text);
        Assert.Contains(cause, Assert.Single(errors), StringComparison.Ordinal);
    }

    [Fact]
    public void The_example_names_the_devices_and_skips_gpu_checks_without_any()
    {
        var errors = new List<string>();
        var text = File.ReadAllText(RepositoryRoot.PathOf("infra", "examples", "nodes", "checks.yaml"));

        var checks = new ChecksFile("checks.yaml", errors).Parse(text);

        Assert.Empty(errors);
        Assert.Equal("gpud", Assert.Single(checks, check => check.For([]) is not null).Name);
        var nccl = checks[2].For([Gpu("a"), Gpu("b")])!;
        Assert.Equal(("CUDA_VISIBLE_DEVICES=a,b", "2"), (nccl[1], nccl[^1]));
    }

    [Fact]
    public async Task A_node_takes_no_work_until_its_join_checks_end()
    {
        var checks = Use(new("slow", ["sh", "-c", $"until [ -e {Fixed} ]; do sleep 0.02; done"]));
        Assert.True(checks.Join(isIdle: false).IsCompleted);

        var join = checks.Join(isIdle: true);

        Assert.NotNull(Conditions.Of(NodeConditionKind.Checking));
        Directory.CreateDirectory(Fixed);
        await join;
        Assert.Null(Conditions.Of(NodeConditionKind.Checking));
    }

    [Theory]
    [InlineData("sleep", "has not answered")]
    [InlineData("no-such-program", "cannot be started")]
    public async Task A_check_that_hangs_or_is_missing_has_failed(string program, string why)
    {
        await Use(new("a", [program, "600"]) { Timeout = TimeSpan.FromMilliseconds(50) }).Join(isIdle: true);
        Assert.Contains(why, Conditions.Of(NodeConditionKind.Check), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, AttemptEndCause.NotStarted)]
    [InlineData(false, AttemptEndCause.NodeLost)]
    public async Task A_failed_check_excuses_a_member_unless_the_node_stays_in_service(bool before, AttemptEndCause end)
    {
        var checks = Use(Failing(before ? CheckTimes.BeforeGang : CheckTimes.AfterFailure));
        Assert.Equal(AttemptEndCause.ExitNonZero, (await _bench.Run(_bench.Assignment(["false"]))).Cause);

        var excused = AgentJson.Read<AttemptEnd>(AgentJson.Write(await RunMember()))!;

        Assert.Equal((end, true), (excused.Cause, excused.IsNodeFault));
        Assert.EndsWith("Check 'gpu' failed with exit code 1: bad GPU.", excused.Message, StringComparison.Ordinal);
        checks.Lease = new(default, 1, default, [], [], [], default) { EnforcesChecks = false };
        Assert.Equal(AttemptEndCause.ExitNonZero, (await RunMember()).Cause);
        Directory.CreateDirectory(Fixed);
        await checks.RepeatFailed();
        Assert.Null(Conditions.Of(NodeConditionKind.Check));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stopped_member_is_checked_only_after_a_failure_of_its_gang(bool isAfterFailure)
    {
        var (checks, member) = (Use(Failing(CheckTimes.AfterFailure)), Member("sleep", "600"));
        var order = new StopOrder(member.Attempt, AttemptEndCause.Preempted, null) { IsAfterFailure = isAfterFailure };
        var end = _bench.Run(member);
        await _bench.Reports.HasStarted(member.Attempt);

        checks.Lease = new(default, 1, default, [], [order], [], default) { EnforcesChecks = true };
        _bench.Host.Stop(order.Attempt, order.Cause, order.Grace);

        Assert.Equal(isAfterFailure, (await end).IsNodeFault);
    }

    [Fact]
    public async Task A_restarted_agent_repeats_the_check_that_failed()
    {
        var (check, later) = (Failing(CheckTimes.AfterFailure), new NodeConditions());
        await Use(check).ForGang(CheckTimes.AfterFailure, []);

        await new NodeChecks([check], _bench.Folder, later, TestContext.Current.CancellationToken).Join(isIdle: true);

        Assert.NotNull(later.Of(NodeConditionKind.Check));
    }

    [Fact]
    public async Task A_repaired_device_is_checked_and_a_pass_on_another_clears_nothing()
    {
        var checks = Use(new("gpu", ["test", "{uuid}", "=", "b"]));
        await checks.AfterRepairs([new("a", DevicePhase.Lost, default, default, null) { Repair = DeviceRepair.Reset }]);
        Assert.Null(Conditions.Of(NodeConditionKind.Check));

        await checks.AfterRepairs([]);

        Assert.Null(await checks.ForGang(CheckTimes.BeforeGang, ["b"]));
        Assert.NotNull(Conditions.Of(NodeConditionKind.Check));
    }

    [Fact]
    public void Only_a_port_that_was_active_is_a_fault_also_after_a_restart()
    {
        var links = Links();
        SetPort("mlx5_0", "4: ACTIVE");
        SetPort("mlx5_1", "1: DOWN");
        Assert.Null(links.Read(isUrgent: true));

        SetPort("mlx5_0", "2: INIT");

        Assert.Null(links.Read(isUrgent: false) ?? links.Read(isUrgent: false));
        Assert.StartsWith("InfiniBand is down on mlx5_0:1. ", links.Read(isUrgent: false), StringComparison.Ordinal);
        SetPort("mlx5_0", "4: ACTIVE");
        Assert.Null(links.Read(isUrgent: false));
        Directory.Delete(Path.Combine(_bench.Folder, "sys"), recursive: true);
        Assert.NotNull(Links().Read(isUrgent: true));
        File.Delete(Path.Combine(_bench.Folder, "infiniband-ports"));
        Assert.Null(links.Read(isUrgent: true));
    }

    [Fact]
    public async Task A_node_whose_keeper_cannot_start_has_a_condition_until_a_probe_passes()
    {
        var obstacle = Directory.CreateDirectory(Path.Combine(_bench.Folder, "keeper", "log"));

        var end = await _bench.Run(_bench.Assignment(["true"]));

        Assert.True(end is { Cause: AttemptEndCause.NotStarted, IsNodeFault: true, ProgramCause: null }, end.Message);
        Assert.Equal(end.Message, Conditions.Of(NodeConditionKind.Processes));
        obstacle.Delete();
        await _bench.Parts.Probes.Processes();
        Assert.Null(Conditions.Of(NodeConditionKind.Processes));
        Assert.False((await _bench.Run(_bench.Assignment(["no-such-program"]))).IsNodeFault);
    }

    [Theory]
    [InlineData("mlx5_0", true)]
    [InlineData("mlx5_1", false)]
    public void An_Ethernet_port_counts_only_if_it_is_named(string named, bool isFault)
    {
        var sys = Path.Combine(_bench.Folder, "sys");
        var links = new LinkWatch(_bench.Folder, Conditions, sys) { RoceAdapters = [named] };
        SetPort("mlx5_0", "4: ACTIVE");
        File.WriteAllText($"{sys}/mlx5_0/ports/1/link_layer", "Ethernet\n");
        links.Read(isUrgent: true);

        Directory.Delete(sys, recursive: true);

        Assert.Equal(isFault, links.Read(isUrgent: true) is not null);
    }

    [Fact]
    public async Task Waiting_members_share_a_run_whose_failing_row_is_quoted()
    {
        var script = $"until [ -e {Fixed} ]; do sleep 0.02; done; echo \"| Fail $0 |\"; echo '| Pass |'; false";
        var checks = Use(new("dcgm", ["sh", "-c", script, "{uuid}"]));

        var results = Task.WhenAll("a b a".Split(' ').Select(gpu => checks.ForGang(CheckTimes.AfterFailure, [gpu])));
        Directory.CreateDirectory(Fixed);

        Assert.Equal([" Fail a ", " Fail a,b ", " Fail a,b "], (await results).Select(why => why!.Split('|')[1]));
    }

    private static Device Gpu(string uuid) => new(uuid, DeviceKind.Gpu, "H100", 80L << 30, false);

    private NodeCheck Failing(CheckTimes when) =>
        new("gpu", ["sh", "-c", $"echo bad GPU; test -e {Fixed}"]) { When = when };

    private LinkWatch Links() => new(_bench.Folder, Conditions, Path.Combine(_bench.Folder, "sys"));

    private void SetPort(string adapter, string state)
    {
        var port = Directory.CreateDirectory(Path.Combine(_bench.Folder, "sys", adapter, "ports", "1"));
        File.WriteAllText(Path.Combine(port.FullName, "state"), state + "\n");
    }

    private NodeChecks Use(NodeCheck check) =>
        _bench.Parts.Checks = new([check], _bench.Folder, Conditions, TestContext.Current.CancellationToken)
        {
            Links = Links(),
            Devices = () => [Gpu("a"), Gpu("b")],
        };

    private Task<AttemptEnd> RunMember() => _bench.Run(Member("false"));

    private Assignment Member(params string[] command) => _bench.Assignment(
        command, run: run => run with { Gang = new(run.Task.Index, [run.Task.Index], new Epoch(1), 0) });
}
