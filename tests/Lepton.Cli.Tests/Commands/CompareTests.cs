using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class CompareTests
{
    private const string Job = "us-east.01AAA";

    private static async Task<ApiServer> With(params TaskDetail[] tasks)
    {
        var server = await ApiServer.Start();
        server.Lepton.Jobs.Add(FakeLepton.AJob(Job, "Succeeded", tasks.Length));
        var items = tasks.Select(task => new ComparedTask
        {
            Id = task.Id,
            Name = $"sweep/{task.Group}",
            State = task.State,
            Parameters = task.Parameters ?? ImmutableSortedDictionary<string, string>.Empty,
            Metrics = task.Metrics.ToImmutableSortedDictionary(metric => metric.Name, metric => metric.Value),
        });
        server.Lepton.Compared =
            new() { Parameters = [], Metrics = [], Items = [.. items], Total = tasks.Length, Truncated = false };
        return server;
    }

    private static TaskDetail ATask(int index, string rate, double? loss, string state = "Succeeded") => FakeLepton.ATask($"{Job}/{index}", state) with
    {
        Parameters = ImmutableSortedDictionary<string, string>.Empty.Add("rate", rate).Add("trees", "50"),
        Metrics = loss is { } value ? [Metric("epoch", 9), Metric("loss", value)] : [],
    };

    private static TaskMetric Metric(string name, double value) => new() { Name = name, Value = value, Step = 1 };

    [Fact]
    public async Task Shows_the_best_first_and_what_differs()
    {
        await using var server = await With(ATask(0, "0.1", 0.5), ATask(1, "0.01", null, "Failed"), ATask(2, "0.001", 0.25));
        var run = await CliRun.Of(server, "compare", Job);
        Assert.Equal(0, run.Exit);
        Assert.Matches("^TASK +STATE +rate +loss +epoch$", run.Lines[0]);
        Assert.Matches("^2 +Succeeded +0.001 +0.25 +9$", run.Lines[1]);
        Assert.Matches("^0 +Succeeded +0.1 +0.5 +9$", run.Lines[2]);
        Assert.Matches("^1 +Failed +0.01 +- +-$", run.Lines[3]);
        Assert.Equal("lowest loss first; otherwise: --by METRIC, --highest\n", run.Err);
    }

    [Fact]
    public async Task Ranks_as_it_is_told_and_shows_as_many()
    {
        await using var server = await With(ATask(0, "0.1", 0.5), ATask(1, "0.01", 0.75), ATask(2, "0.001", 0.25));
        var run = await CliRun.Of(server, "compare", Job, "--by", "loss", "--highest", "--top", "2");
        Assert.Equal(["1", "0"], run.Lines.Skip(1).Select(l => l.Split(' ')[0]));
        Assert.DoesNotContain("STATE", run.Out, StringComparison.Ordinal);
        Assert.Contains("2 of 3 tasks shown", run.Err, StringComparison.Ordinal);
        var unknown = await CliRun.Of(server, "compare", Job, "--by", "los");
        Assert.Equal(2, unknown.Exit);
        Assert.Contains("There are: epoch, loss.", unknown.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writes_csv_in_which_a_formula_stays_text()
    {
        await using var server = await With(ATask(0, "=HYPERLINK(\"http://x\",1)", 0.1), ATask(1, "-0.5", -1e-7), ATask(2, "@home", null, "Failed"));
        var run = await CliRun.Of(server, "compare", Job, "--csv");
        Assert.Equal(
            [
                "task,group,state,rate,trees,loss,epoch",
                $"{Job}/1,train,Succeeded,-0.5,50,-1E-07,9",
                $"{Job}/0,train,Succeeded,\"'=HYPERLINK(\"\"http://x\"\",1)\",50,0.1,9",
                $"{Job}/2,train,Failed,'@home,50,,",
            ],
            run.Lines);
        Assert.Equal(2, (await CliRun.Of(server, "compare", Job, "--csv", "-o", "json")).Exit);
    }

    [Fact]
    public async Task Writes_data_and_ids()
    {
        await using var server = await With(ATask(0, "0.1", 0.5), ATask(1, "0.01", 0.25));
        var best = JsonElement.Parse((await CliRun.Of(server, "compare", Job, "-o", "json")).Out)[0];
        Assert.Equal($"{Job}/1", best.GetProperty("task").GetString());
        Assert.Equal("0.01", best.GetProperty("parameters").GetProperty("rate").GetString());
        Assert.Equal(0.25, best.GetProperty("metrics").GetProperty("loss").GetDouble());
        Assert.Equal($"{Job}/1\n{Job}/0\n", (await CliRun.Of(server, "compare", Job, "-o", "name")).Out);
    }

    [Fact]
    public async Task Says_how_a_program_reports_metrics_where_none_did()
    {
        await using var server = await With(FakeLepton.ATask($"{Job}/0", "Running"));
        var run = await CliRun.Of(server, "compare", Job);
        Assert.Equal((0, ""), (run.Exit, run.Out));
        Assert.Contains("LEPTON_METRICS_FILE", run.Err, StringComparison.Ordinal);
        Assert.Contains("1 task not finished", run.Err, StringComparison.Ordinal);
    }
}
