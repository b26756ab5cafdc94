using System.Net.Sockets;
using System.Security.Cryptography;
using Lepton.Contracts;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>The data endpoints of the agent's region over HTTP.</summary>
internal sealed class RegionData : IRegionData, IDisposable
{
    private static readonly TimeSpan s_logAnswerWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_heldAnswerWithin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_artifactWithin = TimeSpan.FromHours(1);

    private readonly RegionId _region;
    private readonly Uri _address;
    private readonly HttpClient _logHttp;
    private readonly HttpClient _artifactHttp;
    private readonly RegionDataClient _logs;
    private readonly RegionDataClient _artifacts;

    /// <param name="region">The agent's own.</param>
    /// <param name="address">Where its data endpoints are.</param>
    /// <param name="key">Asks what to show there; null: callers do not sign in.</param>
    /// <param name="ofSeries">Its logs are what attempts have reported.</param>
    public RegionData(RegionId region, Uri address, Func<CancellationToken, Task<string?>>? key = null, bool ofSeries = false)
        : this(region, address, timeout => RegionHttp.NewClient(key ?? (static _ => Task.FromResult<string?>(null)), timeout), ofSeries)
    {
    }

    /// <param name="region">The agent's own.</param>
    /// <param name="address">Where it is reached.</param>
    /// <param name="machines">Connections that show the certificate of this machine.</param>
    /// <param name="ofSeries">Its logs are what attempts have reported.</param>
    public RegionData(RegionId region, Uri address, MachineHttp machines, bool ofSeries = false)
        : this(region, address, timeout => new HttpClient(machines.Over(RegionHttp.NewHandler())) { Timeout = timeout }, ofSeries)
    {
    }

    private RegionData(RegionId region, Uri address, Func<TimeSpan, HttpClient> connect, bool ofSeries)
    {
        _region = region;
        _address = address;
        _logHttp = connect(s_logAnswerWithin);
        _artifactHttp = connect(s_artifactWithin);
        _logs = new RegionDataClient(_logHttp, address) { IsOfSeries = ofSeries };
        _artifacts = new RegionDataClient(_artifactHttp, address);
    }

    /// <summary>On the connections of another one, which closes them.</summary>
    private RegionData(RegionData all, TenantId? team)
    {
        (_region, _address, _logs) = (all._region, all._address, all._logs);
        (_logHttp, _artifactHttp) = (all._logHttp, all._artifactHttp);
        _artifacts = new RegionDataClient(_artifactHttp, _address) { Team = team };
    }

    private TransferMeter.FileMeter? Meter { get; init; }

    public IRegionData For(TenantId team) => new RegionData(this, team);

    public IRegionData For(TransferMeter.FileMeter meter) => new RegionData(this, _artifacts.Team) { Meter = meter };

    public Task<ArtifactRef> Put(string name, string path, Residency? residency, CancellationToken cancel) =>
        Send(null, name, path, residency, cancel);

    public Task<ArtifactRef> PutOutput(
        AttemptId attempt, string name, string path, Residency? residency, CancellationToken cancel) =>
        Send(attempt, name, path, residency, cancel);

    public async Task<ArtifactRef> PutCheckpoint(byte[] index, Residency? residency, CancellationToken cancel)
    {
        using var content = new MemoryStream(index);
        var sha256 = Convert.ToHexStringLower(SHA256.HashData(index));
        var stored = await _artifacts.PutCheckpoint(sha256, content, residency?.Regions ?? default, cancel);
        return new ArtifactRef("checkpoint.json", _region, stored.Sha256, stored.SizeBytes);
    }

    public Task<bool> Has(string sha256, Residency? residency, CancellationToken cancel) =>
        _artifacts.HasArtifact(sha256, residency?.Regions ?? default, cancel);

    public async Task Fetch(string sha256, RegionId from, string path, CancellationToken cancel)
    {
        if (File.Exists(path)) return;       // whole, or it would not have this name
        var download = new ArtifactDownload(new(_artifacts), _artifactHttp, _address, sha256, from, Meter);
        if (await download.Fetch(path, cancel) is not { } content)
        {
            if (File.Exists(path)) return;
            throw new FileNotFoundException(
                $"Neither region '{_region}' nor region '{from}' has the artifact {sha256}.");
        }

        var part = path + ".part";
        await using (content)
        await using (var file = new FileStream(part, FileMode.Create, FileAccess.ReadWrite, FileShare.Read | FileShare.Delete, 0, FileOptions.Asynchronous))
        {
            await Receive(content, file, cancel);
            Meter?.Moved(file.Length);
            file.Position = 0;
            var got = await StreamHash.Sha256(file, cancel);
            if (!string.Equals(got, sha256, StringComparison.OrdinalIgnoreCase))
                throw new WrongContentException($"What came as artifact {sha256} has the hash {got}.");
        }
        AtomicFile.Commit(part, path, AtomicFile.Options.NoSync);
    }

