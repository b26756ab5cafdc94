using System.Collections.Concurrent;
using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Kit;

/// <summary>Remembers what was reported of attempts, and lets tests wait for it.</summary>
internal sealed class Reports : IAttemptReports
{
    private readonly ConcurrentDictionary<AttemptId, TaskCompletionSource<DateTimeOffset>> _started = [];
    private readonly ConcurrentDictionary<AttemptId, TaskCompletionSource<AttemptEnd>> _ended = [];
    private readonly ConcurrentDictionary<AttemptId, ImmutableArray<MetricValue>> _metrics = [];
    private readonly ConcurrentDictionary<AttemptId, ImmutableArray<KeptCheckpoint>> _saved = [];

    public int Ends => _ended.Values.Count(e => e.Task.IsCompleted);

    public void Started(AttemptId attempt, DateTimeOffset at) => Start(attempt).TrySetResult(at);

    public void Reported(AttemptId attempt, ImmutableArray<MetricValue> metrics) => _metrics[attempt] = metrics;

    public void Saved(AttemptId attempt, KeptCheckpoint checkpoint) =>
        _saved.AddOrUpdate(attempt, [checkpoint], (_, before) => before.Add(checkpoint));

    public IReadOnlyList<KeptCheckpoint> Checkpoints(AttemptId attempt) => _saved.GetValueOrDefault(attempt, []);

    public ConcurrentQueue<(AttemptId Attempt, DateTimeOffset Since)> Pauses { get; } = [];

    public void Paused(AttemptId attempt, DateTimeOffset since) => Pauses.Enqueue((attempt, since));

    public ConcurrentDictionary<AttemptId, bool> Readiness { get; } = [];

    public void Ready(AttemptId attempt, bool isReady) => Readiness[attempt] = isReady;

    public ConcurrentDictionary<AttemptId, FetchProgress?> Progress { get; } = [];

    public void Fetches(AttemptId attempt, FetchProgress? progress) => Progress[attempt] = progress;

    public ConcurrentQueue<ProgramExit> Exits { get; } = [];

    public void Released(AttemptId attempt, ProgramExit exit) => Exits.Enqueue(exit);

    public ConcurrentQueue<CompletedSave> Saves { get; } = [];

    public void SaveCompleted(AttemptId attempt, CompletedSave save) => Saves.Enqueue(save);

    public CheckpointProblem? Problem { get; private set; }

    public SetEnd? Change { get; private set; }

    public void Saving(AttemptId attempt, SaveReport? report) => (Problem, Change) = (report?.Problem, report?.Change);

    public PrefetchState? Prefetch { get; private set; }

    public void Prefetched(PrefetchState state) => Prefetch = state;

    public ConcurrentQueue<AttemptId> NeedingGrace { get; } = [];

    public void NeedsGrace(AttemptId attempt) => NeedingGrace.Enqueue(attempt);

    public ConcurrentQueue<AttemptActivity> Activity { get; } = [];

    public void Observed(AttemptId attempt, AttemptActivity activity) => Activity.Enqueue(activity);

    public void Ended(AttemptId attempt, AttemptEnd end) => End(attempt).TrySetResult(end);

    public Task<DateTimeOffset> HasStarted(AttemptId attempt) => Within.Limit(Start(attempt).Task, $"the start of {attempt}");

    public Task<AttemptEnd> HasEnded(AttemptId attempt) => Within.Limit(End(attempt).Task, $"the end of {attempt}");

    public bool IsEnded(AttemptId attempt) => End(attempt).Task.IsCompleted;

    public ImmutableArray<MetricValue> Metrics(AttemptId attempt) => _metrics.GetValueOrDefault(attempt, []);

    private TaskCompletionSource<DateTimeOffset> Start(AttemptId attempt) => _started.GetOrAdd(attempt, _ => New<DateTimeOffset>());

    private TaskCompletionSource<AttemptEnd> End(AttemptId attempt) => _ended.GetOrAdd(attempt, _ => New<AttemptEnd>());

    private static TaskCompletionSource<T> New<T>() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
