using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Lepton.Contracts;
using Lepton.Grains;
using Lepton.Grains.Jobs;
using Lepton.Grains.Services;
using Lepton.Model;
using Lepton.Simulation.World;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Worlds.Playing;

/// <summary>Gives a gateway the grains that its commands need beside the state machines.</summary>
internal static class SimulatedGrains
{
    public static IGrainFactory Of(Disk disk)
    {
        var store = Proxy<IRegionStore>((method, arguments) => (method.Name, arguments[0]) switch
        {
            (nameof(IRegionStore.Read), string key) => new ValueTask<StoredRecord?>(disk.Read(key)),
            (nameof(IRegionStore.Scan), RowScan scan) => disk.Scan(scan.Prefix)
                .Where(record => !scan.LiveOnly || record.Value.Row.Index.Live).ToList().ToAsyncEnumerable(),
            (nameof(IRegionStore.Write), IReadOnlyList<RowWrite> batch) => new ValueTask<long[]?>(Write(disk, batch)),
            _ => throw new NotSupportedException($"The simulated store has no {method.Name}."),
        });
        return Proxy<IGrainFactory>((method, _) => method.GetGenericArguments()[0].Name switch
        {
            nameof(IRetryGrain) => new RetryGrain(WithoutSilo(store)),
            nameof(IServiceListGrain) => new ServiceListGrain(store),
            nameof(ITaskIndexGrain) => Proxy<ITaskIndexGrain>((_, with) => Find(disk, (TaskQuery)with[0]!)),
            nameof(IDataUseGrain) => Proxy<IDataUseGrain>((_, _) => Task.FromResult((Inputs(disk), true))),

            // Commands list jobs only to word their warnings.
            nameof(IQueryGrain) => Proxy<IQueryGrain>((_, _) => Task.FromResult(new JobPage([], null, 0))),
            var other => throw new NotSupportedException($"The simulator has no {other}."),
        });
    }

    private static Task<ImmutableArray<TaskRange>> Find(Disk disk, TaskQuery query)
    {
        var job = query.Job!.Value;
        var count = (disk.Read(JobRow.KeyOf(job))?.Value.Row as JobRow)?.Spec.TaskCount ?? 0;
        var found = Enumerable.Range(0, count).Where(index => query.Phases.Contains(
            (disk.Read(TaskRow.KeyOf(new(job, index)))?.Value.Row as TaskRow)?.Phase ?? TaskPhase.Pending));
        return Task.FromResult<ImmutableArray<TaskRange>>([.. found.Select(index => new TaskRange(index, 1))]);
    }

    /// <summary>A drop needs only the keys under which jobs have read a data set.</summary>
    private static ImmutableArray<InputUse> Inputs(Disk disk) =>
    [
        .. from job in disk.Scan("job/").Select(record => record.Value.Row).OfType<JobRow>()
           from input in job.Spec.Groups.SelectMany(step => step.Template.Inputs.OrEmpty()).Where(CachedInput.IsKept)
           select new InputUse(CachedInput.Of(input, job.Spec.Tenant).Key, job.Spec.Tenant, input, 1, default, []),
    ];

    private static long[]? Write(Disk disk, IReadOnlyList<RowWrite> batch)
    {
        if (batch.Any(row => (disk.Read(row.Key)?.ETag ?? 0) != row.ExpectedETag)) return null;
        foreach (var row in batch) disk.Put(row.Value!.Row);
        return [.. batch.Select(row => row.ExpectedETag + 1)];
    }

    /// <summary>The grain reaches no other. The rows of buddy jobs need that, so those do not answer.</summary>
    private static GrainSetup WithoutSilo(IRegionStore store) => new(
        store,
        Proxy<IRegionGateway>((_, _) => throw new TimeoutException("The simulator does not copy buddy jobs.")),
        new RegionSettings { Region = new("simulated"), Fleet = [] },
        TimeProvider.System,
        NullLogger<MachineGrain>.Instance);

    private static T Proxy<T>(Func<MethodInfo, object?[], object?> answer)
        where T : class
    {
        var proxy = DispatchProxy.Create<T, Answering>();
        ((Answering)(object)proxy).Answer = answer;
        return proxy;
    }

    [SuppressMessage("Performance", "CA1852", Justification = "Proxies derive from it.")]
    private class Answering : DispatchProxy
    {
        public Func<MethodInfo, object?[], object?>? Answer { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Answer!(targetMethod!, args!);
    }
}
