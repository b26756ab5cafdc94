using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>Asks the other regions for a newer record of the fleet. Any of them may have it first.</summary>
internal sealed partial class FleetNews(
    RegionIdentity identity,
    RegionDirectory directory,
    MachineHttp machines,
    TimeProvider time,
    ILogger<FleetNews> log) : BackgroundService
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Uri, HttpClient> _others = [];

    /// <summary>Tells the newest record to machines that have an older one.</summary>
    public static void Map(IEndpointRouteBuilder routes) => routes.MapGet(SignedFleet.Route, Newer);

    private static IResult Newer(RegionIdentity region, long after = 0) =>
        region.Fleet is { Signed: { } signed, Now.Number: var number } && number > after
            ? Results.Json(signed, FleetJson.Default.SignedFleet)
            : Results.NoContent();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            using var timer = new PeriodicTimer(s_every, time);
            do
            {
                var others = directory.All.Where(region => region.Region != directory.Self);
                await Task.WhenAll(others.Select(region => Ask(region, stoppingToken)).ToList());
            }
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The silo goes down.
        }
        finally
        {
            foreach (var other in _others.Values) other.Dispose();
        }
    }

    private async Task Ask(RegionEndpoint region, CancellationToken cancel)
    {
        if (!_others.TryGetValue(region.Http, out var http))
        {
            _others.Add(region.Http, http = machines.NewClient(RegionHttp.NewHandler(), region.Http, s_patience));
        }

        try
        {
            // A region with the authority reads every record, because an older one may have a change that it lacks.
            var organisation = identity.Organisation;
            var after = organisation is null ? identity.Fleet.Now.Number : 0;
            using var answer = await http.GetAsync($"{SignedFleet.Route}?after={after}", cancel);
            if (answer.StatusCode != HttpStatusCode.OK) return;
            var said = await answer.Content.ReadFromJsonAsync(FleetJson.Default.SignedFleet, cancel);
            if (said is null) return;
            var isSigned = organisation is null ? identity.Fleet.Take(said) : identity.Fleet.Merge(said, organisation);
            if (!isSigned) LogForged(region.Region.Value);
        }
        catch (Exception silent) when (silent is HttpRequestException or IOException or UnauthorizedAccessException
            || silent is JsonException
            || (silent is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            // That a region does not answer is said elsewhere, and it is asked again.
        }
    }

    [LoggerMessage(
        1,
        LogLevel.Error,
        "{Region} has a record of the fleet that the organisation's authority has not signed: it is ignored.")]
    private partial void LogForged(string region);
}
