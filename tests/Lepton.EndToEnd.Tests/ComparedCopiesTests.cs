using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>Copies of an array whose results a program compares, as real processes.</summary>
[IntegrationTier]
[Collection(nameof(SharedRegion.ThreeNodes))]
public sealed class ComparedCopiesTests(SharedRegion.ThreeNodes region)
{
    /// <summary>Two nodes differ in the last digit, as devices do. The third one calculates wrongly, and is the first to be done.</summary>
    private const string Energies = """
        {
          "apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "energies", "array": {"count": 2, "first": 7},
          "run": {"script": "wait_for() { until [ -e \"HOME/$1\" ]; do sleep 0.2; done; }\nwait_for begin\ncase $LEPTON_NODE in\nn01) wait_for go; made=$LEPTON_INDEX.3333333;;\nn02) made=41.5;;\n*) wait_for go; made=$LEPTON_INDEX.3333334;;\nesac\necho $made > \"$LEPTON_OUTPUT_DIR/energy\""},
          "resources": {"cpus": 0.5, "memory": "64MiB"},
          "redundancy": {
            "accept": "majority", "result": "energy",
            "compare": {
              "script": "awk -v a=\"$(cat \"$1\")\" -v b=\"$(cat \"$2\")\" 'BEGIN { d = a - b; print \"differ by\", d; exit d * d > 1e-9 }'",
              "resources": {"cpus": 0.1, "memory": "64MiB"}
            }
          }
        }
        """;

    [Fact]
    public async Task Results_that_differ_in_the_last_digit_agree_and_a_wrong_one_is_outvoted()
    {
        var fleet = await region.Ready();
        var home = fleet.NewFolder();
        var client = fleet.Client("us-east");
        var spec = Energies.Replace("HOME", home, StringComparison.Ordinal);
        var job = (await client.SubmitAsync(spec, new SubmitOptions())).Job;
        await fleet.Eventually("all copies to run", "us-east", async c => (await TasksOf(c, job)).Count(t => t.State == "Running") == 6);
        await File.WriteAllTextAsync(Path.Combine(home, "begin"), "");
        await fleet.Eventually("the wrong copies to be over", "us-east", async c => (await TasksOf(c, job)).Count(t => t.State == "Running") == 4);
        await File.WriteAllTextAsync(Path.Combine(home, "go"), "");
        await fleet.Eventually("the job to end", "us-east", async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));

        var ended = await client.GetJobAsync(job);
        Assert.Equal("Succeeded", ended.State);
        var tasks = await TasksOf(client, job);
        var wrong = tasks.Where(t => t is { Group: "energies", Node: "us-east/n02" }).ToList();
        Assert.Equal([0, 1], wrong.Select(t => t.Number!.Value).Order());
        Assert.All(wrong, t => Assert.Equal("Superseded", t.State));
        Assert.Contains("produced a different result than most copies", ended.Message, StringComparison.Ordinal);

        var counting = tasks.Where(t => !t.Artifacts.IsEmpty).OrderBy(t => t.Number).ToList();
        Assert.Equal([0, 1], counting.Select(t => t.Number!.Value));
        Assert.All(counting, t => Assert.NotEqual("us-east/n02", t.Node));
        await using var content = (await client.OpenOutputAsync(counting[1].Id, "energy")).Content;
        using var text = new StreamReader(content);
        Assert.StartsWith("8.333333", await text.ReadToEndAsync(), StringComparison.Ordinal);

        var compared = tasks.Where(t => t.Group == "energies.compare").ToList();
        Assert.Equal(6, compared.Count);
        var equal = compared.First(t => t.Message == "The results are equal.");
        var log = await client.ReadLogAsync(equal.Id, new LogRead());
        Assert.Contains("differ by", System.Text.Encoding.UTF8.GetString(log.Bytes.Span), StringComparison.Ordinal);
    }

    private static async Task<IReadOnlyList<TaskSummary>> TasksOf(ILepton client, string job) =>
        (await client.ListTasksAsync(new TaskFilter { Job = job, Limit = 100 })).Items;
}
