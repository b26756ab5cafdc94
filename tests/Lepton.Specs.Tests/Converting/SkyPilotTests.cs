using Lepton.Tests.Shared.Fuzzing;

namespace Lepton.Specs.Tests;

public sealed class SkyPilotTests
{
    [Theory]
    [InlineData("mkdir a; cd a; echo made >.b", "cat a/.b")]
    [InlineData("echo made >own; exit 0", "cat own")]
    [InlineData("echo made >b; echo \"cat $PWD/b\" >c", "sh c")]
    [InlineData("echo made >~/sky_workdir/b", "cd /; cat $HOME/sky_workdir/b")]
    public void What_setup_writes_to_the_working_folder_stays(string setup, string run)
    {
        var converted = new Converted($"workdir: .\nsetup: |\n  {setup}\nrun: |\n  {run}");
        using var task = new ConvertedTask(converted.Spec);
        task.Write("build/own", "old");
        task.Write("work/own", "old");
        task.Build();
        Assert.Equal("made", task.Output());
        Assert.Equal(["."], converted.Spec.Setup!.Key!);
        Assert.Empty(converted.Dropped);
    }

    [Theory]
    [InlineData("ls b; [ $? = 0 ] || echo made >b")]
    [InlineData("grep -q a /dev/null\n  echo made >b")]
    public void Setup_goes_on_after_a_failed_command(string setup)
    {
        using var task = new ConvertedTask(new Converted($"setup: |\n  {setup}\nrun: cat b").Spec);
        task.Build();
        Assert.Equal("made", task.Output());
    }

    [Theory]
    [InlineData("", "a; false")]
    [InlineData("", "set -e; false; true")]
    [InlineData("file_mounts: {/absent: 's3://b'}", "cp /absent/a .; true")]
    public void Setup_fails_by_its_last_command_or_without_its_bucket(string mounts, string setup)
    {
        using var task = new ConvertedTask(new Converted($"{mounts}\nsetup: {setup}\nrun: a").Spec);
        Assert.ThrowsAny<Xunit.Sdk.XunitException>(task.Build);
    }

    [Fact]
    public void A_pipeline_becomes_a_job_with_all_its_steps()
    {
        var converted = new Converted(ForeignFiles.SkyPipeline);
        var job = Texts.Accepted(converted.Yaml, Texts.InFolder);
        var steps = converted.Spec.Tasks!.Select(step => $"{step.Name}<{string.Concat(step.DependsOn ?? [])}");
        Assert.Equal("nightly", converted.Spec.Name);
        Assert.Equal(["train<", "train-2<train", "step-3<train-2"], steps);
        Assert.Equal([2, 1, 1], job.Groups.Select(group => group.Count));
        Assert.Equal(["2", "3"], converted.Spec.Tasks!.Take(2).Select(step => step.Run!.Env![0].Value));
        Assert.Empty(converted.Dropped);
    }

    [Theory]
    [InlineData("pip install 'a>=1' -r b.txt", false)]
    [InlineData("pip install -e a", true)]
    [InlineData("pip install a && python get.py", true)]
    public void Only_a_setup_that_may_write_files_depends_on_all_files_and_variables(string setup, bool depends)
    {
        var made = new Converted($"workdir: .\nenvs: {{MODEL: a}}\nsetup: {setup}\nrun: a").Spec.Setup!;
        Assert.Equal((depends, depends), (made.Key is not null, made.Script!.Contains("$MODEL")));
    }

    [Theory]
    [InlineData("/data: in", "cat /data/a")]
    [InlineData("/data/: ./in/", "cd /; cat \"/data/a\"")]
    [InlineData("/data: in", "# it's /data\n  sh -c 'cat /data/a'")]
    [InlineData("/data: in", "echo \"$(cat '/data/a')\"")]
    [InlineData("/data: in", "sh <<END\n  cat '/data/a' # it's\n  END")]
    [InlineData("/data: in", "cat $FILE")]
    [InlineData("/data: in", "D=${D:-/data}; cat $D/a")]
    [InlineData("/data: other, /data/a: in/a", "cat /data/a")]
    [InlineData("~/b: in/a", "cat ~/b")]
    [InlineData("~/b: in/a", "cat \"${HOME}/b\"")]
    [InlineData("./x/y: in", "cat x/y/a")]
    [InlineData("~/sky_workdir/y: in", "cat ~/sky_workdir/y/a")]
    [InlineData("in: in", "cat in/a")]
    [InlineData("/data: 's3://b/c'", "cat /data/a")]
    [InlineData("data: {source: 's3://b', mode: MOUNT}", "cat data/a")]
    public void A_script_finds_what_was_mounted(string mounts, string run)
    {
        var converted = new Converted($"envs: {{FILE: /data/a}}\nfile_mounts: {{{mounts}}}\nrun: |\n  {run}\n");
        using var task = new ConvertedTask(converted.Spec, ("LEPTON_INPUT_DATA", "in"));
        task.Write("work/in/a", "found");
        Assert.Equal("found", task.Output());
        Assert.Empty(converted.Dropped);
    }

