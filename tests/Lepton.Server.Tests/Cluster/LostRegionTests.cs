using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

/// <summary>What a region did is still seen when it is lost, and nothing of it as if it went on.</summary>
public sealed class LostRegionTests : IDisposable
{
    private static readonly JobId s_job = new(FakeFleet.West, "01BBBBBBBBBBBBBBBBBBBBBBBB");

    private readonly FakeFleet _fleet = new();
    private readonly string _file = Path.Combine(Path.GetTempPath(), $"peers-{Guid.NewGuid():n}.json");
    private readonly Peer _west = new(new JobItem(s_job, "train", JobPhase.Active, 2, FakeFleet.Noon, null, 50)) { Tasks = [ATask(0, "Running"), ATask(1, "Succeeded")] };

    public LostRegionTests()
    {
        _fleet.Peers[FakeFleet.West] = _west;
        _fleet.Nodes[FakeFleet.West] = [FakeFleet.ANode(FakeFleet.West, "n01", new Capacity(1000, 1))];
    }

    public void Dispose() => File.Delete(_file);

    private static TaskSummary ATask(int index, string state) => new()
    {
        Id = $"{s_job}/{index}", Job = s_job.ToString(), Name = "train", Group = "fit", Queue = "default", State = state,
        Region = FakeFleet.East.Value, Node = "us-east/n01", Attempt = 1, SubmittedAt = FakeFleet.Noon, StartedAt = FakeFleet.Noon,
        Demand = new TaskDemand { MilliCpu = 500, MemoryBytes = 1, Devices = 0, Kind = "Cpu" }, Metrics = [], Artifacts = [],
    };

    /// <summary>A server that has heard of the region once, and then no more.</summary>
    private async Task<ClusterLepton> Lost(Caller? caller = null)
    {
        var server = _fleet.Client(memory: _file);
        using var over = new CancellationTokenSource();
        var remembering = server.RememberPeersAsync(over.Token);
        while (_west.LastTasks is null || !File.Exists(_file)) await Task.Delay(5);
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => remembering);
        Assert.Equal("allowed:us-east", _west.LastTasks!.Filter);
        _west.Down = true;
        _fleet.Silent.Add(FakeFleet.West);
        return caller is null ? server : server.For(caller);
    }

    [Fact]
    public async Task Who_remembers_the_others_goes_on_while_they_come_and_go()
    {
        var (west, south) = (_fleet.Directory.Of(FakeFleet.West), _fleet.Directory.Of(FakeFleet.South));
        var later = new Peer();
        _fleet.Peers[FakeFleet.South] = later;
        _fleet.Become(_fleet.Directory.Of(FakeFleet.East), west);
        using var over = new CancellationTokenSource();
        var remembering = _fleet.Client(memory: _file).RememberPeersAsync(over.Token);
        while (_west.LastTasks is null) await Task.Delay(5);

        _fleet.Become(_fleet.Directory.Of(FakeFleet.East), south);
        while (later.LastTasks is null && !remembering.IsCompleted)
        {
            _fleet.Time.Advance(TimeSpan.FromMinutes(1));
            await Task.Delay(5);
        }

        Assert.False(remembering.IsCompleted);
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => remembering);
    }

    [Theory]
    [InlineData("no answer within 2 s", "Region eu-west does not answer: no answer within 2 s")]
    [InlineData("it has not been reached yet.", "Region eu-west does not answer: it has not been reached yet.")]
    public async Task Whoever_asks_it_is_told_once_that_it_is_silent(string why, string message)
    {
        var node = new NodeId(FakeFleet.West, "n01");
        _fleet.Answer(Address.Of(node), _ => new Unanswered(why));

        var silent = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().HoldNodeAsync(node.ToString(), NodeAction.Cordon));

        Assert.Equal(message, silent.Message);
    }

    [Fact]
    public async Task Its_jobs_and_tasks_stay_in_the_lists()
    {
        var server = await Lost();

        var jobs = await server.ListJobsAsync(new JobFilter());
        Assert.Equal(("train", _fleet.Time.GetUtcNow()), (Assert.Single(jobs.Items).Name, jobs.Items[0].LastHeardAt!.Value));
        Assert.Equal("eu-west", Assert.Single(jobs.Missing!.Value).Region);
        var tasks = await server.ListTasksAsync(new TaskFilter());
        Assert.Equal(["Unreachable", "Succeeded"], tasks.Items.Select(t => t.State));
        Assert.Empty((await server.ListTasksAsync(new TaskFilter { States = ["Running"] })).Items);
        Assert.Single((await server.ListTasksAsync(new TaskFilter { Filter = "state:succeeded job:train", Sort = "-name" })).Items);
        Assert.Empty((await server.ListJobsAsync(new JobFilter { Name = "other" })).Items);
    }

    [Fact]
    public async Task Each_of_them_can_be_opened()
    {
        var server = await Lost();

        Assert.Equal(("train", "Active"), ((await server.GetJobAsync(s_job.ToString())).Name, (await server.GetJobAsync(s_job.ToString())).State));
        var task = await server.GetTaskAsync($"{s_job}/0");
        Assert.Equal(("Unreachable", 1), (task.State, Assert.Single(task.Attempts).Number));
        var unknown = await Assert.ThrowsAsync<LeptonException>(() => server.GetTaskAsync($"{s_job}/7"));
        Assert.Equal(ProblemCodes.RegionUnreachable, unknown.Code);
    }

    /// <summary>It ran here, though its owner is away.</summary>
    [Fact]
    public async Task The_log_of_what_ran_elsewhere_can_be_read()
    {
        _fleet.PutLog(FakeFleet.East, new AttemptId(new TaskId(s_job, 0), 1), "loss 0.1\n", complete: false);
        var log = await (await Lost()).ReadLogAsync($"{s_job}/0", new LogRead());
        Assert.Equal("loss 0.1\n", System.Text.Encoding.UTF8.GetString(log.Bytes.Span));
    }

    [Fact]
    public async Task Its_nodes_stay_with_the_time_of_their_last_word()
    {
        var server = _fleet.Client();
        Assert.Null((await server.ListNodesAsync(new NodeFilter())).Items.Single().LastHeardAt);
        _fleet.Silent.Add(FakeFleet.West);
        var node = (await server.ListNodesAsync(new NodeFilter())).Items.Single();
        Assert.Equal(("eu-west/n01", "Suspect", _fleet.Time.GetUtcNow()), (node.Id, node.State, node.LastHeardAt!.Value));
    }

    [Fact]
    public async Task A_restart_forgets_nothing()
    {
        await Lost();
        Assert.Single((await _fleet.Client(memory: _file).ListJobsAsync(new JobFilter { Owner = "eu-west" })).Items);
    }

    /// <summary>Whose work it was is not known any more.</summary>
    [Fact]
    public async Task Who_may_not_see_all_work_sees_none_of_it()
    {
        var server = await Lost(new Caller(new TenantId("vision"), "ann", []));
        Assert.Empty((await server.ListJobsAsync(new JobFilter())).Items);
    }
}
