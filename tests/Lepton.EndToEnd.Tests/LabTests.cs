using System.Globalization;
using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>Regions and agents on machines with addresses of their own, joined by invitation. Needs root and network namespaces.</summary>
[IntegrationTier]
public sealed partial class LabTests
{
    [Fact]
    public async Task The_lab_delays_and_loses_packets_until_it_is_healed()
    {
        await using var lab = await Lab.Open(delays: true);
        await lab.Do("add", "one", "10.0.0.1");
        await lab.Do("add", "two", "10.0.0.2");

        // wirefilter counts whole milliseconds, so each way may be one short.
        await lab.Do("delay", "two", "50");
        Assert.InRange((await RoundTrips("-c 3 -w 120")).Min(), 98, double.MaxValue);
        await lab.Do("cut", "two");
        Assert.Empty(await RoundTrips("-c 3 -W 1"));
        await lab.Do("heal", "two");
        Assert.NotEmpty(await RoundTrips("-c 3 -w 120"));
        await lab.Do("loss", "two", "30");
        Assert.InRange((await RoundTrips("-c 100")).Count, 1, 99);

        async Task<List<double>> RoundTrips(string options) =>
        [
            .. Regex.Matches(await lab.On("one", $"ping -n -i 0.01 {options} 10.0.0.2; [ $? -le 1 ]"), @"time=([\d.]+)")
                .Select(answer => double.Parse(answer.Groups[1].Value, CultureInfo.InvariantCulture)),
        ];
    }

    /// <summary>What operations.md has people type is typed here, each command on its machine.</summary>
    [Fact]
    public async Task Three_machines_need_the_ten_commands_of_the_manual()
    {
        var page = (await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "docs", "operate", "operations.md"))).ReplaceLineEndings("\n");
        var section = page[page.IndexOf("## Three machines\n", StringComparison.Ordinal)..page.IndexOf("## Install\n", StringComparison.Ordinal)];
        var blocks = Block().Matches(section).Select(b => (Kind: b.Groups[1].Value, Text: b.Groups[2].Value)).ToList();
        Assert.Equal(["yaml", "sh", "sh", "sh", "sh"], blocks.Select(b => b.Kind));
        var commands = blocks.Skip(1).Select(b => b.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries)).ToList();
        Assert.True(commands[0].Length + commands[1].Length + (2 * commands[2].Length) + commands[3].Length <= 10, "More than ten commands.");

        await using var lab = await Lab.Open();
        await lab.Do("add", "one", "10.0.0.1");
        await lab.Do("add", "two", "10.0.0.2");
        await lab.Do("add", "three", "10.0.0.3");
        await lab.On("one", $"cat >us-east.yaml <<'END'\n{blocks[0].Text}END\n");
        await lab.Do(["start", "one", .. commands[0].Single().Split(' ')]);
        await lab.Until("one", "/readyz", said => said.Contains(" 200 ", StringComparison.Ordinal));

        foreach (var (machine, invite) in new[] { "two", "three" }.Zip(commands[1]))
        {
            var line = (await lab.On("one", invite)).Trim();
            var shown = commands[2].Single();
            Assert.Equal(shown[..shown.IndexOf("SECRET", StringComparison.Ordinal)], line[..shown.IndexOf("SECRET", StringComparison.Ordinal)]);
            await lab.Do("start", machine, "sh", "-c", $"exec {line} -- --devices none");
        }

        await lab.Until("one", "/api/v1/nodes", said => Regex.Count(said, "\"state\":\"Ready\"") == 2);
        Assert.Equal(2, Regex.Count(await lab.On("one", commands[3][0]), @"us-east/(two|three)\s+Ready"));
        Assert.Contains((await lab.On("one", commands[3][1])).Trim(), new[] { "two", "three" });
    }

    /// <summary>A region is cut off while tasks run everywhere, for so long that its certificate ends. Those of all others end and are renewed meanwhile.</summary>
    [Fact, LongTier]
    public async Task Nothing_is_lost_while_a_region_is_cut_off_and_certificates_end()
    {
        await using var lab = await Lab.Open(certificates: "1m", delays: true);
        await lab.Do("up", "3", "2");
        await lab.Do("delay", "eu-west", "40");
        await lab.Do("delay", "ap-south", "100");
        await lab.Do("loss", "ap-south", "1");
        const int tasks = 24;
        var job = (await lab.On("us-east", $"lepton run -d --no-files --array {tasks} -- sh -c 'sleep 4; echo part $LEPTON_INDEX of {tasks}'")).Trim();
        var spec = SmallSample.Spec(Programs.SampleFolder);
        var sample = (await lab.On("us-east", $"lepton submit -o name - <<'END'\n{spec}END")).Trim();
        await lab.Until("us-east", $"/api/v1/tasks?job={job}", said => said.Contains("\"region\":\"eu-west\"", StringComparison.Ordinal));

        await lab.Do("cut", "eu-west");
        await lab.Until("us-east", "/api/v1/regions", said => said.Contains("Unreachable", StringComparison.Ordinal));
        var ends = lab.CertificateOf("eu-west");
        await lab.Until("us-east", "/readyz", _ => DateTime.UtcNow > ends);
        await lab.Do("heal", "eu-west");

        foreach (var id in (string[])[job, sample])
        {
            await lab.Until("us-east", $"/api/v1/jobs/{id}", said => said.Contains("\"state\":\"Succeeded\"", StringComparison.Ordinal));
        }

        // The end of a log may arrive after the end of its task.
        var whole = $"[ $(lepton logs {job} | grep -c 'part [0-9]* of') -ge {tasks} ]";
        var log = await lab.On("us-east", $"for i in $(seq 30); do {whole} && break; sleep 2; done; lepton logs {job}");
        Assert.All(Enumerable.Range(0, tasks), i => Assert.Contains($"part {i} of {tasks}", log, StringComparison.Ordinal));
        Assert.True(lab.CertificateOf("eu-west") > ends, "The region was let in with a certificate that has ended.");
        await lab.Until("us-east", "/api/v1/nodes", said => Regex.Count(said, "\"state\":\"Ready\"") == 6);
    }

    [GeneratedRegex("```(yaml|sh)\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}
