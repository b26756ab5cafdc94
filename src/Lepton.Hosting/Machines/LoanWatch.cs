using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>Asks the other regions whether they lend the organisation's authority to this one, or still do.</summary>
internal sealed partial class LoanWatch(
    RegionIdentity identity,
    JobHolders holders,
    RegionDirectory directory,
    MachineHttp machines,
    TimeProvider time,
    ILogger<LoanWatch> log,
    IRegionDuty? duty = null) : BackgroundService
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Uri, HttpClient> _others = [];
    private string? _said;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var borrower = new Borrower(identity);
        using var timer = new PeriodicTimer(s_every, time);
        try
        {
            while (!identity.OwnsAuthority && await timer.WaitForNextTickAsync(stoppingToken))
            {
                if (duty is { IsMine: false } || (await holders.Known()).Count == 0) continue;
                var request = borrower.Request();
                var others = directory.Regions.Where(region => region.Region != directory.Self).ToList();
                var offers = await Task.WhenAll(others.Select(region => Ask(region, request, stoppingToken)).ToList());
                foreach (var (region, offer) in others.Zip(offers))
                {
                    if (offer is not null) Take(borrower, region.Region.Value, offer);
                }
            }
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

    private void Take(Borrower borrower, string lender, LoanOffer offer)
    {
        try
        {
            var had = identity.Organisation is not null;
            borrower.Take(lender, offer);
            if (!had && identity.Organisation is not null) LogTaken(lender);
            if (had && identity.Organisation is null) LogDropped(lender);
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            if (_said != wrong.Message) LogUnusable(lender, _said = wrong.Message);
        }
    }

    private async Task<LoanOffer?> Ask(RegionEndpoint region, LoanRequest request, CancellationToken cancel)
    {
        if (!_others.TryGetValue(region.Http, out var http))
        {
            _others.Add(region.Http, http = machines.NewClient(RegionHttp.NewHandler(), region.Http, s_patience));
        }

        try
        {
            using var answer =
                await http.PostAsJsonAsync(LoanRequest.Route, request, LoanJson.Default.LoanRequest, cancel);
            return answer.StatusCode == HttpStatusCode.OK
                ? await answer.Content.ReadFromJsonAsync(LoanJson.Default.LoanOffer, cancel)
                : null;
        }
        catch (Exception silent) when (silent is HttpRequestException or IOException or JsonException
            || (silent is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            // That a region does not answer is said elsewhere, and it is asked again.
            return null;
        }
    }

    [LoggerMessage(1, LogLevel.Information, "This region has got the organisation's authority from {Lender}.")]
    private partial void LogTaken(string lender);

    [LoggerMessage(2, LogLevel.Information, "{Lender} lends the authority no longer: the copy here is deleted.")]
    private partial void LogDropped(string lender);

    [LoggerMessage(3, LogLevel.Error, "The authority that {Lender} lends cannot be kept: {Why}")]
    private partial void LogUnusable(string lender, string why);
}
