using System.Diagnostics;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Cli.Drills;
using Lepton.Client;

namespace Lepton.Benchmarks.Takeovers;

/// <summary>Measures jobs of no-ops that wait for their copy in a second region.</summary>
internal sealed class BuddyCost(DrillFleet fleet)
{
    private HttpLepton Lepton => fleet.Home.Lepton;

    /// <summary>The tasks a second of one array, from its submit to its end.</summary>
    public Task<double> TasksPerSecond(int tasks, CancellationToken cancel) => WithBuddy(async () =>
    {
        var began = Stopwatch.GetTimestamp();
        var job = await Submit(EndToEnd.Specs.Of("buddy-array", tasks), cancel);
        await Measures.Succeeded(Lepton, job, Measures.ArrayLookEvery, cancel);
        return tasks / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }, cancel);

    /// <summary>The milliseconds until the submit of one task is answered, on an idle fleet.</summary>
    public Task<double> SubmitMs(CancellationToken cancel) => WithBuddy(async () =>
    {
        var began = Stopwatch.GetTimestamp();
        var job = await Submit(EndToEnd.Specs.Of("buddy-single"), cancel);
        var took = Stopwatch.GetElapsedTime(began);
        await Measures.Succeeded(Lepton, job, Measures.ArrayLookEvery, cancel);
        return took.TotalMilliseconds;
    }, cancel);

    private async Task<string> Submit(string spec, CancellationToken cancel)
    {
        var accepted = await Lepton.SubmitAsync(spec, new SubmitOptions(), cancel);
        return Model.BuddyJobs.HomeIn(accepted.Job) is not null
            ? accepted.Job
            : throw new DrillFailedException($"{accepted.Job} is no buddy job.");
    }

    /// <summary>A holder that is alone waits for nobody, so what is measured then does not count.</summary>
    private async Task<double> WithBuddy(Func<Task<double>> measure, CancellationToken cancel)
    {
        var before = await fleet.Holding(cancel);
        var value = await measure();
        return before.Buddy is not null && before == await fleet.Holding(cancel)
            ? value
            : throw new DrillFailedException($"{fleet.Home.Name} lost its buddy. The machine may be busy.");
    }
}
