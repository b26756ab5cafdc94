using System.Text;
using Lepton.Agent.Maps.Tables;
using Lepton.Model;
using Parquet.Serialization;

namespace Lepton.Agent.Tests.Maps;

/// <summary>The Python SDK's tests compare the types of Parquet with pyarrow.</summary>
public sealed class TableTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();
    private readonly List<string> _opened = [];

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData("utf-8", "id,text\n007,'größe, ''1''\n2'\n1234567890123456789,")]
    [InlineData("utf-8", "\uFEFF'id';'text'\r\n007;'größe, ''1''\n2'\r\n;\r\n\r\n1234567890123456789;''\r\n")]
    [InlineData("utf-8", "sep=|\r id |text||\r007|'größe, ''1''\n2'||\r1234567890123456789|||\r")]
    [InlineData("utf-16", "\uFEFF\r\nid\ttext\r\n007\t'größe, ''1''\n2'\r\n1234567890123456789\t\r\n")]
    public void Records_are_the_same_however_the_file_was_saved(string encoding, string text) => Assert.Equal(
        ["""{"id":"007","text":"größe, \"1\"\n2"}""", """{"id":"1234567890123456789","text":""}"""],
        Records(encoding, text));

    [Theory]
    [InlineData("a,b\n1,2\n3\n", "line 3 has 1 fields, and the header has 2")]
    [InlineData("a,b\n1,2,3\n", "line 2 has 3 fields")]
    [InlineData("a,b\n1,'open\n2,3\n", "line 2 has a quote")]
    [InlineData("a,b\n1,5' disk\n2,3' disk\n", "line 2 has a quote")]
    [InlineData("a,b\n1,größe\n", "line 2 is not UTF-8")]
    [InlineData("a,a\n1,2\n", "two columns have the name 'a'")]
    public void A_record_that_cannot_be_read_is_named(string text, string says) =>
        Assert.Contains(says, Assert.Throws<InvalidDataException>(() => Records("latin1", text)).Message);

    [Fact]
    public async Task Only_the_row_group_of_an_item_is_loaded()
    {
        await Write();
        using var items = await Open("year=1/a", "year=2/a");
        _opened.Clear();

        await items.Load(1_777, default);

        Assert.Equal("""{"Id":777,"year":2}""", Encoding.UTF8.GetString(items.Read(1_777)));
        Assert.Equal((2_000, "year=2/a"), (items.Count.Total, Assert.Single(_opened)));
        Assert.Equal(Enumerable.Range(1_500, 500), Enumerable.Range(0, 2_000).Where(items.IsLoaded));
    }

    [Fact]
    public async Task A_damaged_file_is_named_and_overflows_no_stack()
    {
        var whole = await Write();
        var nested = Enumerable.Repeat((byte)0xfc, 1 << 20).ToArray();
        byte[][] files =
        [
            [], whole[..^1], [.. "PAR1"u8, .. nested, 0, 0, 0x10, 0, .. "PAR1"u8], [.. "PAR1"u8, .. nested, .. whole],
        ];
        foreach (var content in files)
        {
            await File.WriteAllBytesAsync(_path, content);
            var wrong = await Assert.ThrowsAsync<InvalidDataException>(
                async () => await (await Open("rows")).Load(0, default));
            Assert.StartsWith("rows: ", wrong.Message);
        }
    }

    private static List<string> Records(string encoding, string text) =>
    [
        .. CsvRecords.Read(new MemoryStream(Encoding.GetEncoding(encoding).GetBytes(text.Replace('\'', '"'))), null)
            .Select(record => Encoding.UTF8.GetString(record.Span)),
    ];

    private async Task<byte[]> Write()
    {
        var rows = Enumerable.Range(0, 1_000).Select(id => new Numbered(id));
        await ParquetSerializer.SerializeAsync(rows, _path, new() { RowGroupSize = 500 });
        return await File.ReadAllBytesAsync(_path);
    }

    private Task<ParquetItems> Open(params string[] names) => ParquetItems.Open(
        new(MapItems.Parquet),
        Array.ConvertAll(names, name => new TableFile(name, _ =>
        {
            lock (_opened) _opened.Add(name);
            return new(File.OpenHandle(_path));
        })),
        default);

    private sealed record Numbered(int Id);
}