    [Fact]
    public void Other_paths_stay_as_they_are()
    {
        const string Paths = "/database /x/data /data.txt s3://data a/data";
        var converted = new Converted($"file_mounts: {{/data: in}}\nrun: X=x; echo {Paths} \"$X\"/data ${{X}}/data");
        Assert.Equal($"{Paths} x/data x/data", converted.Run());
    }

    [Theory]
    [InlineData("s3://b", "s3://b/")]
    [InlineData("s3://b/v1.5", "s3://b/v1.5/")]
    [InlineData("s3://b/c/model.bin", "s3://b/c/model.bin")]
    [InlineData("https://example.com/a", "https://example.com/a")]
    public void A_bucket_becomes_an_input(string source, string uri) => Assert.Contains(
        $"data: \"{uri}\"\n", new Converted($"file_mounts:\n  /data: {source}\nrun: a").Yaml, StringComparison.Ordinal);

    [Fact]
    public void The_exit_codes_of_a_recovery_ask_for_a_requeue()
    {
        var converted = new Converted("resources: {job_recovery: {recover_on_exit_codes: [33, 34]}}\nrun: a");
        Assert.Equal([33, 34], converted.Spec.Preemption!.Requeue!.ExitCodes!);
        Assert.Empty(converted.Dropped);
    }

    [Theory]
    [InlineData("file_mounts: {/a: ~/b}\nrun: a", "1 file_mounts./a")]
    [InlineData("file_mounts: {/a: 's3://$B'}\nrun: a", "1 file_mounts./a")]
    [InlineData("file_mounts: {/a: 's3://b'}\nsetup: ls /a\nrun: a", "2 /a")]
    [InlineData("file_mounts: {/a: b}\nrun: |\n  cat <<'END'\n  /a\n  END", "4 /a")]
    [InlineData("setup: cd ~; git clone a\nrun: a", "1 home folder")]
    [InlineData("service: {replicas: 1}\nresources: {ports: 80}\nrun: serve", "2 resources")]
    public void What_cannot_keep_its_meaning_is_reported(string text, string dropped) =>
        Assert.Contains(new Converted(text).Dropped, note => note.StartsWith(dropped, StringComparison.Ordinal));

    [Fact]
    public void A_service_keeps_its_replicas_and_its_probe()
    {
        var converted = new Converted(ForeignFiles.SkyServe);
        var (replicas, ready) = (converted.Spec.Replicas!, converted.Spec.Ready!);
        Assert.Equal((2, 4, TimeSpan.FromSeconds(90)), (replicas.Min, replicas.Max, replicas.ScaleDownAfter));
        Assert.Equal(("/v1/completions", TimeSpan.FromMinutes(10)), (ready.Path, ready.Within));
        Assert.Contains("    model: small\n    max_tokens: 1\n", converted.Yaml, StringComparison.Ordinal);
        Assert.Equal(["14 service.replica_policy.target_qps_per_replica"], converted.Dropped);
        Assert.Equal(
            "in --port 7 --max-len 8000", converted.Run(("LEPTON_PORT", "7"), ("LEPTON_INPUT_MODELS", "in")));
    }

    [Theory]
    [InlineData("echo --port=80 80", "--port=7 80")]
    [InlineData("echo -m http.server 80", "-m http.server 7")]
    [InlineData("echo -b '0.0.0.0:80' 180", "-b 0.0.0.0:7 180")]
    [InlineData("PORT=80; echo $PORT", "7")]
    public void A_service_listens_on_the_port_that_lepton_chooses(string run, string printed) => Assert.Equal(
        printed, new Converted($"service: {{ports: 80}}\nrun: {run}").Run(("LEPTON_PORT", "7")));

    [Fact]
    public void A_variable_that_holds_the_port_gets_the_new_one() => Assert.Equal(
        "${port}", new Converted("service: {ports: 80}\nenvs: {APP_PORT: 80}\nrun: a").Variable("APP_PORT"));
}
