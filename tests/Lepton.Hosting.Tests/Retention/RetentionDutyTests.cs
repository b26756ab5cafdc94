using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests;

/// <summary>Of several silos of a region one sweeps.</summary>
public sealed class RetentionDutyTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silo_sweeps_only_while_that_is_its_duty()
    {
        var (store, time, duty, options) = (new MemoryRegionStore(), new FakeTimeProvider(Some.Noon), new Duty(), new RetentionOptions());
        options.Jobs = TimeSpan.FromDays(7);
        await store.Write([Some.New(new StoredMachine(new HeldKeyRow { Job = Some.Job(), HeldFor = Some.Job("j2"), HeldAt = Some.Noon.AddDays(-30) }, []))], Cancel);
        using var service = new RetentionService(options, store, time, NullLogger<RetentionService>.Instance, duty: duty);
        await service.StartAsync(Cancel);

        // Asked a second time, it has left the first turn to another silo.
        while (duty.Asked < 2) await Tick();
        Assert.NotEmpty(await store.Scan(new RowScan("", false), Cancel).ToList());

        duty.IsMineNow = true;
        while ((await store.Scan(new RowScan("", false), Cancel).ToList()).Count > 0) await Tick();
        await service.StopAsync(Cancel);

        async Task Tick()
        {
            time.Advance(options.SweepEvery);
            await Task.Yield();
            Cancel.ThrowIfCancellationRequested();
        }
    }

    private sealed class Duty : IRegionDuty
    {
        private int _asked;

        public volatile bool IsMineNow;

        public int Asked => Volatile.Read(ref _asked);

        public bool IsMine => Interlocked.Increment(ref _asked) > 0 && IsMineNow;

        public int Lost => 0;
    }
}
