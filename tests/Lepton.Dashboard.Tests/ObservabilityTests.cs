using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.Dashboard.Tests;

/// <summary>Prometheus' own tool reads what <c>infra/observability</c> gives to Prometheus and Grafana.</summary>
[IntegrationTier]
public sealed partial class ObservabilityTests
{
    private static readonly string s_folder = RepositoryRoot.PathOf("infra", "observability");

    [Fact]
    public async Task The_alert_rules_are_valid() => await Check(Path.Combine(s_folder, "alerts.yaml"));

    [Fact]
    public async Task They_fire_when_they_should() => await Check(Path.Combine(s_folder, "alerts.test.yaml"), "test");

    /// <summary>Each expression stands in a rule of its own: the tool reads no dashboards.</summary>
    [Fact]
    public async Task So_are_the_expressions_of_all_panels()
    {
        var expressions = Directory.GetFiles(s_folder, "*.grafana.json")
            .SelectMany(file => Expressions(JsonSerializer.Deserialize<JsonElement>(File.ReadAllText(file))))
            .ToList();
        Assert.True(expressions.Count > 10);
        var rules = expressions.Select((text, i) => new Dictionary<string, string>
        {
            ["record"] = $"panel:{i}", ["expr"] = Variable().Replace(text, "5m"),
        });
        var file = Path.Combine(Path.GetTempPath(), $"panels-{Guid.NewGuid():n}.yaml");
        try
        {
            // JSON is YAML, too.
            var groups = new[] { new { name = "panels", rules } };
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new { groups }));
            await Check(file);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static IEnumerable<string> Expressions(JsonElement part) => part.ValueKind switch
    {
        JsonValueKind.Array => part.EnumerateArray().SelectMany(Expressions),
        JsonValueKind.Object => part.EnumerateObject().SelectMany(field =>
            field.Name == "expr" ? [field.Value.GetString()!] : Expressions(field.Value)),
        _ => [],
    };

    private static async Task Check(string rules, string verb = "check")
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        Assert.SkipUnless(
            folders.Any(f => File.Exists(Path.Combine(f, "promtool"))),
            "There is no promtool on the PATH. Install it: apt-get install prometheus.");
        using var tool = Process.Start(new ProcessStartInfo("promtool", [verb, "rules", rules])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var (output, error) = (tool.StandardOutput.ReadToEndAsync(), tool.StandardError.ReadToEndAsync());
        await tool.WaitForExitAsync();
        Assert.True(tool.ExitCode == 0, $"{await output}{await error}");
    }

    /// <summary>What Grafana puts in: the region stands in a text, all others are spans of time.</summary>
    [GeneratedRegex(@"\$\w+")]
    private static partial Regex Variable();
}
