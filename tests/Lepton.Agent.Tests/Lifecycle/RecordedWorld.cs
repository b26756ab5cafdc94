using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Grants;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Lifecycle;

/// <summary>The region, the devices and the reports of an attempt. Calls at fixed points enter a timeline.</summary>
internal sealed class RecordedWorld(Timeline timeline, FakeRegionData data, Reports reports)
    : IRegionData, IAttemptDevices, IHeldDevices, IAttemptReports
{
    /// <summary>The map has no item left for a new worker.</summary>
    public bool IsDrained { get; set; }

    public Task<ArtifactRef> Put(string name, string path, Residency? residency, CancellationToken cancel) =>
        timeline.Record(() => data.Put(name, path, residency, cancel), $"Put {name}");

    public Task<ArtifactRef> PutCheckpoint(byte[] index, Residency? residency, CancellationToken cancel) =>
        timeline.Record(() => data.PutCheckpoint(index, residency, cancel));

    public Task Fetch(string sha256, RegionId from, string path, CancellationToken cancel) =>
        timeline.Record(() => data.Fetch(sha256, from, path, cancel));

    public Task<SortedDictionary<string, string>> Secrets(AttemptId attempt, CancellationToken cancel) =>
        timeline.Record(() => data.Secrets(attempt, cancel));

    public Task<ItemLeases> ExchangeItems(AttemptId attempt, ItemExchange exchange, CancellationToken cancel) =>
        timeline.Record(() => Task.FromResult(new ItemLeases([new(0, 1)], IsDrained)));

    public Task<bool> Has(string sha256, Residency? residency, CancellationToken cancel) =>
        data.Has(sha256, residency, cancel);

    public Task<long> AppendLog(
        AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, bool afterGap, CancellationToken cancel) =>
        data.AppendLog(attempt, offset, bytes, afterGap, cancel);

    public Task<long?> LogKeepsAtMost(AttemptId attempt, CancellationToken cancel) =>
        data.LogKeepsAtMost(attempt, cancel);

    public Task<long> LogLength(AttemptId attempt, CancellationToken cancel) => data.LogLength(attempt, cancel);

    public Task CompleteLog(AttemptId attempt, CancellationToken cancel) => data.CompleteLog(attempt, cancel);

    public IReadOnlyDictionary<string, string> Variables(Assignment assignment) =>
        timeline.Record(() => NoDevices.Instance.Variables(assignment));

    public ContainerDevices ForContainer(Assignment assignment) => ContainerDevices.None;

    public Task<string?> Refusal(Assignment assignment, CancellationToken cancel) =>
        timeline.Record(() => Task.FromResult<string?>(null));

    public IHeldDevices Hold(
        Assignment assignment,
        AttemptFolder folder,
        ProcessIdentity process,
        DateTimeOffset startedAt,
        Action<string> overrun) => timeline.Record(() => this);

    public Task<AttemptUsage?> Release(DateTimeOffset endedAt) =>
        timeline.Record(() => Task.FromResult<AttemptUsage?>(null));

    public void Started(AttemptId attempt, DateTimeOffset at) => timeline.Record(nameof(Started));

    public void Exited(AttemptId attempt) => timeline.Record(nameof(Exited));

    public void Ended(AttemptId attempt, AttemptEnd end)
    {
        timeline.Record(nameof(Ended));
        reports.Ended(attempt, end);
    }

    public void Reported(AttemptId attempt, ImmutableArray<MetricValue> metrics) => reports.Reported(attempt, metrics);

    public void Saved(AttemptId attempt, KeptCheckpoint checkpoint) => reports.Saved(attempt, checkpoint);

    public void Paused(AttemptId attempt, DateTimeOffset since) => reports.Paused(attempt, since);
}
