using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class CostAndQueuesTests
{
    [Fact]
    public async Task Cost_shows_each_group_and_the_total()
    {
        await using var server = await ApiServer.Start();
        var item = new CostItem
        {
            Key = ImmutableSortedDictionary<string, string>.Empty.Add("team", "nlp").Add("model", "H100"),
            Usd = 88, UsdPerHour = 11, DeviceHours = 8, CpuHours = 0.001, BusyHours = 3, MeasuredHours = 4,
            IdleUsd = 0.001m, Tasks = 3, Running = 1, Unpriced = 1,
        };
        server.Lepton.Cost = new CostReport
        {
            From = FakeLepton.Noon, To = FakeLepton.Noon, By = ["team", "model"], Usd = 88, UsdPerHour = 11,
            Items = [item], Truncated = false,
        };
        var run = await CliRun.Of(server, "cost", "--by", "team,model", "--since", "7d", "--filter", "queue:night");
        Assert.Equal(
            """
            TEAM  MODEL  COST    $/H NOW  DEVICE H  BUSY  IDLE COST  CPU H  TASKS
            nlp   H100   $88.00  $11.00   8.00      75%   <$0.01     <0.01  3
            Total: $88.00 in the last 7d; $11.00/h now

            """.ReplaceLineEndings("\n"),
            run.Out);
        Assert.Equal("Resources without a price count as free.\n", run.Err);
        Assert.Equal(["team", "model"], server.Lepton.LastCostFilter!.By);
        Assert.Equal("queue:night", server.Lepton.LastCostFilter.Filter);
        using var json = JsonDocument.Parse((await CliRun.Of(server, "cost", "-o", "json")).Out);
        Assert.Equal(88, json.RootElement.GetProperty("usd").GetDecimal());
    }

    [Fact]
    public async Task Cost_of_a_past_month_is_written_as_CSV_and_says_what_it_lacks()
    {
        await using var server = await ApiServer.Start();
        var start = new DateTimeOffset(2024, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var item = new CostItem
        {
            Key = ImmutableSortedDictionary<string, string>.Empty.Add("user", "=a,b"),
            Usd = 8.5m, UsdPerHour = 0, DeviceHours = 8, CpuHours = 1, Tasks = 3, Running = 0, Unpriced = 0,
        };
        server.Lepton.Cost = new CostReport
        {
            From = start, To = start.AddMonths(1), By = ["user"], Usd = 8.5m, UsdPerHour = 0, Items = [item],
            Truncated = true, Source = "ledger", Missing = [new() { Region = "south", Why = "It was removed." }],
        };
        string[] month = ["cost", "--by", "user", "--since", "2024-01-01", "--until", "2024-02-01"];

        var run = await CliRun.Of(server, [.. month, "--csv", "-q"]);

        Assert.EndsWith("unpriced\n\"'=a,b\",8.5,0,8,1,,,,3,0,0\n", run.Out, StringComparison.Ordinal);
        Assert.Equal((7, "warning: south is missing: It was removed\n"), (run.Exit, run.Err));
        var asked = server.Lepton.LastCostFilter!;
        Assert.Equal((start, start.AddMonths(1)), (asked.From, asked.To));
        Assert.EndsWith(
            "Total: $8.50 from 2024-01-01 through 2024-01-31 UTC (incomplete)\n",
            (await CliRun.Of(server, month)).Out,
            StringComparison.Ordinal);
        await CliRun.Of(server, "cost", "--until", "2024-01-02T01:00+01:00");
        Assert.Equal(start, server.Lepton.LastCostFilter!.From);
        Assert.Equal(2, (await CliRun.Of(server, "cost", "--until", "2024-13-01")).Exit);
        Assert.Equal(2, (await CliRun.Of(server, "cost", "--csv", "-o", "json")).Exit);
    }

    [Fact]
    public async Task Queues_show_use_quota_and_what_is_borrowed()
    {
        await using var server = await ApiServer.Start();
        var queue = new QueueDetail
        {
            Name = "night", Region = "us-east", Weight = 1, Share = 0.5, Waiting = 3,
            Amounts =
            [
                new QueueAmount { Kind = "cpu", Held = 2500, Borrowed = 0 },
                new QueueAmount { Kind = "memory", Held = 1L << 30, Borrowed = 0 },
                new QueueAmount { Kind = "H100", Held = 6000, Quota = 4000, Borrowed = 2000 },
            ],
        };
        server.Lepton.Queues.AddRange([queue, queue with { Region = "eu-west" }]);
        Assert.Equal(
            """
            QUEUE  REGION   WAITING  OLDEST  DEVICES   CPUS  MEMORY  BORROWED
            night  us-east  3        -       6/4 H100  2.5   1 GiB   2 H100

            """.ReplaceLineEndings("\n"),
            (await CliRun.Of(server, "queues", "--region", "us-east")).Out);
        Assert.Equal("night\n", (await CliRun.Of(server, "queues", "-o", "name")).Out);
        Assert.StartsWith(
            """
            QUEUE  OF    GUARANTEED  USED  BORROWED  WAITING  USED, PAST 24H
            night  H100  8           12    4         6        .......................█

            QUEUE  REGION
            """.ReplaceLineEndings("\n"),
            (await CliRun.Of(server, "queues")).Out,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Queues_name_who_borrows_from_a_lender()
    {
        await using var server = await ApiServer.Start();
        var lent = new QueueAmount
        {
            Kind = "H100", Held = 0, Quota = 8000, Borrowed = 0,
            Borrowers =
            [
                new() { Queue = "cv", Amount = 6000, ReturnsWithinSeconds = 30 }, new() { Queue = "qa", Amount = 2000 },
            ],
        };
        server.Lepton.Queues.Add(
            new() { Name = "nlp", Region = "us-east", Weight = 1, Share = 0, Waiting = 0, Amounts = [lent] });

        Assert.Equal(
            "nlp in us-east lends: cv borrows 6 H100 (back within 30s of a submit), "
            + "qa borrows 2 H100 (back when its tasks end)\n",
            (await CliRun.Of(server, "queues")).Err);
    }
}
