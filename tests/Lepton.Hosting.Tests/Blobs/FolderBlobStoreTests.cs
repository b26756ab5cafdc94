using System.Formats.Tar;
using System.IO.Compression;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>The folder keeps the contract, in the format of 0.1.0.</summary>
public sealed class FolderBlobStoreTests : BlobStoreContract
{
    private readonly TempFolder _folder = new();

    public FolderBlobStoreTests() => Blobs = Open(_folder.Path);

    private protected override IBlobStore Blobs { get; }

    public override void Dispose()
    {
        _folder.Dispose();
        base.Dispose();
    }

    [Fact]
    public async Task Writes_the_files_that_backups_and_earlier_versions_expect()
    {
        await Put(Content);
        await NoteAll();
        await Blobs.Notes.UploadersSince(Some.Noon, Cancel);

        var blob = $"artifacts/{Hash[..2]}/{Hash[2..]}";
        string[] expected =
        [
            blob, $"{blob}.checkpoint", $"{blob}.teams/nlp", $"{blob}.within",
            "artifacts/brought/.since", $"artifacts/brought/n01/{Hash}",
        ];
        var files = Directory.EnumerateFiles(_folder.Path, "*", SearchOption.AllDirectories);
        Assert.Equal(expected.Order(), files.Select(file => Path.GetRelativePath(_folder.Path, file)).Order());
        Assert.Equal("us-east\n", await File.ReadAllTextAsync(_folder[$"{blob}.within"], Cancel));
        Assert.Equal(Some.Noon.UtcDateTime, File.GetLastWriteTimeUtc(_folder[blob]));
    }

    [Theory]
    [InlineData("0.1.0.data.tar.gz", 3)]
    [InlineData("0.2.0.data.tar.gz", 4)]
    [InlineData("0.3.0.data.tar.gz", 16)]
    [InlineData("0.4.0.data.tar.gz", 6)]
    [InlineData("0.5.0.data.tar.gz", 9)]
    [InlineData("0.6.0.data.tar.gz", 10)]
    public async Task Reads_the_folder_that_a_release_wrote(string archive, int count)
    {
        await using var packed = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "stores", archive));
        await using var tar = new GZipStream(packed, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _folder.Path, overwriteFiles: true, Cancel);

        var kept = Open(_folder["artifacts"]);

        var blobs = await kept.List(Cancel).ToList();
        Assert.Equal(count, blobs.Count);
        foreach (var hash in blobs.Select(blob => blob.Sha256))
        {
            Assert.Equal(hash, Stores.Hash(await Stores.ReadAll((await kept.Open(hash, 0, Cancel))!)));
            Assert.Equal([new TenantId("default")], await kept.Notes.Teams(hash, Cancel));
        }

        Assert.Equal([Some.Region], await kept.Notes.Regions(Stores.Hash("kept\n"u8.ToArray()), Cancel));
    }

    private static FolderBlobStore Open(string root) => new(new ArtifactOptions { Root = root }, TimeProvider.System);
}
