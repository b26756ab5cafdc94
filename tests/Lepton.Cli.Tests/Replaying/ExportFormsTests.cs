using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Lepton.Cli.Output;
using Lepton.Cli.Replaying;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Replaying;

/// <summary>Each form of an export gives the same history as the advised one, or the command that helps.</summary>
public sealed class ExportFormsTests : IDisposable
{
    private static readonly SacctExport s_usual = SacctExport.Usual;

    private static readonly TimeZoneInfo s_zone =
        TimeZoneInfo.CreateCustomTimeZone("East", TimeSpan.FromHours(2), null, null);

    private static readonly Dictionary<string, IEnumerable<string>> s_same = new()
    {
        ["advised columns"] = s_usual.Only(ExportCommands.JobColumns.Split(',')).Lines(),
        ["closing bar"] = s_usual.Lines().Select(line => $"{line}|"),
        ["no header"] = s_usual.Lines().Skip(1),
        ["no header, closing bar"] = s_usual.Lines().Skip(1).Select(line => $"{line}|"),
        ["no header, advised columns"] = s_usual.Only(ExportCommands.JobColumns.Split(',')).Lines().Skip(1),
        ["another delimiter"] = s_usual.Lines("^|^"),
        ["tabs"] = s_usual.Lines("\t"),
        ["saved by a spreadsheet"] = s_usual.Rows.Prepend(s_usual.Columns)
            .Select(row => string.Join(',', row.Select(field => field.Contains(',') ? $"\"{field}\"" : field))),
        ["name in the middle"] = s_usual.Change("JobName", name => name.Replace("uneven", "two\nlines"))
            .Only([.. s_usual.Columns[..2], "JobName", .. s_usual.Columns[2..^1]]).Lines(),
        ["local times"] = s_usual.WithTimes(time => $"{time.AddHours(2):s}").Lines(),
        ["times with a zone"] = s_usual.WithTimes(time => $"{time.ToOffset(TimeSpan.FromHours(-5)):O}").Lines(),
        ["days and hours"] = s_usual.Change("TimelimitRaw", text => Span(text, 60), "Timelimit")
            .Change("ElapsedRaw", text => Span(text, 1), "Elapsed").Lines(),
        ["upper case"] = s_usual.Lines().Select(line => line.ToUpperInvariant()),
        ["titles and empty rows"] = s_usual.Lines().SelectMany(line => new[] { line, "" })
            .Prepend($"$ {ExportCommands.Jobs}").Prepend("Jobs of the lab").Append(s_usual.Lines().First()),
        ["another order"] =
            (s_usual with { Rows = [.. s_usual.Rows.OrderByDescending(row => row[1][0])] }).Lines(),
    };

    private static readonly Dictionary<string, (IEnumerable<string> Lines, string Says)> s_refused = new()
    {
        ["fixed width"] = (["JobID    JobName   Submit   AllocTRES", "1 a 2027 billing=1+"], "fixed width"),
        ["default columns"] = (["JobID|JobName|Partition|AllocCPUS|State", "1|a|gpu|1|FAILED"], "submit times"),
        ["other columns, no header"] = (s_usual.Only("JobID", "Submit", "Start", "End").Lines().Skip(1), "no header"),
        ["json"] = (["{", "\"jobs\": []", "}"], "is JSON"),
        ["relative times"] = (s_usual.WithTimes(time => $"{time:HH:mm:ss}").Lines(), "line 2: submit is '18:13:20'"),
        ["ambiguous dates"] = (s_usual.WithTimes(time => $"{time:dd/MM/yyyy HH:mm}").Lines(), "'03/01/2027 18:13'"),
        ["numbered TRES"] = (s_usual.Change("AllocTRES", _ => "1=20,2=170000,1001=1").Lines(), "alloctres is '1=20"),
        ["requested TRES"] = (s_usual.Without("AllocTRES").Lines(), "allocated GPUs"),
        ["ReqGRES"] = (["sacct: fatal: ReqGRES is deprecated, please use ReqTRES"], "no header"),
        ["truncated"] = (s_usual.Change("End", end => end == "Unknown" ? "1799040000" : end).Lines(), "sacct -T"),
        ["untracked GPUs"] = (s_usual.Change("AllocTRES", _ => "cpu=1,node=1").Lines(), "AccountingStorageTRES"),
        ["no jobs"] = (s_usual.Lines().Take(1), "has no jobs"),
        ["empty"] = ([], "no header"),
    };

