using System.Formats.Tar;
using System.Text.Json;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Sending;

/// <summary>Folders that a spec names travel to the region before the spec does.</summary>
public sealed class SentFilesTests
{
    private const string Yaml = """
        apiVersion: lepton.dev/v1
        kind: Task
        name: train
        files: .
        run: {command: [python, train.py]}
        """;

    private static string? FilesOf(string json) =>
        JsonElement.Parse(json).GetProperty("files").GetProperty("uri").GetString();

    private static List<string> NamesIn(byte[] archive)
    {
        using var reader = new TarReader(new MemoryStream(archive));
        var names = new List<string>();
        while (reader.GetNextEntry() is { } entry) names.Add(entry.Name);
        return names;
    }

    [Fact]
    public async Task The_folder_of_the_spec_is_sent_once_and_named_by_its_hash()
    {
        await using var server = await ApiServer.Start();
        using var spec = CliRun.Spec(Yaml, "job.yaml");
        await File.WriteAllTextAsync(Path.Combine(spec.Folder, "train.py"), "print(1)");
        for (var i = 0; i < 2; i++)
        {
            var run = await CliRun.Of(server, "submit", spec.Path);
            Assert.Equal(0, run.Exit);
            Assert.StartsWith($"2 files of {spec.Folder} (", run.Err, StringComparison.Ordinal);
        }

        var (sha256, archive) = Assert.Single(server.Artifacts);
        Assert.Equal(["job.yaml", "train.py"], NamesIn(archive));
        Assert.All(server.Lepton.Submits, s => Assert.Equal($"artifact:{sha256}", FilesOf(s.Body)));
    }

    [Theory]
    [InlineData("validate")]
    [InlineData("submit", "--dry-run")]
    public async Task Nothing_is_sent_where_nothing_is_submitted(params string[] command)
    {
        await using var server = await ApiServer.Start();
        using var spec = CliRun.Spec(Yaml);
        var run = await CliRun.Of(server, [.. command, spec.Path]);
        Assert.Contains("would be uploaded", run.Err, StringComparison.Ordinal);
        Assert.Empty(server.Artifacts);
        // A server would miss what was not sent.
        Assert.DoesNotContain("artifact:", Assert.Single(server.Lepton.DryRuns), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_that_is_not_there_is_named()
    {
        await using var server = await ApiServer.Start();
        using var spec = CliRun.Spec(Yaml.Replace("files: .", "files: cdoe", StringComparison.Ordinal));
        var run = await CliRun.Of(server, "submit", spec.Path);
        Assert.Equal(
            (2, $"error: files: there is no folder '{spec.Folder}/cdoe'.\n  It is looked for beside the spec file.\n"),
            (run.Exit, run.Err));
        Assert.Empty(server.Lepton.Submits);
    }

    [Fact]
    public async Task One_file_travels_alone()
    {
        await using var server = await ApiServer.Start();
        using var spec = CliRun.Spec(Yaml.Replace("files: .", "files: train.py", StringComparison.Ordinal), "job.yaml");
        await File.WriteAllTextAsync(Path.Combine(spec.Folder, "train.py"), "print(1)");
        Assert.Equal(0, (await CliRun.Of(server, "submit", spec.Path)).Exit);
        Assert.Equal(["train.py"], NamesIn(Assert.Single(server.Artifacts).Value));
    }
}
