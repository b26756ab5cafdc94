using System.IO.Compression;
using System.Text;
using Lepton.Benchmarks.Completion;

namespace Lepton.Simulation.Tests.Replaying;

public sealed class ProfiledTracesTests : IDisposable
{
    private const string Header = "name,time,application,num_replicas,batch_size\n";

    private readonly string _data = Directory.CreateTempSubdirectory("lepton-traces-").FullName;

    public ProfiledTracesTests()
    {
        const string Times = "local_bsz,step_time,sync_time\n";
        Put("pollux-steps/steps.csv", "application,batch_size,steps\ntoy,96,1000");
        Put("sia/profiles/toy.placements-aws.csv.gz", $"placement,{Times}1,8,1,0\n4,16,2,1\n4,32,4,1\n11,16,3,1");
        Put("sia/profiles/toy.scalability-aws.csv.gz", $"num_nodes,num_replicas,{Times}6,12,8,5,4");
    }

    [Theory]
    [InlineData(1, 4, 3)]
    [InlineData(2, 2, 7)]
    [InlineData(5, 12, 5)]
    public void A_step_is_interpolated_or_accumulated_on_the_nearest_shape(int nodes, int gpus, double seconds)
    {
        var job = Assert.Single(Read(Header + "a,0,toy,4,96"));

        Assert.Equal((1000, 12), (job.Program.Steps, job.Widest));
        Assert.Equal(seconds, 1 / job.Program.Rate(new("T4", nodes, gpus)), 9);
    }

    [Theory]
    [InlineData("utf-8", Header + "b,70.5,toy,2,96\n\n,,,,\n\"a, first\",5,toy,4.0,96")]
    [InlineData("utf-16", "Jobs\r\nBatch Size;TIME;Application;Num_Replicas\r\n96;5;TOY;4\r\n96; 70,5 ;toy;2\r\n")]
    [InlineData("utf-16BE", "time\tapplication\tnum_replicas\tbatch_size\r5\ttoy\t4\t96\r70.5\ttoy\t2\t96")]
    public void Other_spellings_give_the_same_jobs(string encoding, string text) => Assert.Equal(
        [("toy-96", 5, 4), ("toy-96", 70.5, 2)],
        Read(text, encoding).Select(job => (job.Name, job.Arrival, job.Width)));

    [Theory]
    [InlineData(Header + "\na,0,gpt,4,96", "3: the application 'gpt' has no profile; choose from toy.")]
    [InlineData(Header + "a,0,toy,4,2.048", "2: the steps of toy at batch_size 2048 are unknown; choose from 96.")]
    [InlineData(Header + "a,0,toy,65,96", "2: num_replicas is 65, and no region has more than 64 GPUs.")]
    [InlineData(Header + "a,0,toy,0,96", "2: num_replicas '0' is not a whole number")]
    [InlineData(Header + "a,NaN,toy,4,96", "2: time 'NaN' is not a number")]
    [InlineData(Header + "a,\"1,200\",toy,4,96", "2: time '1,200' is ambiguous")]
    [InlineData(Header + "a,0,toy", "2: the row has 3 fields")]
    [InlineData(Header, "1: no row follows")]
    [InlineData("a,0,toy,4,96", "1: no header has the columns time, application")]
    public void An_error_names_the_file_and_the_line(string text, string says) => Assert.Contains(
        $"jobs.csv:{says}", Assert.Throws<InvalidDataException>(() => Read(text)).Message, StringComparison.Ordinal);

    public void Dispose() => Directory.Delete(_data, recursive: true);

    private TraceJob[] Read(string text, string encoding = "utf-8")
    {
        Put("own/jobs.csv", text, encoding);
        return Assert.Single(new ProfiledTraces(_data, isSia: false).Read(Path.Combine(_data, "own"))).Jobs;
    }

    private void Put(string name, string text, string encoding = "utf-8")
    {
        var path = Path.Combine(_data, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var file = File.Create(path);
        using Stream bytes = Path.GetExtension(name) == ".gz" ? new GZipStream(file, CompressionMode.Compress) : file;
        using var writer = new StreamWriter(bytes, Encoding.GetEncoding(encoding));
        writer.Write(text);
    }
}