    private readonly ReplayDesk _desk = new();

    public static TheoryData<string> SameForms => [.. s_same.Keys];

    public static TheoryData<string> RefusedForms => [.. s_refused.Keys];

    public void Dispose() => _desk.Dispose();

    [Fact]
    public async Task Replays_the_GPU_hours_of_an_export_and_counts_each_other_line_by_its_reason()
    {
        string[] more =
        [
            .. s_usual.Change("JobID", id => $"{id}.batch").Lines().Skip(1).Take(2),
            s_usual.Change("JobID", id => $"{id}.extern").Lines().ElementAt(1),
            s_usual.Lines().ElementAt(1), "rest of a name",
        ];

        var report = await _desk.Report(
            _desk.Write("jobs", [.. s_usual.Lines(), .. more]), "--nodes", _desk.Write("nodes", SacctExport.Sinfo));

        Assert.Equal((9, 13.5), (report.Jobs, report.GpuHours));
        Assert.All(report.Cases, one => Assert.Equal((9, 13.5), (one.Waits.Jobs, one.GpuHours)));
        Assert.Equal(s_usual.Rows.Length + more.Length, report.Jobs + report.LeftOut.Sum(one => one.Lines));
        Assert.Equivalent(
            new LeftOutLines[]
            {
                new(LeftOutReasons.Step, 3), new(LeftOutReasons.Twice, 1), new(LeftOutReasons.NoRecord, 1),
                new(LeftOutReasons.NeverStarted, 1), new(LeftOutReasons.StillWaits, 1), new(LeftOutReasons.NoGpus, 1),
                new(LeftOutReasons.OnlyCpus, 1), new(LeftOutReasons.Shares, 1),
            },
            report.LeftOut,
            strict: true);
    }

    [Fact]
    public void Reads_arrivals_limits_models_and_uneven_gangs()
    {
        var jobs = Import(_desk.Write("jobs", s_usual.Lines())).History.Jobs;

        Assert.Equal([86_400.0], jobs.Select(job => job.Limit).OfType<double>());
        Assert.Contains(jobs, job => (job.Arrival - SacctExport.Origin, job.Wait) == (7000, 200));
        Assert.Equal(["V100"], jobs.Single(job => job.Gpus == 2).Shape.Models);
        Assert.Equal(64_000L << 20, jobs.Single(job => job.Gpus == 2).Shape.Capacity.MemoryBytes);
        var uneven = jobs.Single(job => job.Gpus == 3).Shape;
        Assert.Equal((3, 1, 2), (uneven.Members, uneven.Gpus, uneven.Models.Length));
    }

    [Theory]
    [MemberData(nameof(SameForms))]
    public void Another_form_gives_the_same_history(string form) =>
        Assert.Equal(Facts(_desk.Write("usual", s_usual.Lines())), Facts(_desk.Write("other", s_same[form])));

