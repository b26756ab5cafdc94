using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Agent.Tests.Kit;

/// <summary>The data of a region in memory; can be away.</summary>
internal sealed class FakeRegionData : IRegionData
{
    private readonly ConcurrentDictionary<AttemptId, MemoryStream> _logs = [];
    private readonly ConcurrentDictionary<AttemptId, bool> _complete = [];
    private long _sentBytes;
    private int _asked;
    private int _fetched;
    private readonly TaskCompletionSource _slowPut = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private int _unanswered;
    private FolderExchange _folders = new();

    public ConcurrentDictionary<string, byte[]> Artifacts { get; } = [];

    /// <summary>With which residency each came.</summary>
    public ConcurrentDictionary<string, Residency?> Residencies { get; } = [];

    /// <summary>For whose jobs something came.</summary>
    public ConcurrentBag<TenantId> Teams { get; } = [];

    public bool Away { get; set; }

    /// <summary>Calls that found it away.</summary>
    public int Unanswered => _unanswered;

    /// <summary>Bytes kept of one log, as the region says; it keeps all here.</summary>
    public long? KeepsAtMost { get; set; }

    /// <summary>Bytes of artifacts that it had not.</summary>
    public long SentBytes => Interlocked.Read(ref _sentBytes);

    /// <summary>How often an artifact was offered or asked for.</summary>
    public int Asked => Volatile.Read(ref _asked);

    /// <summary>How many artifacts were brought.</summary>
    public int Fetched => Volatile.Read(ref _fetched);

    /// <summary>Artifacts take for ever.</summary>
    public bool Slow { get; set; }

    /// <summary>Completes when the first slow artifact has begun.</summary>
    public Task SlowPut => _slowPut.Task;

    /// <summary>Uploads wait for this.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    /// <summary>What happens while an artifact travels.</summary>
    public Action? WhilePut { get; set; }

    /// <summary>By variable, for every attempt that asks.</summary>
    public SortedDictionary<string, string> SecretValues { get; } = new(StringComparer.Ordinal);

    public static RegionId Region { get; } = new("us-east");

    public string Keep(string content) => Keep(Encoding.UTF8.GetBytes(content));

    public string Keep(byte[] bytes)
    {
        var sha256 = Convert.ToHexStringLower(SHA256.HashData(bytes));
        Artifacts[sha256] = bytes;
        return sha256;
    }

    public string Log(AttemptId attempt)
    {
        if (!_logs.TryGetValue(attempt, out var log)) return "";
        lock (log) return Encoding.UTF8.GetString(log.ToArray());
    }

    public bool IsComplete(AttemptId attempt) => _complete.ContainsKey(attempt);

    /// <summary>The region forgets all but the start of a log.</summary>
    public void Cut(AttemptId attempt, int length)
    {
        lock (_logs[attempt]) _logs[attempt].SetLength(length);
    }

    public IRegionData For(TenantId team)
    {
        Teams.Add(team);
        return this;
    }

    public Task<SortedDictionary<string, string>> Secrets(AttemptId attempt, CancellationToken cancel) =>
        Task.FromResult(SecretValues);

    /// <summary>Why the store has no space for working files; null: it has.</summary>
    public string? NoSpace { get; set; }

    /// <summary>Why tasks do not record their working files; null: they do.</summary>
    public string? NoRecord { get; set; }

    /// <summary>The working files that each attempt's task has last recorded.</summary>
    public ConcurrentDictionary<AttemptId, ArtifactRef[]> Recorded { get; } = [];

    public HashSet<JobId> DeletedJobs { get; } = [];

    public Task<HeldAnswer> AskHeld(HeldAsk ask, CancellationToken cancel)
    {
        Check();
        var refusal = ask.Upload is not null ? NoSpace : ask.Attempt is not null ? NoRecord : null;
        if (refusal is null && ask is { Attempt: { } attempt, Files: { } files }) Recorded[attempt] = files;
        if (refusal is null && ask is { Attempt: { } ended, Outputs: { } outputs }) Recorded[ended] = outputs;
        var deleted = DeletedJobs.Intersect(ask.Jobs ?? []).Select(job => new DeletedJob(job, "deleted by ada"));
        return Task.FromResult(new HeldAnswer { Refusal = refusal, Deleted = [.. deleted] });
    }

    public Task<bool> Has(string sha256, Residency? residency, CancellationToken cancel)
    {
        Interlocked.Increment(ref _asked);
        Check();
        return Task.FromResult(Artifacts.ContainsKey(sha256));
    }

    public Func<CheckpointIndex, CheckpointIndex>? ChangeIndex { get; set; }

    /// <summary>The rank of each upload for the first member of a gang.</summary>
    public ConcurrentBag<int> UploadsForFirst { get; } = [];

