using System.Text.RegularExpressions;
using Lepton.Cli.Replaying;
using Lepton.Tests.Shared;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Replaying;

/// <summary>Small histories whose waits are known. The replay's timers may add up to a minute to a wait.</summary>
public sealed class ReplayCommandTests : IDisposable
{
    private const string Jobs = "cluster,partition,user,account,submit,wait,run,gpus";
    private const string Nodes = "cluster,partition,nodes,gpus_per_node,model";
    private const double Minute = 60;

    private readonly ReplayDesk _desk = new();

    public void Dispose() => _desk.Dispose();

    [Fact]
    public async Task A_fleet_starts_at_once_what_waits_in_one_cluster_and_so_do_added_nodes()
    {
        var report = await _desk.Report([.. TwoClusters("A100"), "--add", "east=1x8"]);

        Assert.Equal(
            ["apart", "fleet", "apart, east +8 A100", "fleet, east +8 A100"], report.Cases.Select(c => c.Name));
        Assert.Equal([16, 16, 24, 24], report.Cases.Select(one => one.Gpus));
        Assert.Equal(1800, report.Cases[0].Clusters["east"].MeanSeconds, Minute);
        Assert.All(report.Cases[1..], one => Assert.Equal(0, one.Waits.MaxSeconds, Minute));
        Assert.All(report.Cases, one => Assert.Equal((3, 24), (one.Waits.Jobs, one.GpuHours)));
        Assert.Empty(report.Unfinished);
    }

