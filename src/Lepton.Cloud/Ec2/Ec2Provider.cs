using System.Collections.Immutable;
using Amazon;
using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.Runtime;
using Lepton.Model;
using SpotPrice = Lepton.Model.SpotPrice;

namespace Lepton.Cloud.Ec2;

/// <summary>Rents instances of Amazon EC2 from a launch template.</summary>
internal sealed class Ec2Provider(Ec2Account account) : IMachineProvider, IDisposable
{
    /// <summary>The SDK's chain may ask a metadata service, so it is asked only at the first use.</summary>
    private readonly Lazy<AmazonEC2Client> _client = new(() => Connect(account), LazyThreadSafetyMode.PublicationOnly);

    private readonly LaunchRateLimit _rate = new();

    private readonly Ec2Prices _prices = new();

    public async Task<ProviderAnswer> Launch(MachineOrder order, CancellationToken cancel)
    {
        while (_rate.Take(TimeSpan.FromMilliseconds(Environment.TickCount64)) is { } wait)
        {
            await Task.Delay(wait, cancel);
        }

        try
        {
            var launched = await _client.Value.RunInstancesAsync(Ec2Requests.Run(account, order), cancel);
            return launched.Reservation?.Instances is [var instance, ..]
                ? Launched(instance)
                : new(ProviderOutcome.Unknown, "EC2 answered the launch without an instance.");
        }
        catch (AmazonServiceException used) when (used.ErrorCode == Ec2Errors.TokenUsed)
        {
            return await FindEarlier(order, cancel);
        }
        catch (AmazonServiceException failure)
        {
            return Told(failure, order.Agent.Redact);
        }
    }

    public async Task<Reply> List(PoolScope scope, CancellationToken cancel)
    {
        try
        {
            return ListOf(scope, await Describe(scope, null, cancel));
        }
        catch (AmazonServiceException failure)
        {
            return Told(failure, text => text);
        }
    }

    public Task<ImmutableArray<SpotPrice>> SpotPrices(
        IReadOnlyList<string> types, DateTimeOffset now, CancellationToken cancel) =>
        _prices.Read(_client.Value, types, now, cancel);

    public async Task<ProviderAnswer> Terminate(PoolScope scope, string name, CancellationToken cancel)
    {
        try
        {
            var ids = (await Describe(scope, name, cancel)).Where(IsAlive).Select(found => found.InstanceId).ToList();
            if (ids.Count > 0) await _client.Value.TerminateInstancesAsync(new(ids), cancel);
            return new(ProviderOutcome.Ok);
        }
        catch (AmazonServiceException failure)
        {
            return Told(failure, text => text);
        }
    }

    public void Dispose()
    {
        if (_client.IsValueCreated) _client.Value.Dispose();
    }

    internal static MachineList ListOf(PoolScope scope, IEnumerable<Instance> instances)
    {
        var (alive, ended) = (new List<ListedMachine>(), new List<EndedMachine>());
        foreach (var instance in instances)
        {
            var name = instance.Tags?.Find(tag => tag.Key == Ec2Requests.NameTag)?.Value;
            if (name is null || !ListedMachines.IsName(name)) continue;
            if (IsAlive(instance))
            {
                var (type, zone) = (instance.InstanceType?.Value, instance.Placement?.AvailabilityZone);
                var isSpot = instance.InstanceLifecycle == InstanceLifecycleType.Spot;
                alive.Add(ListedMachines.Of(scope, name, instance.InstanceId, type, zone, isSpot));
            }
            else if (instance.StateReason is { Code.Length: > 0 } reason)
            {
                ended.Add(new(name, Ec2Errors.OfEnd(reason.Code, reason.Message)));
            }
        }

        return new([.. alive]) { Ended = [.. ended] };
    }

    private static AmazonEC2Client Connect(Ec2Account account)
    {
        // The SDK would send a launch again after a stock-out. The pool decides what is repeated.
        var config = new AmazonEC2Config { MaxErrorRetry = 0 };
        if (account.Endpoint is null) config.RegionEndpoint = RegionEndpoint.GetBySystemName(account.Region);
        else (config.ServiceURL, config.AuthenticationRegion) = (account.Endpoint, account.Region);
        return account.Keys is var (access, secret)
            ? new(new BasicAWSCredentials(access, secret), config)
            : new(config);
    }

    /// <summary>An instance that is shutting down never comes back, and costs nothing.</summary>
    private static bool IsAlive(Instance instance) =>
        instance.State?.Name?.Value is not ("terminated" or "shutting-down");

    private static ProviderAnswer Launched(Instance instance) => new(ProviderOutcome.Ok) { Id = instance.InstanceId };

    private static ProviderAnswer Told(AmazonServiceException failure, Func<string, string> redact) => new(
        Ec2Errors.OutcomeOf(failure.ErrorCode, failure.StatusCode),
        ProviderText.Line(redact($"{failure.ErrorCode ?? "EC2"}: {failure.Message}")));

    /// <summary>An earlier launch of this name had another invitation, which is still valid.</summary>
    private async Task<ProviderAnswer> FindEarlier(MachineOrder order, CancellationToken cancel)
    {
        try
        {
            return await Describe(order.Scope, order.Name, cancel) is [var instance, ..]
                ? Launched(instance)
                : new(ProviderOutcome.Unknown, "EC2 knows an earlier launch of it, and does not list it yet.");
        }
        catch (AmazonServiceException failure)
        {
            // A refused list says nothing about the launch.
            return Told(failure, text => text) with { Outcome = ProviderOutcome.Unknown };
        }
    }

    private async Task<List<Instance>> Describe(PoolScope scope, string? name, CancellationToken cancel)
    {
        var (request, found) = (Ec2Requests.Describe(scope, name), new List<Instance>());
        do
        {
            var page = await _client.Value.DescribeInstancesAsync(request, cancel);
            found.AddRange((page.Reservations ?? []).SelectMany(reservation => reservation.Instances ?? []));
            request.NextToken = page.NextToken;
        }
        while (!string.IsNullOrEmpty(request.NextToken));
        return found;
    }
}
