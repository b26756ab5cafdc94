using System.CommandLine;
using System.Diagnostics;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.Fleets;
using Lepton.Benchmarks.LongRuns;
using Lepton.Benchmarks.Silos;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>kept</c>: a region with many finished jobs beside one with few, in turns.</summary>
internal static class KeptVerb
{
    private const int Turns = 3, Samples = 21;

    private static readonly Option<int> s_few =
        new Option<int>("--few") { DefaultValueFactory = _ => 10_000, Description = "finished jobs" }.AtLeast(1);

    private static readonly Option<int> s_many =
        new Option<int>("--many") { DefaultValueFactory = _ => 1_000_000, Description = "finished jobs" }.AtLeast(1);

    private static readonly Option<bool> s_postgres = new("--postgres") { Description = "instead of SQLite" };

    /// <summary>What the command line and the dashboard ask for first.</summary>
    private static readonly string[] s_lists =
    [
        "jobs", "jobs?sort=-submitted", "jobs?live=true", "jobs?state=failed", "jobs?name=other",
        "jobs?filter=-label:lepton.dev/service=*", "tasks", "tasks?state=pending&sort=submitted", "events", "nodes",
        "services", "schedules", "queues", "storage",
    ];

    public static Command Create()
    {
        var command = new Command("kept", "A silo's start, memory and lists with many finished jobs")
        {
            s_few, s_many, s_postgres,
        };
        command.SetAction(Run);
        return command;
    }

    private static async Task Run(ParseResult parse, CancellationToken cancel)
    {
        var (few, many, isShared) = (parse.GetValue(s_few), parse.GetValue(s_many), parse.GetValue(s_postgres));
        if (isShared && TestPostgres.Missing is { } missing) throw new UsageException(missing);
        await using var first = isShared ? await TestPostgres.Start(ReservedPorts.Next()) : null;
        await using var second = isShared ? await TestPostgres.Start(ReservedPorts.Next()) : null;
        await using var small = await OneRegion.Start(1, 1, 1, Shared(first), without: 0, cancel);
        await Fill(small, few, cancel);
        await using var large = await OneRegion.Start(1, 1, 1, Shared(second), without: 0, cancel);
        await Fill(large, many, cancel);

        var (ofFew, ofMany) = (new List<Measured>(), new List<Measured>());
        for (var turn = 0; turn < Turns; turn++)
        {
            ofFew.AddRange(await Measure(small, cancel));
            ofMany.AddRange(await Measure(large, cancel));
        }

        foreach (var name in ofFew.Select(one => one.Name).Distinct())
        {
            var (before, after) = (Median(ofFew, name), Median(ofMany, name));
            Figure.Print("kept", name, after / before, "ratio",
                ("few", few), ("many", many), ("with_few", before), ("with_many", after));
        }

        static string? Shared(TestPostgres? store) => store is null ? null : SilosVerb.Shared(store);
    }

    private static async Task Fill(OneRegion region, int jobs, CancellationToken cancel)
    {
        var past = await region.Clients[0].SubmitAsync(EndToEnd.Specs.Of("past"), new SubmitOptions(), cancel);
        await Measures.Succeeded(region.Clients[0], past.Job, Measures.ArrayLookEvery, cancel);
        await region.Stop(0);
        region.KillAgent(0);
        await PastWork.Copy(RegionConfigurationFile.Read(region.PathOf("silo-0.yaml")), jobs - 1, 100, cancel);

        // A region adds up what its jobs store as they end. These have ended behind its back.
        File.Delete(region.PathOf("data/storage-sums"));
        region.StartSilo(0);
        await region.Until(
            async () => (await region.Clients[0].GetStorageAsync(cancel: cancel)).Missing is null, cancel);
        await region.Stop(0);
    }

    private static async Task<List<Measured>> Measure(OneRegion region, CancellationToken cancel)
    {
        var began = Stopwatch.GetTimestamp();
        region.StartSilo(0);
        await region.Until(
            async () => (await region.Clients[0].ListNodesAsync(new NodeFilter(), cancel)).Total == 1, cancel);
        List<Measured> all = [new("start_ms", Stopwatch.GetElapsedTime(began).TotalMilliseconds)];
        using var http = HttpLepton.NewHttpClient(region.Http(0));
        foreach (var list in s_lists)
        {
            for (var i = 0; i < Samples; i++)
            {
                began = Stopwatch.GetTimestamp();
                await http.GetByteArrayAsync(new Uri($"api/v1/{list}", UriKind.Relative), cancel);
                all.Add(new($"{(i == 0 ? "cold_" : "")}{list}_ms", Stopwatch.GetElapsedTime(began).TotalMilliseconds));
            }
        }

        all.Add(new("resident_mib", Proc.Sample(OneRegion.Region, region.PidOf(0)).Resident / (double)(1 << 20)));
        await region.Stop(0);
        return all;
    }

    private static double Median(List<Measured> all, string name)
    {
        var values = all.Where(one => one.Name == name).Select(one => one.Value).Order().ToList();
        return Math.Round(values[values.Count / 2], 1);
    }

    private sealed record Measured(string Name, double Value);
}
