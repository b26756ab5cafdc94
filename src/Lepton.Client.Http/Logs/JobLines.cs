using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Lepton.Client;

/// <summary>The lines of all tasks of a job as one stream. Whoever reads slowly makes it wait, and nothing is lost.</summary>
internal static class JobLines
{
    /// <summary>Tasks that are followed at one time; the next one begins when one of them ends.</summary>
    private const int AtATime = 256;

    private const int Ahead = 1000;

    public static async IAsyncEnumerable<LogLine> Of(JobHandle job, TimeProvider time, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var lines = Channel.CreateBounded<LogLine>(Ahead);
        var filling = Fill(lines.Writer, job, time, stop.Token);
        try
        {
            await foreach (var line in lines.Reader.ReadAllAsync(cancel)) yield return line;
        }
        finally
        {
            await stop.CancelAsync();
            await filling;
        }
    }

    private static async Task Fill(ChannelWriter<LogLine> lines, JobHandle job, TimeProvider time, CancellationToken cancel)
    {
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = cancel };
            await Parallel.ForEachAsync(job.StartedTasksAsync(time, cancel), options, async (task, stop) =>
            {
                await foreach (var line in new TaskHandle(job.Lepton, task.Id).LinesAsync(time: time, cancel: stop)) await lines.WriteAsync(line, stop);
            });
            lines.Complete();
        }
        catch (Exception failure)       // whoever reads the lines meets it at their end
        {
            lines.Complete(failure);
        }
    }
}
