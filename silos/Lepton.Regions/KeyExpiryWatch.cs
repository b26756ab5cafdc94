using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions;

/// <summary>Warns webhooks of API keys that are about to expire. A restart repeats a warning under its id.</summary>
internal sealed class KeyExpiryWatch(
    IReadOnlyList<WebhookEntry> webhooks,
    RegionSettings settings,
    IRegionGateway gateway,
    IWebhookCaller caller,
    TimeProvider time,
    IRegionDuty? duty = null) : BackgroundService
{
    private readonly HashSet<CallWarningWebhook> _delivered = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMinutes(1), time);
        await using var stop = stoppingToken.Register(pace.Dispose);
        while (await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            if (duty is { IsMine: false } || !webhooks.Any(hook => hook.KeyExpiry)) continue;
            var reply = await gateway.Ask(Address.Access(settings.Region), new AskKeys(0), stoppingToken);
            if (reply is not KeysKnown known) continue;
            var due = Due(known.Keys.OrEmpty()).ToList();
            _delivered.IntersectWith(due);
            foreach (var call in due.Where(call => !_delivered.Contains(call)))
            {
                if (await caller.Deliver(call) is not Busy) _delivered.Add(call);
            }
        }
    }

    private IEnumerable<CallWarningWebhook> Due(IEnumerable<ApiKey> keys) =>
        from key in keys
        let at = key.WarnedAt(time.GetUtcNow())
        where at is not null
        from hook in webhooks
        where hook.KeyExpiry
        let text = $"API key {key.Name} of team {key.Team} is in use, and valid only until {key.ExpiresAt:u}."
        select new CallWarningWebhook(hook.Name, key.Team, "key.expiring", key.Name, text, at.Value);
}
