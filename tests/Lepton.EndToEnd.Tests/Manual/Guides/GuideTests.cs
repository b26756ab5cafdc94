using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Local.Sample;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual.Guides;

/// <summary>
/// Runs the example of each guide, and compares the output that its page shows. <c>LEPTON_DOCS=write</c> replaces each
/// output that differs. <c>LEPTON_GUIDES="map ssh"</c> runs only these pages.
/// </summary>
[IntegrationTier]
public sealed partial class GuideTests(GuideFleet fleet) : IClassFixture<GuideFleet>
{
    private static readonly string s_folder = RepositoryRoot.PathOf("infra", "docs", "guides");

    /// <summary>The guides whose example is no session on the shared fleet, and why.</summary>
    private static readonly Dictionary<string, string> s_notRun = new()
    {
        ["job-containers"] = "It needs a container engine and an image.",
        ["job-events"] = $"It is C#, which {nameof(The_events_are_those_that_their_page_shows)} runs.",
        ["map-python"] = "It needs the Python SDK, whose test_maps.py runs it.",
        ["map-tables"] = "It needs the Python SDK and pandas, so test_tables.py runs it.",
        ["spot"] = "It needs pools that rent from a cloud provider.",
    };

    private static IEnumerable<string> Guides =>
        Directory.GetFiles(s_folder, "*.md").Select(file => Path.GetFileNameWithoutExtension(file));

    public static TheoryData<string> Pages() =>
        [.. Environment.GetEnvironmentVariable("LEPTON_GUIDES")?.Split(' ') ?? Guides.Except(s_notRun.Keys)];

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task The_example_prints_what_its_page_shows(string guide)
    {
        var (page, writes) = (PageOf(guide), Environment.GetEnvironmentVariable("LEPTON_DOCS") == "write");
        Assert.True(page.Steps.Count > 0, $"{guide}.md needs a console block, or a reason in {nameof(s_notRun)}.");
        SkipWithoutPrograms(page);

        var differences = await Run(page, writes ? TimeSpan.FromSeconds(5) : Fleet.Patience, stopsAtFirst: !writes);

        if (writes) await File.WriteAllTextAsync(FileOf(guide), page.With(differences));
        else if (differences is [var (step, output)])
            Assert.Fail($"$ {step.Command}\n{guide}.md shows:\n{step.Shown}It printed:\n{output}\n{fleet.Output}");
    }

    [Fact]
    public void A_guide_that_is_not_run_still_shows_output() =>
        Assert.All(s_notRun.Keys, guide => Assert.Matches("```(text|console)\n", PageOf(guide).Text));

    [Fact]
    public async Task A_wrong_page_is_found_and_can_be_rewritten()
    {
        static string Showing(int sum) =>
            $"```sh\n# sum.sh\necho $((1 + 2))\n```\n```console\n$ lepton run -q -- sh sum.sh\n{sum}\n```\n";
        var wrong = new GuidePage(Showing(4));

        var differences = await Run(wrong, TimeSpan.Zero, stopsAtFirst: true);

        Assert.Single(differences);
        Assert.Equal(Showing(3), wrong.With(differences));
    }

    [Fact]
    public async Task The_events_are_those_that_their_page_shows()
    {
        await fleet.Begin();
        var job = await fleet.Client.StartAsync(new LeptonSpec("train") { Run = new() { Script = "true" } });
        using var limit = new CancellationTokenSource(Fleet.Patience);

        await EventExamples.OneJob(fleet.Client, job, limit.Token);

        var printed = ShownOutput.Screen(EventExamples.Console.ToString());
        Assert.Contains($"```text\n{printed}```", PageOf("job-events").Text, StringComparison.Ordinal);
    }

    private static string FileOf(string guide) => Path.Combine(s_folder, $"{guide}.md");

    private static GuidePage PageOf(string guide) => new(File.ReadAllText(FileOf(guide)));

    private static void SkipWithoutPrograms(GuidePage page)
    {
        foreach (var program in (string[])["script", "python3", "curl", "jq"])
        {
            Assert.SkipWhen(ServerProcess.Find(program) is null, $"{program} is not on the PATH.");
        }

        var example = string.Concat(page.Files.Select(file => file.Content).Concat(page.Steps.Select(s => s.Command)));
        if (example.Contains("s3://") && TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        if (example.Contains("lepton ssh")) SshImage.SkipWithoutPrograms();
    }

    /// <summary>A command that only reads is repeated until it prints what the page shows, as a reader would.</summary>
    /// <returns>The steps that have printed something else.</returns>
    private async Task<List<(GuideStep Step, string Output)>> Run(GuidePage page, TimeSpan patience, bool stopsAtFirst)
    {
        using var terminal = new GuideTerminal(fleet, await fleet.Begin());
        await terminal.Prepare(page);
        List<(GuideStep, string)> differences = [];
        foreach (var step in page.Steps)
        {
            var waited = LoadAdjustedStopwatch.StartNew();
            var isRepeated = step.Shown != "" && OnlyReads().IsMatch(step.Command);
            string output;
            do output = await terminal.Run(step.Command);
            while (isRepeated && !ShownOutput.Matches(step.Shown, output) && waited.Read() < patience);
            if (ShownOutput.Matches(step.Shown, output)) continue;
            differences.Add((step, output));
            if (stopsAtFirst) break;
        }

        return differences;
    }

    [GeneratedRegex(@"\Alepton (data\z|(\w+ )?(status|history|logs|explain|compare|checkpoints|outputs|wait)\b)")]
    private static partial Regex OnlyReads();
}
