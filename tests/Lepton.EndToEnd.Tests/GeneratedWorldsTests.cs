using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Worlds.Drawing;
using Lepton.Worlds.Playing;

namespace Lepton.EndToEnd.Tests;

/// <summary>Sends the settings and commands of generated worlds to real silos, and then reads everything.</summary>
[LongTier]
public sealed partial class GeneratedWorldsTests
{
    private static readonly string[] s_sections = ["queues", "budgets", "prices", "planning", "rebalancing"];

    [Fact]
    public async Task No_answer_is_a_server_error_and_no_log_has_an_exception()
    {
        await using var fleet = new Fleet();
        fleet.StartUp("--cpus", "4", "--gpus", "2xH100,2xA100", "--emulated", "--label", "zone=a");
        await fleet.Ready();
        var jobs = new List<string>();
        foreach (var world in Enumerable.Range(1, 3).Select(WorldDrawer.Draw))
        {
            foreach (var (region, sections) in world.Regions)
            {
                var live = sections.Where(section => s_sections.Contains(section.Key));
                var file = new JsonObject(live.Select(one => KeyValuePair.Create(one.Key, one.Value?.DeepClone())))
                {
                    ["region"] = region,
                };
                await Answered(fleet, "the settings", lepton => lepton.ApplySettingsAsync(file.ToJsonString()));
            }

            var runner = new CommandRunner(keyPrefix: $"{world.Seed}-");
            foreach (var command in world.Commands)
            {
                await Answered(fleet, $"{command}", lepton => runner.Run(command, lepton));
            }

            jobs.AddRange(runner.Jobs);
        }

        Assert.InRange(jobs.Count, 10, int.MaxValue);
        using var http = HttpLepton.NewHttpClient(fleet.Server, Fleet.Patience);
        var description = JsonNode.Parse(await http.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative)))!;
        var routes = description["paths"]!.AsObject().Where(path => path.Value!["get"] is not null).ToList();
        foreach (var path in routes.SelectMany(_ => jobs, (route, job) => Fill(route.Key, job)).Distinct())
        {
            await fleet.Eventually($"an answer to GET {path}", async _ =>
            {
                var address = new Uri(path, UriKind.Relative);
                using var answer = await http.GetAsync(address, HttpCompletionOption.ResponseHeadersRead);
                if (answer.StatusCode == HttpStatusCode.ServiceUnavailable) return false;
                Assert.True((int)answer.StatusCode < 500, $"GET {path} answers {answer.StatusCode}.\n{fleet.Output}");
                return true;
            });
        }

        var logs = Directory.EnumerateFiles(fleet.Home, "*.log", SearchOption.AllDirectories)
            .Where(file => !file.Contains("/attempts/", StringComparison.Ordinal));
        Assert.DoesNotMatch(Exception(), string.Join('\n', logs.Select(File.ReadAllText).Append(fleet.Output)));
    }

    /// <summary>A refusal is an answer. A region that is slow on a busy machine is asked again.</summary>
    private static Task Answered(Fleet fleet, string what, Func<ILepton, Task> call) =>
        fleet.Eventually($"an answer to {what}", async lepton =>
        {
            try
            {
                await call(lepton);
            }
            catch (LeptonException refused) when (refused.Problem.Status != 503)
            {
                Assert.True(refused.Problem.Status < 500, $"{what}: {refused.Message}\n{fleet.Output}");
            }

            return true;
        });

    private static string Fill(string route, string job) => Parameter().Replace(route, name => name.Value switch
    {
        "{id}" or "{job}" or "{key}" => job,
        "{region}" => job.Split('.')[0],
        "{kind}" => "Job",
        "{index}" or "{first}" => "0",
        "{attempt}" => "1",
        "{number}" => "last",
        _ when route.Contains("/nodes/", StringComparison.Ordinal) => "n01",
        _ => "one",
    });

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Parameter();

    /// <summary>Calls time out on a busy machine.</summary>
    [GeneratedRegex(@"\w+(?<!Timeout|Canceled)Exception\b")]
    private static partial Regex Exception();
}
