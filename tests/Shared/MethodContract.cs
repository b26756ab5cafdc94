using System.Globalization;
using Lepton.Client;
using Lepton.TestWorker;

namespace Lepton.Tests.Shared;

/// <summary>What holds for methods, both in the testing package and on a real fleet.</summary>
public abstract class MethodContract
{
    protected abstract int Seeds { get; }

    protected abstract MethodOptions Options { get; }

    [Fact]
    public async Task Each_value_arrives_equal_or_is_refused_by_name()
    {
        var lepton = await Client();
        foreach (var shapes in Enumerable.Range(1, Seeds).SelectMany(Shapes.Draw).Chunk(4))
        {
            await Task.WhenAll(shapes.Select(Check));
        }

        async Task Check(Shape shape)
        {
            if (shape.Refusal is null)
            {
                Assert.True(
                    (await shape.Send(lepton, Options)).Distinct().Count() == 1, $"'{shape.Name}' has changed.");
                return;
            }

            var refused = await Record.ExceptionAsync(() => shape.Send(lepton, Options));
            Assert.True(refused is NotSupportedException, $"'{shape.Name}' gives: {refused}");
            Assert.Contains(shape.Refusal, refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_result_is_read_by_the_handle_and_by_the_id()
    {
        var lepton = await Client();

        var run = await lepton.RunAsync<Work, int>(work => work.Length(new string('x', 40_000)), Options);

        Assert.Equal(40_000, await run.ResultAsync());
        Assert.Equal(40_000, await lepton.Run<int>(run.Job.Id).ResultAsync());
        Assert.Equal("length", (await run.Job.GetAsync()).Name);
    }

    [Fact]
    public async Task An_exception_reaches_the_caller_with_its_cause_and_its_stack()
    {
        var run = await (await Client()).RunAsync<Work, int>(work => work.Throw("It does not converge."), Options);

        var thrown = await Assert.ThrowsAsync<RemoteException>(() => run.ResultAsync());

        Assert.Equal("System.InvalidOperationException: It does not converge.", thrown.Message);
        Assert.Equal("System.IO.FileNotFoundException", ((RemoteException)thrown.InnerException!).ExceptionType);
        Assert.Contains("Work.Throw", thrown.StackTrace, StringComparison.Ordinal);
        var task = await run.Job.TaskAt(0).GetAsync();
        Assert.Equal(("Failed", 1), (task.State, task.Attempt));
        Assert.Contains("model.onnx is missing", task.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_result_that_would_not_arrive_whole_fails_its_task()
    {
        var run = await (await Client()).RunAsync<Work, Shapes.Animal>(work => work.Derived(), Options);

        var thrown = await Assert.ThrowsAsync<RemoteException>(() => run.ResultAsync());

        Assert.Contains("The result is a Dog", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_method_has_the_culture_of_its_caller()
    {
        var (lepton, culture) = (await Client(), new CultureInfo(""));
        (culture.NumberFormat.NumberDecimalSeparator, culture.NumberFormat.NumberGroupSeparator) = (",", ".");
        culture.NumberFormat.CurrencySymbol = "${index}";
        CultureInfo.CurrentCulture = culture;

        var run = await lepton.RunAsync<Work, double>(work => work.Parse("1,5"), Options);

        Assert.Equal(1.5, await run.ResultAsync());
    }

    [Fact]
    public async Task A_step_takes_the_results_of_others()
    {
        var three = MethodStep.Of<Work, int>(work => work.Add(1, 2), Options);
        var six = MethodStep.Of<Work, int>(work => work.Add(three.Result, three.Result), Options);

        var run = await (await Client()).RunAsync<Work, int>(work => work.Add(six.Result, three.Result), Options);

        Assert.Equal((9, 6), (await run.ResultAsync(), await run.Of(six).ResultAsync()));
        Assert.Equal(["add", "add2", "add3"], (await run.Job.GetAsync()).Groups.Select(group => group.Name));
    }

    [Fact]
    public async Task The_exception_of_an_earlier_step_is_that_of_the_run()
    {
        var broken = MethodStep.Of<Work, int>(work => work.Throw("first"), Options);

        var run = await (await Client()).RunAsync<Work, int>(work => work.Add(broken.Result, 1), Options);

        Assert.EndsWith("first", (await Assert.ThrowsAsync<RemoteException>(() => run.ResultAsync())).Message);
    }

    [Fact]
    public async Task A_sweep_gives_its_best_run_although_others_fail_or_diverge()
    {
        var sweep = await (await Client()).SweepAsync<Work, double, Fitted>(
            (work, rate) => work.Fit(rate), [-1, 0.1, 0.25, 2], Options);

        var best = await sweep.BestAsync("loss");
        Assert.Equal((0.25, 0.25), (best.Value, (await best.ResultAsync()).Rate));
        Assert.Equal("0.25", best.Task.Parameters!["value"]);
        Assert.Equal(0.1, (await sweep.BestAsync("loss", highest: true)).Value);
        await Assert.ThrowsAsync<RemoteException>(async () => await (await sweep.RunsAsync())[0].ResultAsync());
        var unknown = await Assert.ThrowsAsync<InvalidOperationException>(() => sweep.BestAsync("accuracy"));
        Assert.Contains("loss", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_properties_of_a_sweeps_values_are_its_parameters()
    {
        Candidate[] candidates = [new(0.1, "${x} $", 9), new(0.1, "${x} $", 9), new(0.3, "b", 9)];

        var sweep = await (await Client()).SweepAsync<Work, Candidate, Fitted>(
            (work, candidate) => work.Fit(candidate.LearningRate), candidates, Options);

        Assert.Equal(
            ["0.1 ${x} $ 0", "0.1 ${x} $ 1", "0.3 b 2"],
            (await sweep.RunsAsync()).Select(run => string.Join(' ', run.Task.Parameters!.Values)));
        Assert.Same(candidates[2], (await sweep.BestAsync("loss")).Value);
    }

    [Fact]
    public async Task A_gang_gives_the_result_of_its_first_member()
    {
        var run = await (await Client()).RunAsync<Work, string>(
            work => work.Place(LeptonContext.Current), Options with { Gang = 2 });

        Assert.Equal("0 of 2, 0 GPUs", await run.ResultAsync());
    }

    [Fact]
    public async Task A_cancellation_reaches_the_token_of_the_method()
    {
        var run = await (await Client()).RunAsync<Work>(work => work.Forever(CancellationToken.None), Options);
        await foreach (var task in run.Job.TaskAt(0).WatchAsync())
        {
            if (task.State == "Running") break;
        }

        await run.Job.CancelAsync();

        Assert.Equal("Cancelled", (await Assert.ThrowsAsync<JobFailedException>(() => run.WaitAsync())).Job.State);
    }

    protected abstract Task<ILepton> Client();

    public sealed record Candidate(double LearningRate, string Note, int Run);
}
