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
    [InlineData("utf-8", "\n", false)]
    [InlineData("utf-8", "\r\n", true)]
    [InlineData("utf-8", "\r", false)]
    [InlineData("utf-16", "\r\n", false)]
    [InlineData("utf-16BE", "\n", true)]
    public void Lines_are_the_same_however_the_file_was_saved(string name, string end, bool isPacked)
    {
        string[] lines = ["größe \"1\"", new('x', 200_000), " \\ 😀"];
        var encoding = Encoding.GetEncoding(name);
        byte[] text = [.. encoding.Preamble, .. encoding.GetBytes($"{lines[0]}{end}{end}{lines[1]}{end}{lines[2]}")];
        var file = new MemoryStream();
        using (var writer = isPacked ? new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true) : null)
        {
            (writer ?? (Stream)file).Write(text);
        }

        file.Position = 0;
        var items = ItemReader.Read(file, MapItems.Lines);
        Assert.Equal(lines, items.Select(item => JsonSerializer.Deserialize<string>(item.Span)));
    }

    [Theory]
    [InlineData("1\n\n{oops}\n", "line 3 is not JSON")]
    [InlineData("1\n\"größe\"\n", "line 2 is not UTF-8")]
    [InlineData("{\"a\": NaN}", "JSON has no NaN")]
    [InlineData("[-Infinity]", "JSON has no Infinity")]
    [InlineData("PAR1\u0015\u0004", "a Parquet file")]
    [InlineData("PK\u0003\u0004", "workbook")]
    public void A_line_that_cannot_be_read_is_named(string text, string says)
    {
        var items = ItemReader.Read(new MemoryStream(Encoding.Latin1.GetBytes(text)), MapItems.JsonLines);

        Assert.Contains(says, Assert.Throws<InvalidDataException>(() => items.Count()).Message);
    }

    [Fact]
    public void A_gzip_file_is_refused_wherever_it_is_cut()
    {
        var file = new MemoryStream();
        using (var packed = new GZipStream(file, CompressionLevel.Optimal)) packed.Write("one\ntwo\nthree\n"u8);
        byte[] whole = file.ToArray(), twice = [.. whole, .. whole];

        Assert.Equal(6, ItemReader.Read(new MemoryStream(twice), MapItems.Lines).Count());
        foreach (var cut in Enumerable.Range(2, whole.Length - 2).SelectMany(at => new[] { at, whole.Length + at }))
        {
            var items = ItemReader.Read(new MemoryStream(twice[..cut]), MapItems.Lines);
            Assert.Contains("gzip file is truncated", Assert.Throws<InvalidDataException>(() => items.Count()).Message);
        }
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
}
