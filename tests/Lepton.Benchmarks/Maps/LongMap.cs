using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using Lepton.Benchmarks.Fleets;
using Lepton.Benchmarks.Silos;
using Lepton.Client;
using Lepton.Model;

namespace Lepton.Benchmarks.Maps;

/// <summary>Simulated workers make the calls of real ones to a real silo, for very many leases.</summary>
internal sealed class LongMap(OneRegion region, List<BareAgent> agents, HttpClient http, CancellationToken cancel)
{
    /// <summary>So many leases of two seconds do 100 workers make in an hour.</summary>
    public const int UsualLeases = 180_000;

    private const int Nodes = 20, ItemsOfLease = 20;

    /// <summary>The rate of 1,000 workers. Fewer keep it too, so that a write holds as many exchanges.</summary>
    private const double LeasesPerSecond = 500;

    private int _leasesLost, _itemsLost;

    private long Files => Directory.EnumerateFiles(region.PathOf("data"), "*", SearchOption.AllDirectories)
        .Count(path => Path.GetFileName(path) is { Length: > 60 } name && name.All(char.IsAsciiHexDigit));

    public static async Task<bool> Run(int leases, CancellationToken cancel)
    {
        using var enrolment = new Enrolment();
        await enrolment.Sign(OneRegion.Region, Nodes, cancel);
        await using var region = await OneRegion.Start(1, 0, 0, null, 0, cancel, to => enrolment.CopyTo(to, Nodes));
        using var http = HttpLepton.NewHttpClient(region.Http(0), TimeSpan.FromMinutes(10));
        List<BareAgent> agents = [.. enrolment.Nodes.Select(node => new BareAgent(node, region.Https(0)))];
        await region.Until(() => Task.FromResult(agents.TrueForAll(agent => agent.LeasedAt != default)), cancel);
        var maps = new LongMap(region, agents, http, cancel);
        await maps.CpuMsOfLease(100, leases / 30);
        var (few, before) = (await maps.CpuMsOfLease(100, leases / 10), maps.Files);
        var many = await maps.CpuMsOfLease(1_000, leases);
        Figure.Print("map", "items_lost", maps._itemsLost, "", ("items", leases * ItemsOfLease));
        Figure.Print("map", "leases_lost", maps._leasesLost, "", ("leases", leases));
        Figure.Print("map", "files_kept", maps.Files - before, "");
        Figure.Print("map", "growth_ratio", many / few, "", ("cpu_ms_100", few), ("cpu_ms_1000", many));
        foreach (var agent in agents) await agent.DisposeAsync();
        return maps is { _itemsLost: 0, _leasesLost: 0 };
    }

    private static string Line(JobId job, int item) => $$"""{"index":{{item}},"result":"{{job}} {{7L * item}}"}""";

    private async Task<double> CpuMsOfLease(int workers, int leases)
    {
        var (lepton, items) = (new HttpLepton(http), leases * ItemsOfLease);
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: Job
            name: long
            tasks:
              - {name: each, map: {count: {{items}}, workers: {{workers}} }, run: [work]}
              - {name: read, dependsOn: each, run: [cat, '${results.each}']}
            """;
        _ = JobId.TryParse((await lepton.SubmitAsync(spec, new SubmitOptions(), cancel)).Job, out var job);
        await Running(workers);
        var (before, stops) = (region.SiloCpuMs, agents.Sum(agent => agent.Stops));
        await Task.WhenAll(Enumerable.Range(0, workers).Select(index => Work(new(new(job, index), 1), workers)));
        var used = region.SiloCpuMs - before;
        _leasesLost += agents.Sum(agent => agent.Stops) - stops;
        await region.Until(async () => (await lepton.GetTaskAsync($"{job}/{workers}")).State == "Running", cancel);
        var path = $"data/maps/{job}/{workers}/1/results/each";
        using var results = new StreamReader(await http.GetStreamAsync(path, cancel));
        for (var item = 0; item <= items; item++)
        {
            if (await results.ReadLineAsync(cancel) != (item < items ? Line(job, item) : null)) _itemsLost++;
        }

        await lepton.Job($"{job}").CancelAsync(cancel: cancel);
        await Running(0);
        return used / leases;
    }

    private Task Running(int tasks) => region.Until(() => Task.FromResult(agents.Sum(a => a.Running) == tasks), cancel);

    private async Task Work(AttemptId attempt, int workers)
    {
        var ask = new ItemExchange(1) { Leases = 2, LeastItems = ItemsOfLease, MostItems = ItemsOfLease };
        for (var watch = Stopwatch.StartNew(); ;)
        {
            var due = TimeSpan.FromSeconds((attempt.Task.Index + ((ask.Number - 1) * workers)) / LeasesPerSecond);
            if (due - watch.Elapsed is { Ticks: > 0 } rest) await Task.Delay(rest, cancel);
            using var answer = await http.PostAsJsonAsync($"data/maps/{attempt.Task}/{attempt.Number}", ask, cancel);
            if (answer.StatusCode == HttpStatusCode.ServiceUnavailable) continue;
            if (answer.StatusCode == HttpStatusCode.Conflict)
            {
                Interlocked.Increment(ref _leasesLost);
                return;
            }

            var content = answer.EnsureSuccessStatusCode().Content;
            var leases = await content.ReadFromJsonAsync<ItemLeases>(cancel);
            if (leases!.Held is not [var lease, ..]) return;
            var lines = Enumerable.Range(lease.First, lease.Count).Select(item => Line(attempt.Task.Job, item) + "\n");
            var bytes = Encoding.UTF8.GetBytes(string.Concat(lines));
            var done = RangeResults.Inline(lease.First, lease.Count, attempt.Task.Owner, bytes);
            ask = ask with { Number = ask.Number + 1, Finished = [done] };
        }
    }
}
