using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Fakes;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Commands;

/// <summary><c>lepton grain</c>, <c>lepton events</c> and <c>lepton silos</c>.</summary>
public sealed class InspectingTests
{
    private static readonly DateTimeOffset s_noon = FakeLepton.Noon;

    private static readonly GrainDetail s_region = new()
    {
        Kind = "Region", Key = "us-east", Region = "us-east", ActiveSince = s_noon.AddMinutes(-3), ETag = 7, Owes = [],
        Facts = [new("Tasks waiting", new() { Text = "12" })],
        Tables =
        [
            new()
            {
                Name = "waiting", Title = "Waiting jobs", Columns = ["Name", "Submitted"], Offset = 0, Total = 12,
                Rows = [[new() { Text = "train\e[2J" }, new() { At = s_noon.AddSeconds(-20) }]],
            },
            new()
            {
                Name = "holds", Title = "Holds", Columns = ["For"], Rows = [], Offset = 0, Total = 0, Empty = "None.",
            },
        ],
    };

    [Fact]
    public async Task Grain_shows_the_facts_and_tables_of_the_own_region_and_the_way_to_the_next_page()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Grains[("Region", "us-east", null)] = s_region;

        var run = await CliRun.AtNoon(server, "grain", "region");

        string[] expected =
        [
            "Region us-east: active for 3m, stored version 7", "  Tasks waiting  12", "Waiting jobs",
            "NAME       SUBMITTED", "train [2J  20s ago", "Holds", "  None.",
        ];
        Assert.Equal(expected, run.Lines);
        Assert.Contains("1 of 12 rows shown; next: --table waiting --offset 1", run.Err, StringComparison.Ordinal);

        run = await CliRun.AtNoon(server, "grain", "region", "--table", "waiting", "--offset", "1", "--limit", "5");
        Assert.Equal(expected[3..5], run.Lines);
        Assert.Equal(new GrainQuery { Table = "waiting", Offset = 1, Limit = 5 }, server.Lepton.LastGrainQuery);
    }

    [Theory]
    [InlineData("job", "The job is not named.")]
    [InlineData("tusk", "tusk")]
    public async Task Grain_names_what_is_wrong(string kind, string says)
    {
        await using var server = await ApiServer.Start();

        var run = await CliRun.Of(server, "grain", kind);

        Assert.Equal(ExitCodes.Usage, run.Exit);
        Assert.Contains(says, run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Events_pass_on_their_filter_and_fit_80_columns()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Events.Add(new()
        {
            Id = "1", At = s_noon.AddMinutes(-2), Region = "us-east", Kind = "NodeLost", Level = "Error",
            Node = "us-east/n04", Text = "Node us-east/n04 is lost: its agent has sent no heartbeat for 45 seconds.",
        });

        var run = await At80(server, "events", "--since", "1h", "--filter", "level:error");

        Assert.StartsWith("2m   Error  NodeLost  us-east  us-east/n04  Node", run.Lines[1], StringComparison.Ordinal);
        var asked = server.Lepton.LastEventFilter!;
        Assert.Equal(("level:error", s_noon.AddHours(-1)), (asked.Filter, asked.Since));
    }

    [Fact]
    public async Task Silos_show_their_load_and_each_kind_of_message()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Silos.Add(new()
        {
            Region = "us-east", Name = "one", Address = "S10.0.0.1:11111:157", State = "Active",
            StartedAt = s_noon.AddHours(-2), CpuPercent = 12.2, MemoryBytes = 300 << 20, Grains = [new("Task", 40)],
            Messages =
            [
                new()
                {
                    Grain = "Node", Message = "Offer", Count = 90, PerSecond = 1.5, P50Ms = 2, P99Ms = 31, Refused = 4,
                    Failed = 1,
                },
            ],
        });

        Assert.Equal("us-east 10.0.0.1:11111 Active 2h 12% 300 MiB 40 1.5 1", Words(await At80(server, "silos")));
        Assert.Equal("Node Offer 1.50 2.00 31.00 4 1", Words(await At80(server, "silos", "--messages")));

        static string Words(CliRun run) =>
            string.Join(' ', run.Lines[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    private static async Task<CliRun> At80(ApiServer server, params string[] args)
    {
        var run = await CliRun.Of(
            ["--server", $"{server.Address}", .. args], "", isTerminal: true, width: 80,
            environment: new() { ["NO_COLOR"] = "1" }, time: new FakeTimeProvider(s_noon));
        Assert.All(run.Lines, line => Assert.InRange(line.Length, 0, 80));
        return run;
    }
}
