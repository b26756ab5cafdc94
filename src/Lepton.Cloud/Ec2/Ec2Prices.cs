using System.Collections.Immutable;
using System.Globalization;
using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.Runtime;
using Lepton.Model;
using SpotPrice = Lepton.Model.SpotPrice;

namespace Lepton.Cloud.Ec2;

/// <summary>Reads the current spot prices of Linux instances, at most once in ten minutes.</summary>
internal sealed class Ec2Prices
{
    private static readonly TimeSpan s_every = TimeSpan.FromMinutes(10), s_within = TimeSpan.FromSeconds(5);

    private DateTimeOffset _next;
    private ImmutableArray<SpotPrice> _known;

    /// <summary>A failure keeps the prices that are known, because older roles may not read prices.</summary>
    public async Task<ImmutableArray<SpotPrice>> Read(
        IAmazonEC2 client, IReadOnlyList<string> types, DateTimeOffset now, CancellationToken cancel)
    {
        if (now < _next) return _known;
        _next = now + s_every;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_within);
        try
        {
            return _known = await Describe(client, types, now, limit.Token);
        }
        catch (Exception failure) when (failure is AmazonServiceException or AmazonClientException
            or HttpRequestException or IOException or TimeoutException or OperationCanceledException)
        {
            return _known;
        }
    }

    private static async Task<ImmutableArray<SpotPrice>> Describe(
        IAmazonEC2 client, IReadOnlyList<string> types, DateTimeOffset now, CancellationToken cancel)
    {
        // The answer begins with the prices that were in force at the start.
        var request = new DescribeSpotPriceHistoryRequest
        {
            InstanceTypes = [.. types], ProductDescriptions = ["Linux/UNIX"], StartTime = now.UtcDateTime,
        };
        var found = new List<Amazon.EC2.Model.SpotPrice>();
        do
        {
            var page = await client.DescribeSpotPriceHistoryAsync(request, cancel);
            found.AddRange(page.SpotPriceHistory ?? []);
            request.NextToken = page.NextToken;
        }
        while (!string.IsNullOrEmpty(request.NextToken));
        return ListedPrices.Of(found.OrderByDescending(one => one.Timestamp).Select(
            one => (one.InstanceType?.Value, (string?)one.AvailabilityZone, Usd(one.Price))));
    }

    private static double Usd(string? text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var usd) ? usd : 0;
}