    public void Clear()
    {
        Artifacts.Clear();
        _folders = new();
    }

    public Task<FolderChanges> ReportFolder(AttemptId attempt, FolderReport report, CancellationToken cancel)
    {
        if (report.Uploaded is not null) UploadsForFirst.Add(attempt.Task.Index);
        var start = (attempt.Task with { Index = 0 }, Epoch.None, attempt.Number);
        var own = new ExchangeFolders(start, attempt.Task.Index, report.Changes ?? FolderChanges.None);
        lock (_logs) return Task.FromResult(_folders.Take(own, default));
    }

    public Task<ArtifactRef> PutCheckpoint(byte[] index, Residency? residency, CancellationToken cancel)
    {
        if (ChangeIndex is { } change)
        {
            index = AgentJson.ToBytes(change(AgentJson.Read<CheckpointIndex>(Encoding.UTF8.GetString(index))!));
        }

        Interlocked.Increment(ref _asked);
        Check();
        var sha256 = Convert.ToHexStringLower(SHA256.HashData(index));
        if (Artifacts.TryAdd(sha256, index)) Interlocked.Add(ref _sentBytes, index.Length);
        Residencies[sha256] = residency;
        return Task.FromResult(new ArtifactRef("checkpoint.json", Region, sha256, index.Length));
    }

    public async Task<ArtifactRef> Put(string name, string path, Residency? residency, CancellationToken cancel)
    {
        Interlocked.Increment(ref _asked);
        Check();
        WhilePut?.Invoke();
        await Gate.WaitAsync(cancel);
        if (Slow)
        {
            _slowPut.TrySetResult();
            await Task.Delay(Timeout.Infinite, cancel);
        }
        var bytes = await File.ReadAllBytesAsync(path, cancel);
        var sha256 = Convert.ToHexStringLower(SHA256.HashData(bytes));
        if (Artifacts.TryAdd(sha256, bytes)) Interlocked.Add(ref _sentBytes, bytes.Length);
        Residencies[sha256] = residency;
        return new ArtifactRef(name, Region, sha256, bytes.Length);
    }

    /// <summary>Signs one object of a store.</summary>
    public Func<StoredObject, Task<SignedInput>>? Sign { get; set; }

    public ConcurrentBag<string> Copied { get; } = [];

    public async Task<IReadOnlyList<SignedInput>> SignInputs(
        AttemptId attempt, IReadOnlyList<StoredObject> objects, CancellationToken cancel) =>
        await Task.WhenAll(objects.Select(Sign!)).WaitAsync(cancel);

    public async Task CopyInput(AttemptId attempt, StoredObject stored, string path, CancellationToken cancel) =>
        Copied.Add(await File.ReadAllTextAsync(path, cancel));

    public Exception? FetchFails { get; set; }

    public async Task Fetch(string sha256, RegionId from, string path, CancellationToken cancel)
    {
        Check();
        if (File.Exists(path)) return;
        Interlocked.Increment(ref _fetched);
        if (FetchFails is { } failure) throw failure;
        if (!Artifacts.TryGetValue(sha256, out var bytes)) throw new FileNotFoundException($"Nobody has {sha256}.");
        await File.WriteAllBytesAsync(path, bytes, cancel);
    }

    /// <summary>What never comes reads as so many '_'.</summary>
    public Task<long> AppendLog(AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, bool afterGap, CancellationToken cancel)
    {
        Check();
        var log = _logs.GetOrAdd(attempt, _ => new MemoryStream());
        lock (log)
        {
            if (afterGap && offset > log.Length)
            {
                log.Position = log.Length;
                log.Write(Encoding.ASCII.GetBytes(new string('_', (int)(offset - log.Length))));
            }

            var skip = log.Length - offset;
            if (skip >= 0 && skip < bytes.Length)
            {
                log.Position = log.Length;
                log.Write(bytes.Span[(int)skip..]);
            }
            return Task.FromResult(log.Length);
        }
    }

    public Task<long?> LogKeepsAtMost(AttemptId attempt, CancellationToken cancel)
    {
        Check();
        return Task.FromResult(_logs.ContainsKey(attempt) ? KeepsAtMost : null);
    }

    public Task<long> LogLength(AttemptId attempt, CancellationToken cancel)
    {
        Check();
        return Task.FromResult(_logs.TryGetValue(attempt, out var log) ? log.Length : 0);
    }

    public Task CompleteLog(AttemptId attempt, CancellationToken cancel)
    {
        Check();
        _complete[attempt] = true;
        return Task.CompletedTask;
    }

    private void Check()
    {
        if (!Away) return;
        Interlocked.Increment(ref _unanswered);
        throw new StoreUnavailableException("the region is away", unknown: true);
    }
}
