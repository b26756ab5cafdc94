using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

public sealed class AuditSweepTests : IAsyncDisposable
{
    private static readonly DateTimeOffset s_now = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TempFolder _folder = new();

    /// <summary>The store in memory would sort all rows for each batch of the sweep.</summary>
    private readonly SqliteRegionStore _store;

    public AuditSweepTests() => _store = new(new SqliteStoreOptions { Path = _folder["region.db"] }, Codecs.Machines);

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Removes_what_is_old()
    {
        await Write(100, TimeSpan.FromDays(1));
        await new RowSweep(_store, new RetentionOptions { Audit = TimeSpan.FromDays(30) }, new(new())).Run(s_now, default);
        Assert.Equal(30, await Left());
    }

    /// <summary>The newest stay.</summary>
    [Theory]
    [IntegrationTier]
    [InlineData(1_000)]
    [InlineData(12_000)]
    public async Task Removes_what_is_too_much(int most)
    {
        await Write(25_000, TimeSpan.FromSeconds(1));
        await new RowSweep(_store, new RetentionOptions { MaxAuditEntries = most }, new(new())).Run(s_now, default);
        Assert.Equal(most, await Left());
        Assert.NotNull(await _store.Read(AuditRow.Prefix + "00000001", default));
    }

    private async Task<long> Left() => (await _store.List(new RowList(AuditRow.Prefix, [], null, false, 1, null), default)).Total;

    private async Task Write(int count, TimeSpan apart) => await _store.Write(
        [.. Enumerable.Range(1, count).Select(i => new AuditRow
        {
            Id = $"{i:D8}", At = s_now - (apart * i), Outcome = AuditOutcome.Done, Who = "ada", Role = "admin", Team = "default",
            From = "127.0.0.1", Call = "CancelJob", Target = "x", Status = 202,
        }).Select(row => new RowWrite(row.Key, 0, new StoredMachine(row, [])))],
        default);
}
