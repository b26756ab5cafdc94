namespace Lepton.Specs.Tests;

/// <summary>The buckets and volumes of SkyPilot, which several tasks may mount.</summary>
public sealed class BucketTests : IDisposable
{
    private readonly string volume = Directory.CreateTempSubdirectory("lepton-buckets").FullName;

    public void Dispose() => Directory.Delete(volume, recursive: true);

    [Theory]
    [InlineData("/parts: {name: lab}", "touch /parts/a /parts/b")]
    [InlineData("/parts: {name: $BUCKET, store: s3}", "echo >/parts/a; cp $0 /parts/b")]
    [InlineData("parts: {name: lab}", "mkdir -p parts/; echo | tee ./parts/a >parts/b")]
    public void A_task_finds_what_another_has_written_to_their_bucket(string mount, string run)
    {
        Assert.Equal((0, ""), Run(mount, run));

        Assert.Equal((0, "a\nb"), Run("~/in: {name: lab, mode: MOUNT}", "ls ~/in"));
        Assert.Equal((0, "a\nb"), Run("/in: gs://lab", "ls /in"));
    }

    [Theory]
    [InlineData("/parts: {name: lab}", "ls /parts | wc -l")]
    [InlineData("/parts: {name: lab}", "ls /parts >/parts/index")]
    [InlineData("/parts: {name: lab}", "mkdir -p /parts; ls /parts")]
    [InlineData("/checkpoints: {name: lab}", "echo --model /checkpoints --out /checkpoints/score")]
    [InlineData("/parts: {source: 'gs://lab/parts'}", "ls /parts | wc -l")]
    [InlineData("/absent-parts: ~/parts", "ls /absent-parts | wc -l")]
    public void A_reader_fails_without_its_data(string mount, string run)
    {
        var (code, log) = Run(mount, run);
        Assert.Equal(1, code);
        Assert.StartsWith("The mount is missing: /", log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "{name: a}", "cat /saves/step; echo 1 >/saves/step", true)]
    [InlineData("", "{name: a}", "a /saves/$SKYPILOT_TASK_ID", true)]
    [InlineData("", "{name: a, persistent: false}", "a /saves", true)]
    [InlineData("", "{name: a}", "a --output_dir /saves", false)]
    [InlineData("", "{name: a, persistent: true}", "a /saves/$SKYPILOT_TASK_ID", false)]
    [InlineData("num_nodes: 2", "{name: a, persistent: false}", "a /saves", false)]
    public void Only_a_bucket_for_the_restarts_of_one_task_needs_no_volume(
        string nodes, string bucket, string run, bool isCheckpoint)
    {
        var spec = new Converted($"{nodes}\nfile_mounts: {{/saves: {bucket}}}\nrun: {run}").Spec;
        Assert.Equal((isCheckpoint, !isCheckpoint), (spec.Checkpoint is not null, spec.Volumes is ["sky-buckets"]));
    }

    [Fact]
    public void Such_a_bucket_lies_in_the_checkpoint_folder()
    {
        var converted = new Converted("file_mounts: {/runs: {name: a, persistent: false}}\nrun: echo a >/runs/b");
        using var task = new ConvertedTask(converted.Spec);
        task.Output();
        Assert.Equal("sky-buckets", converted.Spec.Checkpoint!.Folder);
        Assert.True(File.Exists(task.PathOf("saves/runs/b")));
    }

    [Fact]
    public void A_volume_keeps_its_name()
    {
        var converted = new Converted("volumes: {/mnt/data: lab-data}\nrun: echo /mnt/data/a");
        Assert.Equal(["lab-data"], converted.Spec.Volumes!);
        Assert.Equal("/nfs/a", converted.Run(("LEPTON_VOLUME_LAB_DATA", "/nfs")));
    }

    private (int Code, string Log) Run(string mount, string run)
    {
        var spec = new Converted($"envs: {{BUCKET: lab}}\nfile_mounts: {{{mount}}}\nrun: |\n  {run}").Spec;
        using var task = new ConvertedTask(spec, ("LEPTON_VOLUME_SKY_BUCKETS", volume));
        return task.End();
    }
}
