using System.Diagnostics;
using Lepton.Agent.Attempts;
using Lepton.Linux;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Attempts;

public sealed class LeftListTests : IDisposable
{
    private readonly AttemptFolder _folder = new(Directory.CreateTempSubdirectory("lepton-left-").FullName);

    public LeftListTests() => AttemptFolder.Make(_folder.Path);

    public void Dispose() => _folder.Delete();

    [Fact]
    public void Hidden_files_links_and_empty_folders_belong_to_the_working_folder()
    {
        InWork("""
            mkdir -p .checkpoints v.zarr/a cache empty; touch .checkpoints/best v.zarr/a/.zarray cache/x .lepton-script
            ln -s /datasets/1.jpg far; ln -s "$PWD/cache" v.zarr/near; ln -s nothing gone
            """);

        Assert.Equal(
            [".checkpoints/best", "cache/x", "empty/", "far>/datasets/1.jpg", "gone>nothing", "v.zarr/a/.zarray",
                "v.zarr/near>../cache"],
            Shown(LeftList.OfWork(_folder)));
    }

    [Fact]
    public void What_can_be_made_again_is_named_and_a_result_beside_it_is_kept()
    {
        InWork("""
            mkdir -p .venv/bin exp/lib a/__pycache__ target conda/conda-meta; mkfifo pipe
            touch .venv/pyvenv.cfg exp/pyvenv.cfg exp/model.pt target/CACHEDIR.TAG
            """);

        var left = LeftList.OfWork(_folder);

        Assert.Equal(["exp/model.pt"], Shown(left));
        Assert.Equal(
            "can be made again: .venv/, a/__pycache__/, conda/, exp/lib, exp/pyvenv.cfg, target/; "
            + "a pipe, socket or device: pipe",
            left.Note);
    }

    /// <summary>The agent cannot see inside an image, so a launcher lists the folder of a workspace.</summary>
    [Fact]
    [IntegrationTier]
    public async Task The_launcher_of_a_workspace_lists_the_same_as_the_agent()
    {
        string[] folders =
        [
            "data", ".hidden", "cache", ".cache", "pip", "uv", "huggingface", "hub", "node_modules", "__pycache__",
            "lib", "bin", "conda-meta", "models--a", "blobs", "snapshots", ".local", "a b",
        ];
        string[] files = ["model.pt", ".zarray", "größe", "notes", "pyvenv.cfg", "CACHEDIR.TAG", ".gitignore"];
        var dice = new Random(7);
        for (var i = 0; i < 3_000; i++)
        {
            var folder = Path.Join([_folder.Work, $"{i / 6}", .. dice.GetItems(folders, dice.Next(4))]);
            var file = Path.Join(Directory.CreateDirectory(folder).FullName, files[dice.Next(files.Length)]);
            File.Delete(file);
            if (dice.Next(6) > 0) await File.WriteAllTextAsync(file, "", TestContext.Current.CancellationToken);
            else File.CreateSymbolicLink(file, dice.GetItems([$"{_folder.Work}/0", "../x", "/nowhere"], 1)[0]);
        }

        const string Listing = """
            import changes, stat
            left_out = {}
            for name, entry in changes.scan(left_out).items():
                if not stat.S_ISDIR(entry.mode): print(name + (f">{entry.link}" if entry.link else ""))
            for name in left_out: print("without", name)
            """;
        using var launcher = Process.Start(new ProcessStartInfo("python3", ["-B", "-X", "utf8", "-c", Listing])
        {
            WorkingDirectory = _folder.Work,
            RedirectStandardOutput = true,
            Environment =
            {
                ["PYTHONPATH"] =
                    $"{RepositoryRoot.PathOf("src/Lepton.Cli/Sessions")}:{RepositoryRoot.PathOf("src/python")}",
                ["LEPTON_OUTPUT_DIR"] = _folder.Out,
                ["CHECKPOINT_DIR"] = _folder.Checkpoint,
            },
        })!;
        var theirs = await launcher.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);

        var ours = LeftList.OfWork(_folder);
        Assert.True(ours is { Entries.Count: > 500, LeftOut.Count: > 500 }, "Both sides of the rules are drawn.");
        Assert.Equal(
            Shown(ours).Concat(ours.LeftOut.Select(one => $"without {one.Name}")).Order(StringComparer.Ordinal),
            theirs.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void What_came_with_the_job_counts_when_it_changes()
    {
        InWork("mkdir node_modules; touch -d tomorrow train.py; touch notes a .hidden; ln -s a link");
        LeftList.NoteGiven(_folder);

        InWork("echo 2 >>notes; mv a b");

        Assert.Equal(["b", "notes"], Shown(LeftList.OfWork(_folder)));
        Assert.Null(LeftList.OfWork(_folder).Note);
    }

    [Fact]
    public void Links_among_the_outputs_have_content_as_far_as_they_stay_in_the_task()
    {
        InWork("""
            touch model; cd ../out; mkdir -p step/__pycache__; touch step/a step/__pycache__/b
            ln -s step latest; ln -s ../work/model model; ln -s . self; ln -s /etc/hostname host
            """);

        var left = LeftList.OfOutputs(_folder);

        Assert.Equal(
            ["host>/etc/hostname", "latest/__pycache__/b", "latest/a", "model", "self>.", "step/__pycache__/b",
                "step/a"],
            Shown(left));
        Assert.Equal([("latest", "step")], left.Entries.Where(e => e.Via is not null).Select(e => e.Via).Distinct());
    }

    private static IEnumerable<string> Shown(LeftList list) => list.Entries.Select(entry =>
        entry.Name + (entry.State.Kind == FileKind.Folder ? "/" : entry.Target is { } target ? $">{target}" : ""));

    private void InWork(string script)
    {
        using var shell = Process.Start("sh", ["-ec", $"cd \"$0\"; {script}", _folder.Work]);
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }
}
