using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Regions.Space;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Silo.Tests;

public sealed class DiskWatchTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _dropped = new();
    private readonly List<long> _told = [];
    private readonly DiskWatch _watch;
    private long _free;
    private int _drops;
    private Reply _reply = Ack.Done;

    public DiskWatchTests() => _watch = new(_time, NullLogger<DiskWatch>.Instance)
    {
        ReadDisk = () => new(_free, 1000, 100, 50),
        Drop = _ =>
        {
            _drops++;
            return _dropped.Task;
        },
        CountTeams = _ => Task.FromException<ImmutableArray<(TenantId, long)>>(new IOException("No answer.")),
        Tell = (reading, _) =>
        {
            _told.Add(reading.Disk.FreeBytes);
            return Task.FromResult(_reply);
        },
    };

    public void Dispose() => _watch.Dispose();

    [Fact]
    public async Task Ample_space_is_told_until_the_region_has_heard_it_and_nothing_is_dropped()
    {
        _reply = new Busy(TimeSpan.Zero);
        await Read(900);
        _reply = Ack.Done;
        await Read(800, 700, 150);

        Assert.Equal([900, 800], _told);
        Assert.Equal(0, _drops);
    }

    [Fact]
    public async Task Nobody_is_held_while_the_first_drop_may_still_help()
    {
        await Read(900, 90, 90, 400);

        Assert.Equal([900], _told);
        Assert.Equal(1, _drops);
    }

    [Fact]
    public async Task The_last_of_the_space_does_not_wait_for_the_drop()
    {
        await Read(90, 40);

        Assert.Equal([40], _told);
    }

    [Fact]
    public async Task Space_counts_as_freed_once_it_stays_free()
    {
        _dropped.SetResult();

        await Read(90, 900, 900, 90, 900, 900, 900, 900);
        Assert.Equal([90], _told);
        await Read(900);
        Assert.Equal([90, 900], _told);
    }

    private async Task Read(params long[] readings)
    {
        foreach (var free in readings)
        {
            _free = free;
            _time.Advance(TimeSpan.FromSeconds(1));
            await _watch.Look(TestContext.Current.CancellationToken);
        }
    }
}