    [Fact]
    public async Task Jobs_keep_their_model_unless_any_is_allowed()
    {
        var files = TwoClusters("H100");

        Assert.Equal(3600, (await _desk.Report(files)).Cases[1].Waits.MaxSeconds, Minute);
        Assert.Equal(0, (await _desk.Report([.. files, "--any-model"])).Cases[1].Waits.MaxSeconds, Minute);
        Assert.Contains(
            "--any-model", await _desk.Refusal([.. files, "--add", "east=1x8xB200"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Counts_the_gain_from_partitions_apart()
    {
        var report = await _desk.Report(Files(
            ["lab,a,u,x,0,0,3600,8", "lab,a,u,x,0,3600,3600,8"], "lab,a,1,8,A100", "lab,b,1,8,A100"));

        Assert.Equal(["apart", "no partitions"], report.Cases.Select(one => one.Name));
        Assert.Equal(3600, report.Cases[0].Waits.MaxSeconds, Minute);
        Assert.Equal(0, report.Cases[1].Waits.MaxSeconds, Minute);
    }

    [Fact]
    public async Task The_range_of_spare_GPUs_begins_where_a_cluster_would_wait_longer()
    {
        // West needs 6 nodes at once, and so loses when the fleet has fewer. East gains with any more than its 2.
        var east = Enumerable.Range(0, 8).Select(_ => "east,,u,x,0,,3600,8");
        var west = Enumerable.Range(0, 6).Select(_ => "west,,u,x,36000,,3600,8");

        var report = await _desk.Report(Files([.. east, .. west], "east,,2,8,A100", "west,,6,8,A100"));

        Assert.Equal(new SpareGpus(16, 32, 32, true), report.SpareGpus);
        Assert.Empty(report.Recorded);
    }

    [Fact]
    public async Task Shows_the_part_of_the_recorded_waits_in_which_nodes_were_free()
    {
        var files = Files(["lab,,u,x,0,0,3600,8", "lab,,u,x,0,14400,3600,8", "lab,,u,x,20000,0,9,1"], "lab,,1,8,A100");

        var record = Assert.Single((await _desk.Report(files)).Recorded);

        Assert.Equal((14_400, 0.75), (record.Recorded.MaxSeconds, record.UnexplainedShare));
        Assert.Equal(3600, record.Replayed.MaxSeconds, Minute);
        Assert.Equal(10_800, record.ReplayedWithHolds!.MaxSeconds, Minute);

        var events = _desk.Write(
            "events",
            "Cluster|NodeName|TimeStart|TimeEnd|State|TRES",
            "lab||0|Unknown||cpu=16,gres/gpu=16",
            "lab|lab-00000|1800|9000|DRAIN|cpu=8",
            "lab|lab-00000|9000|14400|DOWN*|cpu=8");
        var report = await _desk.Report([.. files, "--events", events]);

        Assert.Equal(0, report.Recorded[0].UnexplainedShare);
        Assert.Equal(14_400, report.Recorded[0].Replayed.MaxSeconds, Minute);
        Assert.Contains("lab has 8 GPUs throughout, although its events name 16.", report.Assumptions);
    }

    [Theory]
    [InlineData("lab|lab-00000|1800|3600|DRAIN", false)]
    [InlineData("lab|lab-00000|30000|40000|DRAIN", true)]
    [InlineData("lab|other|1800|3600|DRAIN", true)]
    public async Task Events_that_change_nothing_get_a_warning(string line, bool warns)
    {
        var files = Files(["lab,,u,x,0,0,3600,8", "lab,,u,x,20000,0,9,1"], "lab,,1,8,A100");
        var events = _desk.Write("events", "Cluster|NodeName|TimeStart|TimeEnd|State", line);

        var run = await _desk.Run([.. files, "--events", events]);

        Assert.Equal((0, warns), (run.Exit, run.Err.Contains("--events has no downtime", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Only_the_period_of_all_exports_counts_and_earlier_jobs_still_hold_their_GPUs()
    {
        const int Day = 86_400;
        string[] jobs =
        [
            "east,,u,x,0,0,60,8", $"east,,u,x,{9 * Day},0,{Day + 7200},8", $"east,,u,x,{10 * Day},7200,60,8",
            $"west,,u,x,{10 * Day},0,60,8", $"west,,u,x,{10 * Day},0,60,64",
        ];

        var report = await _desk.Report(Files(jobs, "east,,1,8,A100", "west,,1,8,A100"));

        Assert.Equal([new(LeftOutReasons.Outside, 2), new(LeftOutReasons.TooLarge, 1)], report.LeftOut);
        Assert.Equal(7200, report.Cases[0].Clusters["east"].MeanSeconds, Minute);
        Assert.Contains(
            "no period in common",
            await _desk.Refusal(Files([jobs[0], jobs[3]], "east,,1,8,A100", "west,,1,8,A100")),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Names_no_user_or_account_unless_asked_and_keeps_names_as_text()
    {
        const string Cluster = "<img src=x onerror=alert(1)>";
        var files = Files(
            [$"{Cluster},,<ada>,\"ada\nlab\",0,0,60,1", $"{Cluster},,bob,physics,0,0,60,1"], $"{Cluster},,1,8,<b>");

        var plain = (await _desk.Run(files)).Out + await _desk.Json(files) + Written();
        Assert.DoesNotMatch(@"\b(ada|bob|physics)\b", plain);

        Assert.Contains("<ada>", (await _desk.Run([.. files, "--names"])).Out, StringComparison.Ordinal);
        Assert.Contains("  - {name: account-1}  # \"ada\\nlab\"\n", Written(), StringComparison.Ordinal);
        var page = File.ReadAllText(Path.Combine(_desk.Out, "report.html"));
        Assert.Contains("&lt;ada&gt;", page, StringComparison.Ordinal);
        Assert.DoesNotMatch("(?i)<(img|ada|b>|script|link)|https?:", page);

        string Written() =>
            string.Concat(Directory.GetFiles(_desk.Out, "*", SearchOption.AllDirectories).Select(File.ReadAllText));
    }

    [Fact]
    public async Task Replaces_only_its_own_files()
    {
        var files = TwoClusters("A100");
        await _desk.Json(files);
        var own = _desk.Write("out/regions/east.yaml", "region: east");

        Assert.Contains("is not from a replay", await _desk.Refusal(files), StringComparison.Ordinal);
        await _desk.Json(Files(["lab,,u,x,0,0,60,1"], "lab,,1,8,A100"));
        Assert.Equal(
            [own, _desk.PathOf("out/regions/lab.yaml")], Directory.GetFiles(_desk.PathOf("out/regions")).Order());
    }

    [Theory]
    [InlineData("Name the files")]
    [InlineData("cannot be read", "missing.txt")]
    [InlineData("takes no files", "jobs.txt", "--example")]
    [InlineData("longer than 1d", "--example", "--budget", "2d")]
    [InlineData("east=4x8 or", "--example", "--add", "east=0x8")]
    [InlineData("Use one of east, north, west", "--example", "--add", "south=1x8")]
    public async Task Refuses_wrong_arguments(string says, params string[] args) =>
        Assert.Contains(says, await _desk.Refusal(args), StringComparison.Ordinal);

    [Fact]
    public async Task Refuses_the_day_numbers_of_a_spreadsheet() => Assert.Contains(
        "numbers of days",
        await _desk.Refusal(Files(["lab,,u,x,46083.33,0,60,1", "lab,,u,x,46095.5,0,60,1"], "lab,,1,8,A100")),
        StringComparison.Ordinal);

    [Fact]
    public async Task An_account_that_has_used_much_goes_last_also_in_a_fleet()
    {
        string[] jobs =
        [
            "east,,ada,x,0,0,80000,8", "west,,eve,y,0,0,60,1",
            "east,,ada,x,80100,,3600,8", "east,,bob,y,80100,,3700,8",
        ];

        var report = await _desk.Report([.. Files(jobs, "east,,1,8,A100", "west,,1,1,A100"), "--names"]);

        var bob = report.Users!.Single(user => user.Name == "bob");
        Assert.All([bob.Apart, bob.Joined], waits => Assert.Equal(0, waits.MaxSeconds, Minute));
    }

    [Fact]
    public async Task Asks_for_nodes_that_it_cannot_infer() => Assert.Contains(
        ExportCommands.Nodes, await _desk.Refusal(TwoClusters("A100")[0]), StringComparison.Ordinal);

    [Fact]
    public async Task A_budget_that_ends_gives_a_report_that_names_what_is_missing()
    {
        // The fourth look at the clock is the first after the replays apart and joined.
        _desk.Time = new JumpingClock(looks: 4, TimeSpan.FromHours(1));

        var run = await _desk.Run(TwoClusters("A100"));

        Assert.Equal(0, run.Exit);
        Assert.Contains("The budget ended before the replay with holds", run.Out, StringComparison.Ordinal);
        Assert.Matches(@"\nfleet +16 ", run.Out);
        _desk.Time = new JumpingClock(looks: 2, TimeSpan.FromHours(1));
        Assert.Contains("longer --budget", await _desk.Refusal(TwoClusters("A100")), StringComparison.Ordinal);
    }

    [Fact]
    [IntegrationTier]
    public async Task A_long_history_is_sampled_within_the_budget_and_says_so()
    {
        // One job holds half of the node throughout, so each pair of the others has to take turns.
        var jobs = Enumerable.Range(0, 12_002).Select(i => $"lab,,u,x,{1 + (i / 2 * 1000)},,400,1");
        var files = Files(["lab,,u,x,0,,7000000,1", .. jobs], "lab,,1,2,A100");
        _desk.Time = new JumpingClock(looks: 4, TimeSpan.FromMinutes(1));

        var run = await _desk.Run(files);

        var windows = Math.Clamp(Environment.ProcessorCount / 2, 1, 3);
        Assert.Contains($"replaying window {windows} of 3", run.Err, StringComparison.Ordinal);
        Assert.Equal(windows < 3, run.Out.Contains("a sample", StringComparison.Ordinal));
        var report = await _desk.Report([.. files, "--windows", "1"]);
        Assert.Equal((12_003, new ReportedSample(1, 3, 4001)), (report.Jobs, report.Sample));
        Assert.Equal(200, report.Cases[0].Waits.MeanSeconds, 10.0);
    }

    [Fact]
    [IntegrationTier]
    public async Task The_manual_shows_the_output_of_the_example()
    {
        var run = await _desk.Run("--example");

        Assert.Equal(0, run.Exit);
        Assert.StartsWith("This history is generated.", run.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(run.Lines, line => line.Length > 80);
        DocSection.IsTrue("infra/docs/operate/replay.md", "example", ["```text", run.Out.TrimEnd(), "```"]);
        var manual = File.ReadAllText(RepositoryRoot.PathOf("infra/docs/operate/replay.md"));
        Assert.All(
            [ExportCommands.Jobs, ExportCommands.Nodes, ExportCommands.Events],
            command => Assert.Contains(command, Regex.Replace(manual, @"\\\n +", ""), StringComparison.Ordinal));
    }

    /// <summary>Two jobs arrive at once in east, which has one node. West is idle then.</summary>
    private string[] TwoClusters(string westModel) => Files(
        ["east,,u,x,0,0,3600,8", "east,,u,y,0,3600,3600,8", "west,,u,x,9000,0,3600,8"],
        "east,,1,8,A100",
        $"west,,1,8,{westModel}");

    private string[] Files(string[] jobs, params string[] nodes) =>
        [_desk.Write("jobs.csv", [Jobs, .. jobs]), "--nodes", _desk.Write("nodes.csv", [Nodes, .. nodes])];

    /// <summary>It stands still, except for one jump when it is read for the given time.</summary>
    private sealed class JumpingClock(int looks, TimeSpan jump) : FakeTimeProvider
    {
        private int _looks;

        public override long GetTimestamp()
        {
            if (++_looks == looks) Advance(jump);
            return base.GetTimestamp();
        }
    }
}
