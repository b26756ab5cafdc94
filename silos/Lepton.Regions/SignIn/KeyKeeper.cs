using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions.SignIn;

/// <summary>
/// Keeps what this process knows of keys fresh: what another region has revoked counts here within a second or two.
/// </summary>
internal sealed class KeyKeeper(KeyBook keys, RegionKey own, RegionDirectory directory, IRegionGateway gateway, TimeProvider time)
    : BackgroundService
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_noteEvery = TimeSpan.FromMinutes(1);

    private readonly Address _access = Address.Access(directory.Self);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var noted = time.GetUtcNow();
        using var timer = new PeriodicTimer(s_every, time);
        do
        {
            if (own.Due is { } due && await gateway.Ask(_access, new AddKey(due), stoppingToken) is Ack) own.Known(due);
            await keys.Read(stoppingToken);
            if (time.GetUtcNow() - noted < s_noteEvery) continue;
            noted = time.GetUtcNow();
            if (keys.TakeUses() is { IsEmpty: false } uses) await gateway.Ask(_access, new NoteKeyUses(uses), stoppingToken);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }
}
