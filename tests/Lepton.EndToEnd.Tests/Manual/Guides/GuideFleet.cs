using System.Text;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual.Guides;

/// <summary>
/// The fleet that the manual's index names for the guides: two regions with one node of four emulated GPUs each. It
/// also has what the guides ask of an operator: a bucket, two volumes and a webhook.
/// </summary>
public sealed class GuideFleet : IAsyncDisposable
{
    private const string East = "us-east", West = "eu-west";
    private const int LargeInputBytes = 20 << 20;

    private readonly SiloFleet _fleet = new(East, West)
    {
        NodeSize = ["--cpus", "16", "--memory", "64GiB", "--devices", "emulated:4xH100"],
    };

    private readonly Lazy<Task> _started;
    private readonly TcpBalancer _front;
    private TestBucket? _bucket;

    public GuideFleet()
    {
        _started = new Lazy<Task>(Start);
        _front = new TcpBalancer(ReservedPorts.Next(), () => [Server.Port]) { Edit = EditHeaders };
    }

    internal ILepton Client => _fleet.Client(East);

    internal Uri Server => _fleet.Server(East);

    /// <summary>
    /// The server, at an address where it names no other region. A client that knew one would go there when a busy
    /// machine stalls the silo for 5 s, and print something else.
    /// </summary>
    internal Uri WithoutFailover => new($"http://{_front.Address}");

    internal string Gateway => _fleet.GatewayOf(East);

    internal int WebhookPort { get; } = ReservedPorts.Next();

    internal string Output => _fleet.Output;

    /// <summary>Waits until the fleet runs and no earlier page has work on it.</summary>
    /// <returns>A new folder.</returns>
    internal async Task<string> Begin()
    {
        await _started.Value;
        await _fleet.Eventually("the work of the last page to end", East, EndAllWork);
        return _fleet.NewFolder();
    }

    public async ValueTask DisposeAsync()
    {
        await _front.DisposeAsync();
        await _fleet.DisposeAsync();
        if (_bucket is not null) await _bucket.DisposeAsync();
    }

    /// <summary>The server answers only under its own port. All reserved ports have five digits.</summary>
    private void EditHeaders(Span<byte> bytes)
    {
        Overwrite(bytes, $"\r\nHost: {_front.Address}\r\n", $"\r\nHost: {Server.Authority}\r\n");
        Overwrite(bytes, $"\r\n{LeptonHeaders.OtherRegions}:", "\r\nHidden");

        static void Overwrite(Span<byte> bytes, string text, string with)
        {
            if (bytes.IndexOf(Encoding.ASCII.GetBytes(text)) is >= 0 and var at)
                Encoding.ASCII.GetBytes(with, bytes[at..]);
        }
    }

    private static async Task<bool> EndAllWork(ILepton lepton)
    {
        var services = (await lepton.ListServicesAsync()).Items;
        foreach (var service in services) await lepton.RemoveServiceAsync(service.Name);
        if (services.Length > 0) return false;
        var jobs = (await lepton.ListJobsAsync(new JobFilter { LiveOnly = true })).Items;
        foreach (var job in jobs) await lepton.CancelJobAsync(job.Id, new CancelOptions());
        var devices = (await lepton.ListDevicesAsync(new DeviceFilter())).Items;
        return jobs.Length == 0 && devices.Length == 8 && devices.All(device => device.Tasks.IsEmpty);
    }

    private async Task Start()
    {
        if (TestBucket.Missing(BucketServer.Minio) is null) await AddBucket();
        await File.AppendAllTextAsync(
            _fleet.FileOf(East),
            $"webhooks: [{{name: chat, url: 'http://127.0.0.1:{WebhookPort}/', secret: replace-this-secret}}]\n");
        var datasets = Directory.CreateDirectory($"{_fleet.Home}/datasets").FullName;
        await File.WriteAllTextAsync($"{datasets}/words", "word\n");
        SiloFleet.MakeReadOnly(datasets);
        var scratch = Directory.CreateDirectory($"{_fleet.Home}/scratch/counting").Parent!.FullName;
        string[] volumes = ["--volume", $"datasets={datasets},ro", "--volume", $"scratch={scratch}"];
        foreach (var region in (string[])[East, West])
        {
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(_fleet.FileOf(region), UnixFileMode.UserRead);
            _fleet.StartSilo(region);
            _fleet.StartAgent(region, "n01", region == East ? volumes : []);
        }

        await _fleet.Eventually("both nodes", East, async lepton =>
            (await lepton.ListRegionsAsync()).Items.Sum(region => region.ReadyNodes) == 2);
        await Heartbeats.Reach(East, Client, () => Output);
    }

    private async Task AddBucket()
    {
        _bucket = await TestBucket.Start(BucketServer.Minio);
        await _bucket.Put("books/a.txt", "Once upon a time\n");
        await _bucket.Put("books/old/b.txt", "They lived happily ever after\n");
        await _bucket.Put("models/base.bin", "weights\n");
        await _bucket.Put("models/large.bin", new string('m', LargeInputBytes));
        await _bucket.Put("images/train.tar", new string('i', LargeInputBytes));
        await Add(East, West, $"{_bucket.Yaml()}, {_bucket.Yaml("results/", "writable: true")}");
        await Add(West, East, $"{_bucket.Yaml(more: $"region: {East}")}, {_bucket.Yaml("copies/", "cache: true")}");

        Task Add(string region, string other, string stores) => File.AppendAllTextAsync(
            _fleet.FileOf(region),
            $"stores: [{stores}]\n"
            + $"links: [{{to: {other}, roundTripMs: 80, megabitPerSecond: 5000, egressUsdPerGb: 0.02}}]\n");
    }
}
