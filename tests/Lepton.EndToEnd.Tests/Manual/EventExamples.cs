using Lepton.Client;
using Microsoft.Extensions.Hosting;

namespace Lepton.EndToEnd.Tests.Manual;

/// <summary>The manual's examples of job events and of several gateways, word for word.</summary>
internal abstract class EventExamples
{
    public interface ICursors
    {
        Task<string?> ReadCursor();

        Task WriteCursor(string cursor);
    }

    /// <summary>It keeps what the examples print.</summary>
    public static StringWriter Console { get; } = new();

    public static async Task OneJob(ILepton lepton, JobHandle job, CancellationToken cancel)
    {
        await foreach (var e in lepton.WatchJobsAsync(new() { Job = job.Id }, cancel))
        {
            Console.WriteLine($"{e.Kind} {e.Name} {e.Attempt} {e.Cause}");
            if (e.Kind is JobEventKind.Succeeded or JobEventKind.Failed or JobEventKind.Cancelled) break;
        }
    }

    public static void SeveralGateways(HostApplicationBuilder builder, string key)
    {
        builder.Services.AddLeptonClient("us-east", "10.0.0.11:30001,10.0.0.12:30001", key, "authority.pem");
    }

    public async Task AllJobs(ILepton lepton, ICursors db, CancellationToken stoppingToken)
    {
        await foreach (var e in lepton.WatchJobsAsync(new() { After = await db.ReadCursor() }, stoppingToken))
        {
            if (e.Kind == JobEventKind.Gap) await CompareWith(lepton);
            else await Handle(e);
            await db.WriteCursor(e.Cursor);
        }
    }

    protected abstract Task CompareWith(ILepton lepton);

    protected abstract Task Handle(JobEvent e);
}
