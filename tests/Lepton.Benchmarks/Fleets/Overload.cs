using System.Diagnostics;
using System.Net;
using System.Text;
using Lepton.Client;

namespace Lepton.Benchmarks.Fleets;

/// <summary>Offers a silo ten times the submits and lists that it can serve. Callers ignore Retry-After.</summary>
internal sealed class Overload(FullRegion region, FleetMeasures measures, CancellationToken cancel)
{
    /// <summary>The callers fall a little behind their schedule, so it asks for more than ten times.</summary>
    private const int Factor = 12;

    /// <summary>So many callers of each kind keep the silo busy without being refused.</summary>
    private const int Saturating = 16;

    private const int Flooding = 6_000;

    private static readonly string s_spec = EndToEnd.Specs.Of("flood");

    /// <summary>Returns whether all leases have held.</summary>
    public async Task<bool> Run()
    {
        FullRegion.Say("Measuring what the silo can serve.");
        using var http = new HttpClient { BaseAddress = region.Silos.Http(0) };
        Func<Task<HttpResponseMessage>>[] kinds =
        [
            () => http.PostAsync("api/v1/tasks", new StringContent(s_spec, Encoding.UTF8, "application/json"), cancel),
            () => http.GetAsync("api/v1/tasks?limit=50", cancel),
        ];
        var pauses = region.Agents.Select(agent => agent.Pauses + agent.Stops).ToList();
        await Saturate();
        var capacity = await Saturate();
        FullRegion.Say("Overloading the silo.");
        var flood = Task.WhenAll(kinds.Select((kind, i) => Offer(kind, Flooding, Factor * capacity[i].Served, 60)));
        await Task.Delay(TimeSpan.FromSeconds(20), cancel);
        var began = Stopwatch.GetTimestamp();
        await region.Lepton.SubmitAsync(s_spec, new SubmitOptions(), cancel);
        await region.Lepton.ListJobsAsync(new JobFilter(), cancel);
        measures.Print("client_wait_ms", Stopwatch.GetElapsedTime(began).TotalMilliseconds, "ms");
        foreach (var (i, rates) in (await flood).Index())
        {
            measures.Print(
                "offered_ratio", (rates.Served + rates.Shed + rates.Failed) / capacity[i].Served, "ratio",
                ("of", i == 0 ? "submits" : "lists"), ("capacity_per_s", capacity[i].Served),
                ("served_per_s", rates.Served), ("shed_per_s", rates.Shed), ("failed_per_s", rates.Failed));
        }

        var endedAt = DateTimeOffset.UtcNow;
        await region.Until(() => region.Agents.All(agent => agent.LeasedAt > endedAt), cancel);
        var lost = region.Agents.Where((agent, i) => agent.Pauses + agent.Stops > pauses[i]).Count();
        measures.Print("leases_lost", lost, "leases");
        return lost == 0;

        Task<Rates[]> Saturate() => Task.WhenAll(kinds.Select(kind => Offer(kind, Saturating, double.MaxValue, 10)));
    }

    private async Task<Rates> Offer(Func<Task<HttpResponseMessage>> send, int callers, double perSecond, int seconds)
    {
        var (clock, sent, counts) = (Stopwatch.StartNew(), 0, new int[3]);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            while (clock.Elapsed.TotalSeconds < seconds)
            {
                var due = TimeSpan.FromSeconds(Interlocked.Increment(ref sent) / perSecond);
                if (due.TotalSeconds > seconds) return;
                if (due - clock.Elapsed is { Ticks: > 0 } wait) await Task.Delay(wait, cancel);
                using var answer = await send();
                var isShed = answer is { StatusCode: HttpStatusCode.TooManyRequests, Headers.RetryAfter: not null };
                if (answer.IsSuccessStatusCode || isShed) Interlocked.Increment(ref counts[isShed ? 1 : 0]);
                else if (Interlocked.Increment(ref counts[2]) == 1)
                {
                    FullRegion.Say($"A request has failed: {await answer.Content.ReadAsStringAsync(cancel)}");
                }
            }
        }));
        return new(Rate(counts[0]), Rate(counts[1]), Rate(counts[2]));

        double Rate(int count) => Math.Round((double)count / seconds, 1);
    }

    private sealed record Rates(double Served, double Shed, double Failed);
}
