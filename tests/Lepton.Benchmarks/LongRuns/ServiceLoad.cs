using System.Text.Json;
using Lepton.Benchmarks.Serving;
using Lepton.Client;

namespace Lepton.Benchmarks.LongRuns;

/// <summary>
/// A service with a replica in each region, under steady calls and repeated rolling restarts. No call to the spared
/// region may fail, and in the end each region must answer.
/// </summary>
internal sealed class ServiceLoad(IReadOnlyList<RegionProcess> regions, Ledger ledger)
{
    private const string Name = "steady";

    private static readonly TimeSpan s_callEvery = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_restartEvery = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private readonly RegionProcess _spared = regions.Single(region => region.Region == LongRunOptions.Spared);
    private int _answered;
    private int _failed;

    public int Answered => _answered;

    /// <summary>The calls that failed at regions whose processes are killed.</summary>
    public int Failed => _failed;

    public int Restarts { get; private set; }

    public async Task Deploy(CancellationToken cancel)
    {
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: Service
            name: {{Name}}
            run: {{JsonSerializer.Serialize(BenchReplica.Command)}}
            resources: {cpus: 0.25, memory: 512MiB}
            placement: {regions: [{{string.Join(", ", LongRunOptions.Regions)}}]}
            update: {steady: 5s}
            """;
        await _spared.Lepton.ApplyServiceAsync(spec, cancel);
        await RequireAnswers();
    }

    public async Task Run(CancellationToken stop)
    {
        await Task.WhenAll(regions.Select(region => Repeat(s_callEvery, () => Call(region), stop))
            .Append(Repeat(s_restartEvery, Restart, stop)));
        await RequireAnswers();
    }

    private static async Task Repeat(TimeSpan every, Func<Task> step, CancellationToken stop)
    {
        using var pace = new PeriodicTimer(every);
        await using var ends = stop.Register(pace.Dispose);
        while (await pace.WaitForNextTickAsync(CancellationToken.None)) await step();
    }

    private static async Task<string?> WhyNoAnswer(RegionProcess region)
    {
        try
        {
            using var answer = await region.Http.GetAsync($"services/default/{Name}/");
            return answer.IsSuccessStatusCode ? null : await answer.Content.ReadAsStringAsync();
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            return failure.Message;
        }
    }

    private async Task Call(RegionProcess region)
    {
        if (await WhyNoAnswer(region) is not { } why) Interlocked.Increment(ref _answered);
        else if (region == _spared) ledger.Breach($"a call to the service in {region.Region} failed: {why}");
        else Interlocked.Increment(ref _failed);
    }

    private async Task Restart()
    {
        try
        {
            await _spared.Lepton.RestartServiceAsync(Name);
            Restarts++;
        }
        catch (LeptonException refused) when (refused.Problem.Status is 429 or 502 or 503)
        {
            ledger.CountUnanswered();
        }
    }

    private async Task RequireAnswers()
    {
        var until = DateTimeOffset.UtcNow + s_patience;
        foreach (var region in regions)
        {
            string? why;
            while ((why = await WhyNoAnswer(region)) is not null && DateTimeOffset.UtcNow < until)
            {
                await Task.Delay(s_callEvery);
            }

            if (why is not null) ledger.Breach($"the service does not answer in {region.Region}: {why}");
        }
    }
}
