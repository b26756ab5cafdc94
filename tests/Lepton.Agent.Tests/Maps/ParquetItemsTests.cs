using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Lepton.Agent.Data;
using Lepton.Agent.Maps.Tables;
using Lepton.Linux;
using Lepton.Model;
using ParquetSharp;

namespace Lepton.Agent.Tests.Maps;

/// <summary>The Python SDK's tests compare the types of Parquet with pyarrow.</summary>
public sealed class ParquetItemsTests : IDisposable
{
    private const int MiB = 1 << 20;

    /// <summary>It stands for a crash, as .NET survives a SIGSEGV or SIGABRT that another process sends.</summary>
    private const int SigSys = 31;

    private readonly string _path = Path.GetTempFileName();
    private readonly List<string> _opened = [];
    private readonly DecoderProcess _decoder = new(256 * MiB);
    private readonly ParquetItems _items;

    public ParquetItemsTests() => _items = new(new(MapItems.Parquet), _decoder);

    public void Dispose()
    {
        _items.Dispose();
        File.Delete(_path);
    }

    [Fact]
    public async Task Only_the_row_group_of_an_item_is_loaded_and_not_by_root()
    {
        var file = WriteIds();
        await Open("year=1/a", "year=2/a");
        _opened.Clear();

        Assert.Equal("""{"Id":777,"year":2}""", await Row(1_777));
        Assert.Equal((2_000, "year=2/a"), (_items.Count.Total, Assert.Single(_opened)));
        Assert.Equal(Enumerable.Range(1_777, 223), Enumerable.Range(0, 2_000).Where(_items.IsLoaded));
        Assert.DoesNotMatch(@"(?m)^Uid:.*\b0\b", await File.ReadAllTextAsync($"/proc/{_decoder.Pid}/status"));

        // A half-done map of 0.4.0 continues only with the digest of that version.
        var footer = SHA256.HashData(file.AsSpan()[^(8 + BitConverter.ToInt32(file, file.Length - 8))..^8]);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData([.. footer, .. footer])), _items.Count.Digest);
    }

    [Fact, IntegrationTier]
    public async Task A_bucket_sends_only_the_footer_and_the_row_groups_that_are_read()
    {
        var file = Write(how => how.DisableDictionary(), [.. Enumerable.Range(0, 4 * MiB).Chunk(MiB / 4)]);
        using var bucket = new Bucket(file);
        using var http = new HttpMessageInvoker(bucket);
        var stored = new Download("rows", file.Length, (_, _) => Task.FromResult("http://127.0.0.1/rows"));
        var table = new TableFile("rows", block =>
        {
            var download = new RangedDownload(http).Sparse(stored, _path, block);
            return new(FileCalls.OpenToRead(_path), download);
        });
        await _items.Open([table], default);

        foreach (var row in new[] { 3_000_000, 7 }) Assert.Equal($$"""{"Id":{{row}}}""", await Row(row));
        Assert.InRange(bucket.SentBytes, 1, file.Length / 2);
    }

    [Theory, IntegrationTier]
    [InlineData("empty", "no Parquet file")]
    [InlineData("cut", "no Parquet file")]
    [InlineData("footer", "damaged")]
    [InlineData("page header", "column 'Id'")]
    [InlineData("value", "checksum")]
    public async Task A_damaged_file_is_named(string part, string says)
    {
        var (whole, nested) = (WriteIds(), Enumerable.Repeat((byte)0xfc, MiB).ToArray());
        byte[] damaged = part switch
        {
            "empty" => [],
            "cut" => whole[..^1],
            "footer" => [.. "PAR1"u8, .. nested, 0, 0, 0x10, 0, .. "PAR1"u8],
            "page header" => [.. "PAR1"u8, .. nested, .. whole],
            _ => [.. whole[..500], (byte)~whole[500], .. whole[501..]],
        };
        await File.WriteAllBytesAsync(_path, damaged);

        Assert.Matches($"^rows: .*{says}", await Refusal());
    }

    [Theory, IntegrationTier]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_row_group_beyond_the_limit_is_read_in_any_order_and_few_rows_stay(bool hasDictionary)
    {
        string[] texts = [.. "abc".Select(letter => new string(letter, MiB / 4))];
        Write(
            how => (hasDictionary ? how : how.DisableDictionary()).WriteBatchSize(1).Compression(Compression.Zstd),
            [Enumerable.Range(0, 1_600).Select(row => texts[row % 3]).ToArray()]);
        await Open("rows");

        foreach (var row in Enumerable.Range(1_500, 100).Append(7))
        {
            Assert.Equal($$"""{"Id":"{{texts[row % 3]}}"}""", await Row(row));
        }

        Assert.InRange(Enumerable.Range(0, 1_600).Count(_items.IsLoaded), 1, 40);
    }

    [Fact, IntegrationTier]
    public async Task A_page_beyond_the_limit_is_refused()
    {
        Write(how => how.DisableDictionary().Compression(Compression.Zstd), [new[] { new byte[260 * MiB] }]);

        Assert.StartsWith("rows: decoding it takes over 256 MiB", await Refusal());
    }

    [Theory, IntegrationTier]
    [InlineData(SigSys, typeof(InvalidDataException))]
    [InlineData(Native.SigKill, typeof(IOException))]
    public async Task A_crash_fails_the_map_and_a_kill_only_the_attempt(int signal, Type failure)
    {
        WriteIds();
        await Open("rows");
        using var decoder = Process.GetProcessById(_decoder.Pid);
        Native.Kill(_decoder.Pid, signal);
        await decoder.WaitForExitAsync();

        Assert.Contains($"code {128 + signal}", (await Assert.ThrowsAsync(failure, () => Row(0))).Message);
    }

    private byte[] WriteIds() => Write(how => how.EnablePageChecksum(), [.. Enumerable.Range(0, 1_000).Chunk(500)]);

    private byte[] Write<T>(Func<WriterPropertiesBuilder, WriterPropertiesBuilder> set, T[][] groups)
    {
        using var builder = new WriterPropertiesBuilder();
        using var properties = set(builder.DisableStatistics()).Build();
        using var file = new ParquetFileWriter(_path, [new Column<T>("Id")], properties);
        foreach (var values in groups)
        {
            using var group = file.AppendRowGroup();
            using var column = group.NextColumn().LogicalWriter<T>(bufferLength: 16);
            column.WriteBatch(values);
        }

        file.Close();
        return File.ReadAllBytes(_path);
    }

    private Task Open(params string[] names) => _items.Open(
        Array.ConvertAll(names, name => new TableFile(name, _ =>
        {
            _opened.Add(name);
            return new(File.OpenHandle(_path));
        })),
        default);

    private async Task<string> Row(int index)
    {
        await _items.Load(index, default);
        return System.Text.Encoding.UTF8.GetString(_items.Read(index));
    }

    private async Task<string> Refusal() => (await Assert.ThrowsAsync<InvalidDataException>(async () =>
    {
        await Open("rows");
        await Row(0);
    })).Message;

    private sealed class Bucket(byte[] file) : HttpMessageHandler
    {
        private int _sent;

        public int SentBytes => _sent;

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var range = request.Headers.Range!.Ranges.Single();
            var (first, last) = ((int)range.From!, (int)range.To!);
            Interlocked.Add(ref _sent, last + 1 - first);
            var content = new ByteArrayContent(file[first..(last + 1)]);
            content.Headers.ContentRange = new(first, last, file.Length);
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.PartialContent) { Content = content });
        }
    }
}
