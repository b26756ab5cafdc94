using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class MapTests
{
    private const string Job = "us-east.01AAA";

    private static readonly MapProgress s_done = new() { Total = 6, Succeeded = 6, Failed = 0, Running = 0 };

    [Fact]
    public async Task The_options_become_one_map_step()
    {
        await using var server = await ApiServer.Start();
        var options = "--workers 2:5 --batch 4 --retries 1 --item-timeout 9s --gpus 1".Split(' ');

        var run = await CliRun.Of(server, ["map", "-d", "--count", "7", .. options, "results", "--count", "3"]);

        Assert.Equal((0, $"{Job}\n"), (run.Exit, run.Out));
        Assert.Contains($"lepton map results {Job}", run.Err, StringComparison.Ordinal);
        Assert.Equal(
            """{"count":7,"workers":{"min":2,"max":5},"batch":4,"retries":1,"timeout":"9s"}""",
            Step(server)["map"]!.ToJsonString());
        Assert.Equal("""["results","--count","3"]""", Step(server)["run"]!["command"]!.ToJsonString());
    }

    [Theory]
    [InlineData("--lines", "lines", true)]
    [InlineData("--json-lines", "jsonLines", false)]
    public async Task Local_items_are_uploaded_as_they_are(string option, string field, bool isPiped)
    {
        const string Items = "\"ä\"\r\n2\n";
        await using var server = await ApiServer.Start();
        using var file = CliRun.Spec(Items, "items.txt");

        var run = await CliRun.Of(
            ["map", "--server", $"{server.Address}", "-d", option, isPiped ? "-" : file.Path, "cat"], Items);

        Assert.True(run.Exit == 0, run.Err);
        var (hash, content) = server.Artifacts.Single();
        Assert.Equal(Encoding.UTF8.GetBytes(Items), content);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(content)), hash);
        Assert.Equal($"artifact:{hash}", (string?)Step(server)["map"]![field]);
    }

    [Fact]
    public async Task A_uri_is_passed_on_and_a_dry_run_uploads_nothing()
    {
        await using var server = await ApiServer.Start();

        await CliRun.Of(server, "map", "-d", "--lines", "s3://corpus/urls.txt", "cat");
        await CliRun.Of(["map", "--server", $"{server.Address}", "--dry-run", "--lines", "-", "cat"], "a\n");

        Assert.Equal("s3://corpus/urls.txt", (string?)Step(server)["map"]!["lines"]);
        Assert.DoesNotContain("artifact:", server.Lepton.DryRuns.Single(), StringComparison.Ordinal);
        Assert.Empty(server.Artifacts);
    }

    [Theory]
    [InlineData("cat", "one source of items")]
    [InlineData("--count 1 --objects s3://b/p/ cat", "one source of items")]
    [InlineData("--objects . cat", "no local folder")]
    [InlineData("--parquet ../*.parquet cat", "outside the folder that is sent")]
    [InlineData("--csv - --separator :: cat", "is no separator")]
    [InlineData("--lines - --keep-empty-rows cat", "needs csv")]
    [InlineData("--count 1", "no COMMAND")]
    [InlineData("--lines absent.txt cat", "no file 'absent.txt'")]
    [InlineData("--count 1 --workers 1:x cat", "not N or MIN:MAX")]
    [InlineData("--lines - --workers 5:2 cat", "--workers: ")]
    [InlineData("--count 1 --array 2 cat", "no option '--array'")]
    [InlineData("--count 1 --dry-run -d cat", "submits nothing")]
    public async Task Refuses_a_wrong_command_line(string words, string said)
    {
        await using var server = await ApiServer.Start();
        var run = await CliRun.Of(server, ["map", .. words.Split(' ')]);
        Assert.Equal((125, 0), (run.Exit, server.Lepton.Submits.Count));
        Assert.Contains(said, run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100_000)]
    public async Task Prints_each_line_once_through_short_downloads_and_a_server_that_is_away(int width)
    {
        await using var server = await Serving(s_done);
        var (pages, reads, downloads) = (server.Lepton.MapPages!, 0, 0);
        server.Lepton.MapPages = query =>
            ++reads == 2 ? throw LeptonException.Of(ProblemCodes.RegionUnreachable, "It restarts.") : pages(query);
        server.Lepton.MapRanges = first =>
        {
            // The first two downloads of each range end within a line.
            var bytes = Encoding.UTF8.GetBytes(Lines(first, 2, width));
            int[] lengths = [(bytes.Length / 2) + 3, bytes.Length - 3, bytes.Length];
            return new MemoryStream(bytes[..lengths[downloads++ % 3]]);
        };

        var run = await CliRun.Of(server, "map", "--count", "6", "cat");

        Assert.Equal((0, Lines(0, 6, width), 9), (run.Exit, run.Out, downloads));
    }

    [Fact]
    public async Task Results_reads_a_named_step_as_it_was_finished()
    {
        await using var server = await Serving(s_done);
        var pages = server.Lepton.MapPages!;
        server.Lepton.MapPages = query => query.Step == "score" ? pages(query) : throw new InvalidOperationException();

        var run = await CliRun.Of(server, "map", "results", Job, "--step", "score", "--unordered");

        Assert.Equal((0, Lines(4, 2) + Lines(2, 2) + Lines(0, 2)), (run.Exit, run.Out));
    }

    [Fact]
    public async Task Failed_items_are_printed_and_the_retry_is_named()
    {
        await using var server = await Serving(s_done with { Succeeded = 5, Failed = 1, FirstError = "item 3: odd" });

        var run = await CliRun.Of(server, "map", "-q", "--count", "6", "cat");

        Assert.Equal((1, Lines(0, 6)), (run.Exit, run.Out));
        Assert.Contains("item 3: odd", run.Err, StringComparison.Ordinal);
        Assert.Contains($"lepton retry {Job} --failed", run.Err, StringComparison.Ordinal);
        Assert.Equal(8, (await CliRun.Of(server, "map", "results", Job)).Exit);
    }

    [Theory]
    [InlineData(9, 8, "stop at unfinished item 6")]
    [InlineData(8, 5, "6 results were printed, but the map has 8")]
    public async Task Says_so_if_finished_results_were_not_printed(int total, int exit, string said)
    {
        await using var server = await Serving(s_done with { Total = total, Succeeded = 8 });
        var run = await CliRun.Of(server, "map", "results", "-q", Job);
        Assert.Equal(exit, run.Exit);
        Assert.Contains(said, run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_worker_that_fails_at_its_start_gives_its_log_and_its_exit_code()
    {
        await using var server = await Serving(s_done with { Succeeded = 0 }, ranges: 0);
        server.Lepton.Tasks.Add(FakeLepton.ATask($"{Job}/0", "Failed") with { ExitCode = 3 });
        server.Lepton.Log($"{Job}/0", 1, "No module named torch\n", complete: true);

        var run = await CliRun.Of(server, "map", "--count", "6", "cat");

        Assert.Equal((3, ""), (run.Exit, run.Out));
        Assert.Contains("No module named torch", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("y\n", 1, 6)]
    [InlineData("n\n", 0, 2)]
    public async Task Ctrl_C_asks_whether_to_cancel_and_repeats_no_line(string answer, int cancels, int lines)
    {
        await using var server = await Serving(s_done);
        using var keys = new CancellationTokenSource();
        var pages = server.Lepton.MapPages!;
        server.Lepton.MapPages = query =>
        {
            if (query.From > 0) keys.Cancel();
            return pages(query);
        };

        var run = await CliRun.Of(
            ["map", "--server", $"{server.Address}", "--count", "6", "cat"],
            answer,
            mayAsk: true,
            interrupted: keys.Token);

        Assert.Equal((130, cancels, Lines(0, lines)), (run.Exit, server.Lepton.Cancels.Count, run.Out));
        Assert.Contains($"lepton map results {Job}", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("status", "Failed, 998 of 1,000 items, 2 failed")]
    [InlineData("wait", "Failed, 998 of 1,000 items, 2 failed")]
    [InlineData("retry --failed", "2 of 1,000 items run again, 998 taken over")]
    public async Task Other_commands_speak_of_items_within_80_columns(string command, string said)
    {
        const string Id = "us-east.01JD5W3G7N01JD5W3G7N01JD5W";
        await using var server = await ApiServer.Start();
        var error = string.Join(' ', Enumerable.Repeat("too long", 30));
        server.Lepton.Jobs.Add(AMap(s_done with { Total = 1000, Succeeded = 998, Failed = 2, FirstError = error }, Id));

        var run = await CliRun.AtNoon(server, [.. command.Split(' '), Id]);

        Assert.Contains(said, run.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(run.Lines, line => line.Length > 80);
    }

    private static JsonNode Step(ApiServer server) =>
        JsonNode.Parse(server.Lepton.Submits.Single().Body)!["tasks"]![0]!;

    private static string Lines(int first, int count, int width = 1) => string.Concat(Enumerable.Range(first, count)
        .Select(i => $$"""{"index":{{i}},"result":"{{new string('x', width)}}"}""" + "\n"));

    private static JobDetail AMap(MapProgress map, string id = Job)
    {
        var job = FakeLepton.AJob(id, map.Succeeded == map.Total ? "Succeeded" : "Failed");
        return job with { Groups = [job.Groups[0] with { Succeeded = 1, Map = map }] };
    }

    /// <summary>Each page has one range of two items. The ranges were finished from the last to the first.</summary>
    private static async Task<ApiServer> Serving(MapProgress map, int ranges = 3)
    {
        var server = await ApiServer.Start();
        server.Lepton.Jobs.Add(AMap(map));
        server.Lepton.MapRanges = first => new MemoryStream(Encoding.UTF8.GetBytes(Lines(first, 2)));
        server.Lepton.MapPages = query =>
        {
            var (number, first) = query.Ordered ? (query.From / 2, query.From) : (query.From, 4 - (2 * query.From));
            return new MapPage
            {
                Step = "train",
                Progress = map,
                Ranges = number < ranges ? [new MapRange { First = first, Count = 2, Failed = 0 }] : [],
                Next = query.From + (query.Ordered ? 2 : 1),
                Ended = number >= ranges,
            };
        };
        return server;
    }
}
