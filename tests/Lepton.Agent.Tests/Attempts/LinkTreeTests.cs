using System.Formats.Tar;
using CsCheck;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Attempts;

/// <summary>Whatever links and names a job brings or makes, the agent touches nothing outside its folders.</summary>
public sealed class LinkTreeTests : IAsyncDisposable
{
    /// <summary>The canaries, as seen from a folder of the task. Every way out ends in this name.</summary>
    private const string Outside = "../../../outside";

    /// <summary>Behind a link to this folder, the way to the canaries seems to stay inside.</summary>
    private const string Deep = "a/b/c/d";

    private static readonly Gen<string> s_folder = Gen.OneOf("out", "logs");
    private static readonly Gen<string> s_file = Gen.OneOf(".lepton-script", "manifest.json", "model");

    private static readonly Gen<string> s_wayOut =
        Gen.OneOf(Outside, $"{Outside}/canary", $"{Outside}/new", $"{Outside}/runs");

    private static readonly Gen<string> s_target = Gen.Frequency(
        (6, Gen.Select(s_folder, s_wayOut, (link, rest) => $"{link}/../{rest}")),
        (3, Gen.OneOf(".", "a", "out", "logs/canary", "model")),
        (1, s_wayOut.Select(Escaped)));

    private static readonly Gen<string> s_name = Gen.Frequency(
        (20, Gen.Select(s_folder, Gen.OneOf("canary", "runs/new"), (folder, rest) => $"{folder}/{rest}")),
        (10, s_file),
        (1, Gen.Select(Gen.OneOf("", "../../"), s_wayOut, (up, rest) => Escaped(up + rest))));

    private static readonly Gen<Entry[]> s_files = Gen.Select(
        Gen.Frequency((9, Gen.Const(Deep)), (1, s_target)).Array[2],
        Gen.Select(s_file, s_target, (name, target) => new Entry(name, target)).Array[0, 3],
        Entry[] (folders, rest) => [new("out", folders[0]), new("logs", folders[1]), .. rest]);

    private static readonly Gen<Entry> s_saved = Gen.Frequency(
        (3, s_name.Select(name => new Entry(name))),
        (1, Gen.OneOf(s_folder, s_name).Array[2].Select(names => new Entry(names[0], names[1]))));

    private static readonly Gen<Entry> s_made = Gen.Select(
        Gen.OneOf("", "../out/", "../checkpoint/"),
        Gen.OneOf(s_folder, s_file),
        Gen.OneOf(s_wayOut, s_target),
        (top, name, target) => new Entry(top + name, target));

    private readonly DirectoryInfo _top = Directory.CreateTempSubdirectory("lepton-links-");
    private readonly Bench _bench;

    /// <summary>The agent's folder lies so deep that no drawn link leads out of the test's.</summary>
    public LinkTreeTests() => _bench = new(below: Path.Combine(_top.FullName, Deep));

    public async ValueTask DisposeAsync()
    {
        await _bench.DisposeAsync();
        _top.Delete(recursive: true);
    }

    [Fact]
    [IntegrationTier]
    public async Task No_tree_of_links_leads_the_agent_out()
    {
        var brought = Gen.Select(s_files, s_name.Array[0, 2], s_saved.Array[0, 3]);
        var checkpointFolder = Gen.OneOf<string?>(null, ".", "out", "logs/runs");
        var started = 0;

        await Gen.Select(brought, checkpointFolder, s_made.Array[0, 4]).SampleAsync(
            async (job, folder, made) =>
            {
                var end = await Run(job.Item1, job.Item2, job.Item3, folder, made);
                if (end.ExitCode == 0) started++;
            },
            iter: 60);

        Assert.True(started >= 15, $"Only {started} jobs were accepted.");
    }

    [Fact]
    public async Task The_script_is_not_written_through_a_link_that_the_checkpoint_folder_has_turned_outwards()
    {
        var end = await Run([new("out", Deep), new(".lepton-script", $"out/../{Outside}/canary")], folder: "out");

        Assert.Equal(0, end.ExitCode);
    }

