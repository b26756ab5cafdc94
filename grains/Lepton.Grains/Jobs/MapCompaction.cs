using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Grains.Jobs;

/// <summary>Merges the ranges of a job's maps in the background. It runs on the scheduler of the job's grain.</summary>
internal sealed partial class MapCompaction(GrainSetup setup, IResultFiles files)
{
    private static readonly TimeSpan s_afterFailure = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, SegmentWriter> _writers = [];
    private JobRow? _newest;
    private Task _merging = Task.CompletedTask;

    /// <summary>The maps of this row are durable.</summary>
    public void Written(JobRow job)
    {
        _newest = job;
        if (_merging.IsCompleted) BackgroundTask.Observe(_merging = Merge());
    }

    private async Task Merge()
    {
        try
        {
            while (_newest!.Maps.OrEmpty().FirstOrDefault(map => WriterOf(map.Step).IsDue(map.Ranges)) is { } due)
            {
                var writer = WriterOf(due.Step);
                await Task.Run(() => writer.Merge(due.Ranges));
            }
        }
        catch (Exception failure) when (failure is StoreUnavailableException or RowsRefusedException
            or InvalidDataException or ObjectDisposedException)
        {
            LogNotMerged(setup.Log, _newest!.Job, failure.Message);
            await Task.Delay(s_afterFailure, setup.Clock);
        }
    }

    private SegmentWriter WriterOf(string step) => _writers.GetValueOrDefault(step)
        ?? (_writers[step] = new(setup.Store, files, _newest!, _newest!.Spec.Groups.First(g => g.Name == step).First));

    [LoggerMessage(LogLevel.Warning, "The results of {Job} are merged later: {Why}")]
    private static partial void LogNotMerged(ILogger log, JobId job, string why);
}
