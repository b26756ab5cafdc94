using System.Diagnostics;
using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual;

/// <summary>
/// The walk for newcomers, line by line as they type it, and the specs that they are offered to copy.
/// </summary>
[IntegrationTier]
public sealed partial class FirstJobTests
{
    [Fact]
    public async Task The_first_job_goes_as_its_page_says_and_all_examples_run()
    {
        await using var fleet = new Fleet();
        fleet.StartUp("--regions", "1", "--cpus", "4", "--gpus", "1xH100", "--emulated");
        await fleet.Eventually("the region to be ready", async client =>
            (await client.ListRegionsAsync()).Items is [{ ReadyNodes: 1 }]);

        var page = File.ReadAllText(RepositoryRoot.PathOf("infra", "docs", "get-started", "first-job.md")).ReplaceLineEndings("\n");
        var blocks = Block().Matches(page).Select(m => (Language: m.Groups[1].Value, Text: m.Groups[2].Value)).ToList();
        var folder = Directory.CreateDirectory(Path.Combine(fleet.Home, "first-job")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "train.py"), blocks.Single(b => b.Language == "python").Text);
        await File.WriteAllTextAsync(Path.Combine(folder, "sweep.yaml"), blocks.Single(b => b.Language == "yaml").Text);
        var (exit, output) = await Shell(
            fleet, folder, string.Concat(blocks.Where(b => b.Language == "sh").Select(b => b.Text)));
        Assert.True(exit == 0, output);
        Assert.Contains(blocks.Last(b => b.Language == "text").Text, output, StringComparison.Ordinal);
        Assert.Matches(@"(?m)^\[-?[0-9.e-]+(, -?[0-9.e-]+)+\]", output);

        foreach (var example in Directory.GetFiles(RepositoryRoot.PathOf("infra", "examples", "jobs"), "*.yaml"))
        {
            (exit, output) = await Shell(fleet, folder, $"lepton submit {example} --wait");
            Assert.True(exit == 0, $"{example}: {output}");
        }
    }

    [Fact, LongTier]
    public async Task The_commands_of_the_skill_run_a_training()
    {
        await using var fleet = new Fleet();
        fleet.StartUp("--regions", "1", "--cpus", "4", "--gpus", "1xH100", "--emulated");
        await fleet.Eventually("the region to be ready", async client =>
            (await client.ListRegionsAsync()).Items is [{ ReadyNodes: 1 }]);
        var page = await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "skills", "lepton", "SKILL.md"));
        var blocks = Block().Matches(page.ReplaceLineEndings("\n"))
            .ToLookup(match => match.Groups[1].Value, match => match.Groups[2].Value);
        var folder = Directory.CreateDirectory(Path.Combine(fleet.Home, "skill")).FullName;
        File.Copy(RepositoryRoot.PathOf("infra", "examples", "checkpoints", "train.py"), $"{folder}/train.py");
        await File.WriteAllTextAsync($"{folder}/job.yaml", blocks["yaml"].Single());

        var (exit, output) = await Shell(fleet, folder, string.Concat(blocks["sh"]));

        Assert.True(exit == 0, output);
        Assert.Single(Directory.GetFiles($"{folder}/results", "result.json", SearchOption.AllDirectories));
    }

    private static async Task<(int ExitCode, string Output)> Shell(Fleet fleet, string folder, string commands)
    {
        var script = $"set -eu\nlepton() {{ dotnet '{Programs.Cli}' \"$@\"; }}\n{commands}";
        var start = new ProcessStartInfo("sh", ["-c", script])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder,
        };
        start.Environment["LEPTON_SERVER"] = fleet.Server.ToString();
        foreach (var kind in (string[])["CONFIG", "STATE", "DATA"]) start.Environment[$"XDG_{kind}_HOME"] = Path.Combine(fleet.Home, "user");
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, await output + await error);
    }

    [GeneratedRegex("^```([a-z]+)\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
