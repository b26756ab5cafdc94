using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Answers;

/// <summary>Programs as the workers of a map, with real agents.</summary>
[IntegrationTier]
public sealed class MapWorkerTests(SharedFleet shared)
{
    /// <summary>Returns the lines of all results, in order.</summary>
    public static async Task<List<JsonNode>> Results(ILepton lepton, string job, string? step = null)
    {
        var lines = new List<JsonNode>();
        for (var hasEnded = false; !hasEnded;)
        {
            var query = new MapQuery { Step = step, Ordered = true, From = lines.Count, Wait = true };
            var page = await lepton.ReadMapAsync(job, query);
            foreach (var range in page.Ranges)
            {
                using var reader = new StreamReader(await lepton.OpenMapRangeAsync(job, range.First, step));
                while (await reader.ReadLineAsync() is { } line) lines.Add(JsonNode.Parse(line)!);
            }

            hasEnded = page.Ended;
        }

        return lines;
    }

    [Fact]
    public async Task An_item_that_fails_kills_or_breaks_the_protocol_fails_alone_and_a_retry_runs_only_those()
    {
        using var desk = new Desk(await shared.Ready());
        var lepton = desk.Fleet.Client();
        var job = await desk.Run("Job", $$"""
            tasks:
              - name: each
                map: {count: 40, workers: 2}
                run:
                  script: |
                    while IFS=':,}' read -r _ index _; do
                      if [ -e '{{desk.In("mended")}}' ]; then echo $index >>'{{desk.In("again")}}'
                      elif [ $index = 7 ]; then echo '{"index": 7, "error": "bad"}'; continue
                      elif [ $index = 21 ]; then kill -9 $$
                      elif [ $index = 30 ]; then echo '{"index": 30}'; exec sleep 600
                      fi
                      echo "{\"index\": $index, \"result\": $((index * 2))}"
                    done
            """, exit: 8);

        var failed = (await Results(lepton, job)).Where(line => line["error"] is not null).ToList();
        Assert.Equal([7, 21, 30], failed.Select(line => (int)line["index"]!));
        Assert.Contains("killed its worker twice: killed by signal 9", (string)failed[1]["error"]!);
        Assert.Contains("has neither result nor error", (string)failed[2]["error"]!);

        await File.WriteAllTextAsync(desk.In("mended"), "");
        var retry = (await lepton.RetryJobAsync(job, new RetryOptions { OnlyFailed = true })).Job;
        await desk.Says("wait", retry);

        Assert.Equal(Enumerable.Range(0, 40), (await Results(lepton, retry)).Select(line => (int)line["result"]! / 2));
        Assert.Equal(["21", "30", "7"], (await File.ReadAllLinesAsync(desk.In("again"))).Distinct().Order());
    }

    [Fact]
    public async Task Maps_read_a_step_and_each_other_in_another_region_and_a_step_reads_them()
    {
        using var desk = new Desk(await shared.Ready());
        const string Echo = """[sed, -u, 's/"item":/"result":/']""";
        var job = await desk.Run("Job", $$"""
            tasks:
              - {name: list, outputs: rows, run: 'printf "a\r\n\r\nb\r\n" >$LEPTON_OUTPUT_DIR/rows'}
              - name: first
                dependsOn: list
                map: {lines: '${outputs.list}/rows', workers: 1}
                placement: {regions: [eu-west]}
                run: {command: {{Echo}} }
              - name: second
                dependsOn: first
                map: {results: first, workers: 1}
                placement: {regions: [ap-south]}
                run: {command: {{Echo}} }
              - {name: last, dependsOn: second, run: [cat, '${results.second}']}
            """);

        Assert.Equal(
            "{\"index\":0,\"result\":\"a\"}\n{\"index\":1,\"result\":\"b\"}\n", await desk.Says("logs", $"{job}/3"));
    }

    [Fact]
    public async Task A_program_that_reads_no_item_fails_its_worker_and_no_item()
    {
        using var desk = new Desk(await shared.Ready());
        const string Step = "tasks: [{name: each, map: {count: 1000, workers: 1}, run: 'echo no model >&2; exit 3'}]";

        var job = await desk.Fleet.Client().GetJobAsync(await desk.Run("Job", Step, exit: 8));

        Assert.Contains("exit code 3", job.Message);
        Assert.Equal((0, 0), (job.Groups[0].Map!.Succeeded, job.Groups[0].Map!.Failed));
    }

    [Fact]
    public async Task An_item_that_hangs_fails_by_the_timeout()
    {
        using var desk = new Desk(await shared.Ready());
        const string Step = "tasks: [{name: each, map: {count: 1, timeout: 1s}, run: 'read -r line; exec sleep 600'}]";

        // A worker that is killed before it has read its item fails itself, so both ends name the timeout.
        var job = await desk.Fleet.Client().GetJobAsync(await desk.Run("Job", Step, exit: 8));

        Assert.Contains("No answer came within map.timeout", job.Message);
    }

    [Fact]
    public async Task The_spec_of_the_manual_gives_its_squares()
    {
        var lepton = (await shared.Ready()).Client();
        var page = await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "docs", "guides", "map.md"));
        var job = (await lepton.SubmitAsync(page.Split("```")[1]["yaml".Length..], new SubmitOptions())).Job;

        var squares = (await Results(lepton, job)).Select(line => (int)line["result"]!);

        Assert.Equal(Enumerable.Range(0, 10_000).Select(i => i * i), squares);
    }
}