    [Theory]
    [MemberData(nameof(RefusedForms))]
    public async Task A_form_that_lacks_something_gets_the_right_command(string form)
    {
        var said = await _desk.Refusal(_desk.Write("jobs", s_refused[form].Lines));

        Assert.Contains(s_refused[form].Says, said, StringComparison.Ordinal);
        Assert.Contains($"\n  {ExportCommands.Jobs}\n", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Encodings_line_ends_and_compression_give_the_same_report()
    {
        var (text, file) = (string.Join("\r\n", s_usual.Lines()), _desk.Write("jobs", s_usual.Lines()));
        var usual = await _desk.Json(file);
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            await File.WriteAllTextAsync(file, text, encoding, TestContext.Current.CancellationToken);
            Assert.Equal(usual, await _desk.Json(file));
        }

        using (var packed = new ZstandardStream(File.Create(file), CompressionLevel.Fastest))
        {
            packed.Write(Encoding.UTF8.GetBytes(text));
        }

        Assert.Equal(usual, await _desk.Json(file));
        using (var packed = new GZipStream(File.Create(file), CompressionLevel.Fastest))
        {
            packed.Write(Encoding.UTF8.GetBytes(text));
        }

        Assert.Equal(usual, await _desk.Json(file));
        using (var cut = File.OpenWrite(file)) cut.SetLength(cut.Length / 2);
        Assert.Contains("cannot be read", await _desk.Refusal(file), StringComparison.Ordinal);
    }

    [Fact]
    public void Takes_run_times_from_ends_and_memory_from_older_columns()
    {
        var ended = s_usual.Without("ElapsedRaw").Change("AllocTRES", tres => tres.Replace("mem=2000M,", ""));
        var history = Import(_desk.Write("jobs", ended.Change("QOS", _ => "500Mc", "ReqMem").Lines()));

        Assert.Equal(10.5 * 3600, history.History.Jobs.Sum(job => job.GpuSeconds));
        Assert.Equal(1, history.LeftOut[LeftOutReasons.NoRunTime]);
        Assert.Equal(1000L << 20, history.History.Jobs.Single(job => job.Gpus == 3).Request.MemoryBytes);
    }

    [Fact]
    public void Reads_the_same_nodes_from_scontrol_and_infers_them_without_a_list()
    {
        var jobs = _desk.Write("jobs", s_usual.Lines());
        var scontrol = _desk.Write(
            "scontrol",
            "NodeName=n1 CPUTot=8 Gres=gpu:a100:2 OS=Linux 6.1 #1 SMP RealMemory=64000 Partitions=gpu,short  Weight=1",
            "NodeName=n2 CPUTot=8\n   Gres=gpu:v100:2(S:0)\n   RealMemory=64000\n   Partitions=gpu\n",
            "NodeName=c1 CPUTot=8 Gres=(null) RealMemory=64000 Partitions=cpu");

        Assert.Equal(Facts(jobs), Facts(jobs, scontrol));
        Assert.Equal(
            [("n1", "A100", 1), ("n2", "GPU", 2)],
            Import(jobs, []).History.Clusters[0].Nodes.Select(node => (node.Name, node.Model, node.Gpus)));
    }

    [Fact]
    public async Task Warns_of_starts_that_look_truncated_and_names_the_zone_of_local_times()
    {
        var cut = s_usual with { Rows = s_usual.Rows[..5] };
        cut = cut.Change("Start", _ => "1799007200").WithTimes(time => $"{time:s}");
        ((FakeTimeProvider)_desk.Time).SetLocalTimeZone(s_zone);

        var run = await _desk.Run(_desk.Write("jobs", cut.Lines()), "--nodes", _desk.Write("n", SacctExport.Sinfo));

        Assert.Contains($"waits are wrong. Use:\n  {ExportCommands.Jobs}", run.Err, StringComparison.Ordinal);
        Assert.Contains("Times without a zone are read as East.", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("n[08-10,3],GPU7", "n08 n09 n10 n3 gpu7")]
    [InlineData("r[1-2]g[1-2]-ib", "r1g1-ib r1g2-ib r2g1-ib r2g2-ib")]
    [InlineData("n[1-99999][1-99999]", null)]
    [InlineData("n[3-1]", null)]
    public void Expands_lists_of_hosts(string text, string? hosts) =>
        Assert.Equal(hosts?.Split(' '), SlurmFields.Hosts(text));

    [Fact]
    public void A_MIG_instance_is_a_GPU_of_its_own_model() => Assert.Equal(
        new Tres(2, "1G.10GB", 0, 0, 0, false), SlurmFields.Resources("gres/gpu:1g.10gb=2,gres/gpuutil=90"));

    private static string Span(string text, int unit) =>
        long.TryParse(text, out var count) ? $"{TimeSpan.FromSeconds(count * unit):d\\-hh\\:mm\\:ss}" : text;

    /// <summary>All that a replay and its report get from the files.</summary>
    private string Facts(string jobs, params string[] nodes)
    {
        var (history, leftOut, _) = Import(jobs, nodes.Length > 0 ? nodes : null);
        var kinds = history.Jobs.Select(job => job.Kind).Distinct().ToList();
        var all = history.Jobs.Select(job => job with { Kind = kinds.IndexOf(job.Kind) });
        return JsonSerializer.Serialize(new object[] { history.Clusters, all, new SortedList<string, int>(leftOut) });
    }

    private ImportedHistory Import(string jobs, string[]? nodes = null)
    {
        using var terminal = new Terminal(Stream.Null, Stream.Null, Stream.Null, false, 80, _ => null);
        var print = new Printer(terminal, null, OutputKind.Table, true, false, _desk.Time);
        var lists = (nodes ?? [_desk.Write("nodes", SacctExport.Sinfo)]).Select(HistorySource.OfFile);
        return new HistoryImport(print, s_zone)
            .Read(new([HistorySource.OfFile(jobs)], [.. lists], []), TestContext.Current.CancellationToken);
    }
}
