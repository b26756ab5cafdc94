using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>Uploads leave space for the database, on a real disk of 8 MiB.</summary>
[Collection("small disk")]
[IntegrationTier]
public sealed class DiskReserveTests : IDisposable
{
    private const int Little = 100 << 10;

    private readonly string _root;
    private readonly FileArtifactStore _store;

    public DiskReserveTests()
    {
        var disk = Environment.GetEnvironmentVariable("LEPTON_SMALL_DISK");
        Assert.SkipWhen(disk is null, "LEPTON_SMALL_DISK names no file system. Run infra/test.sh --all as root.");
        _root = Path.Combine(disk, "reserve");
        _store = Stores.Artifacts(new ArtifactOptions { Root = _root }, new RegionDirectory(Some.Region, []));
    }

    private IncomingFiles Incoming => _store.Local.Incoming!;

    private long Free => new DriveInfo(_root).AvailableFreeSpace;

    public void Dispose()
    {
        _store.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Of_two_uploads_that_fit_only_alone_the_second_is_refused_before_its_first_byte()
    {
        var size = Free * 3 / 5;
        var first = Incoming.Open("first", size);

        var refusal = Assert.Throws<StoreUnavailableException>(() => Incoming.Open("second", size));

        Assert.Contains("give the region a bucket", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_root, "second*", SearchOption.AllDirectories));
        await Fill(first);
        Assert.Empty(first.Missing);
    }

    [Fact]
    public void A_ranged_upload_leaves_the_reserve()
    {
        File.WriteAllBytes(Path.Combine(_root, "filler"), new byte[Free / 2]);

        Assert.Throws<StoreUnavailableException>(() => Incoming.Open("large", Free - Little));
    }

    [Fact]
    public void A_file_larger_than_the_disk_is_refused_for_good() =>
        Assert.Throws<InvalidDataException>(() => Incoming.Open("huge", 1L << 30));

    [Fact]
    public async Task An_upload_of_unknown_size_leaves_the_reserve()
    {
        await using var writer = _store.Local.BeginPut();

        await Assert.ThrowsAsync<StoreUnavailableException>(async () =>
        {
            while (Free > Little) await writer.Write(new byte[Little], TestContext.Current.CancellationToken);
        });

        Assert.InRange(Free, 4 * Little, 6 * Little);
    }

    [Fact]
    public async Task Ranges_wait_while_the_reserve_is_in_use()
    {
        var (file, filler) = (Incoming.Open("begun", Little / 2), Path.Combine(_root, "filler"));
        File.WriteAllBytes(filler, new byte[Free - Little]);

        await Assert.ThrowsAsync<StoreUnavailableException>(() => Fill(file));

        File.Delete(filler);
        await Fill(file);
        Assert.Empty(file.Missing);
    }

    private static Task Fill(IncomingFile file) => file.Fill(0, buffer => Task.FromResult(buffer.Length));
}