    public Task<long> AppendLog(
        AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, bool afterGap, CancellationToken cancel) =>
        afterGap ? _logs.AppendAfterGap(attempt, offset, bytes, cancel) : _logs.Append(attempt, offset, bytes, cancel);

    public async Task<long?> LogKeepsAtMost(AttemptId attempt, CancellationToken cancel) =>
        (await _logs.Extent(attempt, cancel))?.KeepsAtMost;

    public async Task<long> LogLength(AttemptId attempt, CancellationToken cancel) => (await _logs.Extent(attempt, cancel))?.Length ?? 0;

    public Task<SortedDictionary<string, string>> Secrets(AttemptId attempt, CancellationToken cancel) => _logs.Secrets(attempt, cancel);

    public async Task<IReadOnlyList<SignedInput>> SignInputs(
        AttemptId attempt, IReadOnlyList<StoredObject> objects, CancellationToken cancel)
    {
        var (path, json) = (InputCalls.SignPath(attempt), InputJson.Default);
        return await _artifacts.Post(path, [.. objects], json.StoredObjectArray, json.SignedInputArray, cancel);
    }

    public Task CopyInput(AttemptId attempt, StoredObject stored, string path, CancellationToken cancel) =>
        new CopySender(_artifacts, attempt, stored).Send(path, cancel);

    public Task<ItemLeases> ExchangeItems(AttemptId attempt, ItemExchange exchange, CancellationToken cancel) =>
        _logs.Post(
            MapCalls.ExchangePath(attempt), exchange, MapJson.Default.ItemExchange, MapJson.Default.ItemLeases, cancel);

    public async Task<string> FetchMapResults(AttemptId attempt, string mapName, string path, CancellationToken cancel)
    {
        using var answer = await _artifacts.Send(HttpMethod.Get, MapCalls.ResultsPath(attempt, mapName), null, cancel);
        await using var file = File.Create(path);
        await Receive(await answer.Content.ReadAsStreamAsync(cancel), file, cancel);
        return path;
    }

    public Task<FolderChanges> ReportFolder(AttemptId attempt, FolderReport report, CancellationToken cancel) =>
        _logs.Post(
            FolderReport.PathOf(attempt), report, FolderJson.Default.FolderReport, FolderJson.Default.FolderChanges,
            cancel);

    public async Task<HeldAnswer> AskHeld(HeldAsk ask, CancellationToken cancel)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        late.CancelAfter(s_heldAnswerWithin);
        try
        {
            return await _artifacts.Post(
                HeldAsk.Route, ask, HeldJson.Default.HeldAsk, HeldJson.Default.HeldAnswer, late.Token);
        }
        catch (OperationCanceledException silent) when (!cancel.IsCancellationRequested)
        {
            throw new StoreUnavailableException($"{_address} gives no answer.", unknown: true, silent);
        }
    }

    public Task CompleteLog(AttemptId attempt, CancellationToken cancel) => _logs.Complete(attempt, cancel);

    public void Dispose()
    {
        _logHttp.Dispose();
        _artifactHttp.Dispose();
    }

    private async Task<ArtifactRef> Send(
        AttemptId? outputOf, string name, string path, Residency? residency, CancellationToken cancel)
    {
        var sender = new FileSender(_artifacts) { Name = name, OutputOf = outputOf, Meter = Meter };
        var stored = await sender.Send(path, residency, cancel);
        return new ArtifactRef(name, _region, stored.Sha256, stored.SizeBytes);
    }

    /// <summary>A connection that breaks is the region's silence, and no failure of this disk.</summary>
    private async Task Receive(Stream content, Stream file, CancellationToken cancel)
    {
        try
        {
            await content.CopyToAsync(file, cancel);
        }
        catch (IOException cut) when (cut is HttpIOException || cut.GetBaseException() is SocketException)
        {
            throw new StoreUnavailableException($"{_address} broke off: {cut.Message}", unknown: false, cut);
        }
    }
}
