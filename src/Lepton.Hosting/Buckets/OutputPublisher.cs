using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>
/// Gives the outputs of an accepted attempt their final names. What its node has uploaded is copied inside the store,
/// and all others are uploaded from the region's artifacts. Doing it twice changes nothing.
/// </summary>
internal sealed partial class OutputPublisher(
    RegionBuckets buckets, IArtifactStore artifacts, TimeProvider time, ILogger<OutputPublisher> log)
    : IOutputPublisher, IDisposable
{
    private const int FilesAtATime = 8;

    private static readonly TimeSpan s_giveUpAfter = TimeSpan.FromHours(24);
    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<TaskId, Lazy<Task<(string? Why, bool MayPass)>>> _running = [];
    private readonly CancellationTokenSource _closing = new();

    /// <summary>Each large upload holds a part in memory.</summary>
    private readonly SemaphoreSlim _largeUploads = new(4);

    public Task<Reply> Publish(TaskRow task, string prefix) =>
        Answer(task.Task, task.EndedAt!.Value, prefix, () => PublishOutputs(task, prefix));

    public Task<Reply> Publish(JobRow job, MapState map, PublishOutputs order, IAsyncEnumerable<RangeResults> ranges)
    {
        var root = ObjectUri.Parse(order.Prefix)!.Value;
        var endedAt = map.Samples.OrEmpty() is [.., var last] ? last.At : job.SubmittedAt;
        return Answer(order.Task, endedAt, order.Prefix, async () =>
        {
            var bucket = StoreOf(job.Spec.Tenant, root, ResultParts.NameOf(0));
            if ((await bucket.Conduct(_closing.Token)).Failure is { } failure) throw new StoreRefusedException(failure);
            await _largeUploads.WaitAsync(_closing.Token);
            try
            {
                var parts = new ResultParts(artifacts, bucket.Store, root);
                await parts.Write(ranges, map.Items!.Total, _closing.Token);
            }
            finally
            {
                _largeUploads.Release();
            }
        });
    }

    private async Task<Reply> Answer(TaskId task, DateTimeOffset endedAt, string prefix, Func<Task> publish)
    {
        // A grain waits only seconds for an answer, so the work goes on between its questions.
        var work = _running.GetOrAdd(task, _ => new(() => Task.Run(() => Try(publish)))).Value;
        if (!await TaskWait.EndsWithin(work, s_answerWithin, time)) return new Busy(s_answerWithin / 10);
        _running.TryRemove(task, out _);
        var ((why, mayPass), since) = (await work, time.GetUtcNow() - endedAt);
        if (why is not null) LogFailed(task, why);
        return mayPass && since < s_giveUpAfter
            ? new Busy(TimeSpan.FromTicks(Math.Clamp(since.Ticks / 4, s_answerWithin.Ticks, s_longestPause.Ticks)))
            : new Publication(prefix, why);
    }

    /// <remarks>What fails here is left to the <see cref="UploadSweep"/> of the region that took the upload.</remarks>
    public Task Clear(TaskRow task, string prefix) => TaskWait.EndsWithin(
        Task.Run(async () =>
        {
            var staging = OutputPlaces.Staging(ObjectUri.Parse(prefix)!.Value, task.Task);
            if (buckets.Writable(task.Tenant, staging)?.Store is not { } store) return;
            var uris = store.List(staging, _closing.Token).Select(left => ObjectUri.Parse(left.Uri)!.Value);
            Task all = Parallel.ForEachAsync(
                uris.Where(staging.Holds), Options, async (uri, cancel) => await store.Delete(uri, cancel));
            await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }),
        s_answerWithin,
        time);

    /// <remarks>The source is not disposed, because a copy may still read its token.</remarks>
    public void Dispose() => _closing.Cancel();

    private ParallelOptions Options =>
        new() { MaxDegreeOfParallelism = FilesAtATime, CancellationToken = _closing.Token };

    private async Task PublishOutputs(TaskRow task, string prefix)
    {
        var (root, outputs) = (ObjectUri.Parse(prefix)!.Value, task.Current!.End!.Artifacts.OrEmpty());
        if (OutputList.In(outputs) is { } list)
        {
            await using var content = await artifacts.Fetch(list, _closing.Token);
            outputs = await OutputList.Read(content, _closing.Token);
        }

        // All names are checked before the first is written.
        var stores = outputs.Where(one => one is { IsFile: true, IsUndeclared: false })
            .Select(one => (Output: one, Store: StoreOf(task.Tenant, root, one.Name))).ToList();
        var staging = OutputPlaces.Staging(root, new AttemptId(task.Task, task.Current.Number));
        await Parallel.ForEachAsync(stores, Options, async (one, cancel) => await Publish(
            one.Output, one.Store, staging.Below(one.Output.Name), root.Below(one.Output.Name), cancel));
    }

    private static async Task<(string? Why, bool MayPass)> Try(Func<Task> publish)
    {
        try
        {
            await publish();
            return (null, false);
        }
        catch (Exception passing) when (passing is StoreUnavailableException or WrongContentException
            or WrongPartException or OperationCanceledException)
        {
            return (passing.Message, true);
        }
        catch (Exception final) when (final is StoreRefusedException or InvalidDataException or IOException
            or KeyNotFoundException or ArgumentException)
        {
            return (final.Message, false);
        }
    }

    private CheckedStore StoreOf(TenantId team, ObjectUri root, string name) => !OutputPlaces.Takes(root, name)
        ? throw new InvalidDataException($"The name '{name.ReplaceLineEndings("?")}' cannot be a key. Rename the file.")
        : buckets.Writable(team, root.Below(name))
            ?? throw new InvalidDataException($"Team {team} may not write {root.Below(name)} in this region.");

    private async Task Publish(
        ArtifactRef output, CheckedStore bucket, ObjectUri staged, ObjectUri target, CancellationToken cancel)
    {
        var (conduct, store) = (await bucket.Conduct(cancel), bucket.Store);
        if (conduct.Failure is { } failure) throw new StoreRefusedException(failure);
        var mayBeStaged = output.SizeBytes >= UploadParts.DirectFrom && conduct.CanCopy(output.SizeBytes)
            && buckets.Holding(staged) == bucket;
        if (mayBeStaged && await store.Find(staged, cancel) is { } source && source.SizeBytes == output.SizeBytes)
        {
            await store.Copy(source, target, cancel);
        }
        else
        {
            await Upload(output, store, target, cancel);
        }

        if ((await store.Find(target, cancel))?.SizeBytes != output.SizeBytes)
        {
            throw new StoreUnavailableException($"The store does not hold {target} as it was written.", unknown: false);
        }
    }

    private async Task Upload(ArtifactRef output, IWritableStore store, ObjectUri target, CancellationToken cancel)
    {
        var turn = output.SizeBytes >= UploadParts.DirectFrom ? _largeUploads : null;
        if (turn is not null) await turn.WaitAsync(cancel);
        try
        {
            await using var content = await artifacts.Fetch(output, cancel);
            if (content.Length != output.SizeBytes) throw new InvalidDataException($"{target} has another size.");
            await store.Upload(target, content, output.SizeBytes, cancel);
        }
        finally
        {
            turn?.Release();
        }
    }

    [LoggerMessage(LogLevel.Warning, "The outputs of {Task} are not published. {Why}")]
    private partial void LogFailed(TaskId task, string why);
}
