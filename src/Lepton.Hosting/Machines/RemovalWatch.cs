using System.Net;
using System.Net.Http.Json;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>Asks the other regions whether one was removed. Any of them may know it first.</summary>
internal sealed partial class RemovalWatch(
    RegionIdentity identity, RegionDirectory directory, MachineHttp machines, TimeProvider time, ILogger<RemovalWatch> log) : BackgroundService
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var others = new Dictionary<Uri, HttpClient>();      // regions come and go
        try
        {
            using var timer = new PeriodicTimer(s_every, time);
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                foreach (var region in directory.All.Where(region => region.Region != directory.Self && !others.ContainsKey(region.Http)))
                {
                    others.Add(region.Http, machines.NewClient(RegionHttp.NewHandler(), region.Http, s_patience));
                }

                await Task.WhenAll(others.Values.Select(other => Ask(other, stoppingToken)));
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The silo goes down.
        }
        finally
        {
            foreach (var other in others.Values) other.Dispose();
        }
    }

    private async Task Ask(HttpClient other, CancellationToken cancel)
    {
        try
        {
            var (removals, organisation) = (identity.Removals, identity.Organisation);
            var after = organisation is null ? removals.Number : 0;
            using var answer = await other.GetAsync($"{JoinRoutes.Removed}?after={after}", cancel);
            if (answer.StatusCode != HttpStatusCode.OK) return;
            var said = await answer.Content.ReadFromJsonAsync(RemovalJson.Default.SignedRemovals, cancel);
            if (said is null) return;
            var isSigned = organisation is null
                ? removals.Take(said)
                : removals.Merge(said, organisation, time.GetUtcNow());
            if (!isSigned) LogForged(other.BaseAddress!);
        }
        catch (Exception silent) when (silent is HttpRequestException or IOException or System.Text.Json.JsonException || (silent is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            // That a region does not answer is said elsewhere, and it is asked again.
        }
    }

    [LoggerMessage(
        1, LogLevel.Error,
        "{Region} reports removed regions, and the organisation's authority has not signed it: it is ignored.")]
    private partial void LogForged(Uri region);
}
