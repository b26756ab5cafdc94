using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Lepton.Agent.Maps;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Tests.Maps;

public sealed class ItemReaderTests
{
    [Theory]
    [InlineData("utf-8", "\n", null)]
    [InlineData("utf-8", "\r\n", "gzip")]
    [InlineData("utf-8", "\n", "zstd")]
    [InlineData("utf-8", "\r", null)]
    [InlineData("utf-16", "\r\n", null)]
    [InlineData("utf-16BE", "\n", "gzip")]
    [InlineData("utf-16", "\r", "zstd")]
    public void Lines_are_the_same_however_the_file_was_saved(string name, string end, string? format)
    {
        string[] lines = ["größe \"1\"", new('x', 200_000), " \\ 😀"];
        var encoding = Encoding.GetEncoding(name);
        byte[] text = [.. encoding.Preamble, .. encoding.GetBytes($"{lines[0]}{end}{end}{lines[1]}{end}{lines[2]}")];

        var items = ItemReader.Read(new MemoryStream(format is null ? text : Packed(format, text)), MapItems.Lines);

        Assert.Equal(lines, items.Select(item => JsonSerializer.Deserialize<string>(item.Span)));
    }

    [Theory]
    [InlineData("1\n\n{oops}\n", "line 3 is not JSON")]
    [InlineData("1\n\"größe\"\n", "line 2 is not UTF-8")]
    [InlineData("{\"a\": NaN}", "JSON has no NaN")]
    [InlineData("[-Infinity]", "JSON has no Infinity")]
    [InlineData("PAR1\u0015\u0004", "a Parquet file")]
    [InlineData("PK\u0003\u0004", "workbook")]
    [InlineData("\u00fd7zXZ", "compressed by xz")]
    [InlineData("(\u00b5/\u00fd\0\u00a8\t\0\0A", "Compress it without --long")]
    public void A_line_that_cannot_be_read_is_named(string text, string says)
    {
        var items = ItemReader.Read(new MemoryStream(Encoding.Latin1.GetBytes(text)), MapItems.JsonLines);

        Assert.Contains(says, Assert.Throws<InvalidDataException>(() => items.Count()).Message);
    }

    /// <param name="mark">The length of the bytes that tell the format.</param>
    [Theory]
    [InlineData("gzip", 2)]
    [InlineData("zstd", 4)]
    public void A_compressed_file_is_refused_wherever_it_is_cut(string format, int mark)
    {
        byte[] whole = Packed(format, "one\ntwo\nthree\n"u8), twice = [.. whole, .. whole];

        Assert.Equal(6, ItemReader.Read(new MemoryStream(twice), MapItems.Lines).Count());
        var places = Enumerable.Range(mark, whole.Length - mark);
        foreach (var cut in places.SelectMany(at => new[] { at, whole.Length + at }))
        {
            var items = ItemReader.Read(new MemoryStream(twice[..cut]), MapItems.Lines);
            var refusal = Assert.Throws<InvalidDataException>(() => items.Count());
            Assert.Contains($"{format} file is truncated", refusal.Message);
        }
    }

    [Fact]
    public void A_zstd_file_may_begin_with_a_frame_to_skip()
    {
        byte[] file = [0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 9, .. Packed("zstd", "1\n2\n"u8)];

        var items = ItemReader.Read(new MemoryStream(file), MapItems.JsonLines);

        Assert.Equal(["1", "2"], items.Select(item => Encoding.UTF8.GetString(item.Span)));
    }

    [Fact]
    public async Task A_range_is_cut_from_its_file_and_a_short_file_is_refused()
    {
        var lines = Enumerable.Range(0, 30_000).Select(i => $"line {i}\n").ToList();
        var (file, part) = (Encoding.ASCII.GetBytes(string.Concat(lines)), new MemoryStream());
        var range = new RangeResults(0, 15_000, new("", new("us-east"), "", 0)) { Skip = 10_000 };

        await MapCalls.CopyLines(range, new MemoryStream(file), part, default);

        Assert.Equal(string.Concat(lines[10_000..25_000]), Encoding.ASCII.GetString(part.ToArray()));
        await Assert.ThrowsAsync<InvalidDataException>(
            () => MapCalls.CopyLines(range with { Skip = 20_000 }, new MemoryStream(file), Stream.Null, default));
    }

    private static byte[] Packed(string format, ReadOnlySpan<byte> text)
    {
        const CompressionLevel Level = CompressionLevel.Fastest;
        var file = new MemoryStream();
        using (Stream packed = format == "gzip" ? new GZipStream(file, Level) : new ZstandardStream(file, Level))
        {
            packed.Write(text);
        }

        return file.ToArray();
    }
}