    [Theory]
    [InlineData("file")]
    [InlineData("link")]
    [InlineData("input")]
    [InlineData("checkpoint")]
    public async Task Escaped_slashes_do_not_hide_a_way_out(string place)
    {
        var name = Escaped($"{Outside}/canary");

        var end = await (place switch
        {
            "file" => Run([new(name)]),
            "link" => Run([new(".lepton-script", name)]),
            "input" => Run([], inputs: [Escaped("../../") + name]),
            _ => Run([], saved: [new(name)]),
        });

        Assert.Contains("leads out of", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_folder_is_listed_through_a_link_that_the_task_has_made() =>
        Assert.Equal(0, (await Run([], folder: "logs/runs", made: [new("logs", Outside)])).ExitCode);

    [Fact]
    public async Task A_link_that_goes_up_after_a_name_and_stays_inside_works()
    {
        var end = await Run([new("out", Deep), new("data", "out/../d/file")], made: [new("../out/m", "../work/data")]);

        Assert.Equal(["m"], end.Artifacts.Select(output => output.Name));
    }

    private static string Escaped(string name) => name.Replace("/", @"\x2F", StringComparison.Ordinal);

    /// <summary>Takes an attempt from its files to the removal of its folder.</summary>
    /// <param name="made">The links that the task makes while it runs.</param>
    private async Task<AttemptEnd> Run(
        Entry[] files, string[]? inputs = null, Entry[]? saved = null, string? folder = null, Entry[]? made = null)
    {
        using var canaries = new Canaries(Path.Combine(_bench.Folder, "outside"));
        var content = _bench.Data.Keep("x");
        var upstream = (inputs ?? []).Select(name => new ArtifactRef(name, FakeRegionData.Region, content, 1));
        var commands = (made ?? []).Select(link => $"rm -rf {link.Name}; ln -s '{link.Target}' {link.Name}\n");
        var assignment = _bench.Assignment(
            ["sh"],
            task => task with
            {
                Script = string.Concat(commands) + "true",
                Files = new InputRef($"artifact:{Archive([new($"{Deep}/file"), .. files])}", null, 0),
                CheckpointFolder = folder,
                Outputs = ["**", "model", "logs/canary"],
            },
            run => run with
            {
                Upstream = [new UpstreamOutput("before", 0, [.. upstream])],
                RestoreFrom = saved is [_, ..] ? Checkpoint(saved, content) : null,
            });

        var end = await _bench.Run(assignment);
        _bench.Host.Forget(assignment.Attempt);
        await Within.Limit(_bench.Host.Drained(), "the removal of the folder");

        canaries.AssertUntouched();
        Assert.False(Path.Exists(_bench.TaskFolder(assignment.Attempt)));
        return end;
    }

    private string Checkpoint(Entry[] entries, string content)
    {
        var files = from one in entries where one.Target is null select new CheckpointFile(one.Name, content, 1);
        var links = from one in entries where one.Target is not null select new CheckpointLink(one.Name, one.Target!);
        return _bench.Data.Keep(AgentJson.Write(new CheckpointIndex(0, [.. files]) { Links = [.. links] }));
    }

    private string Archive(Entry[] entries)
    {
        using var archive = new MemoryStream();
        using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            foreach (var (name, target) in entries)
            {
                var type = target is null ? TarEntryType.RegularFile : TarEntryType.SymbolicLink;
                var entry = new PaxTarEntry(type, name) { ModificationTime = DateTimeOffset.UnixEpoch };
                if (target is not null) entry.LinkName = target;
                writer.WriteEntry(entry);
            }
        }

        return _bench.Data.Keep(archive.ToArray());
    }

    /// <summary>A link, or a file if it has no target.</summary>
    private sealed record Entry(string Name, string? Target = null);
}
