using System.Formats.Tar;
using System.Net;
using System.Security.Cryptography;
using Lepton.Client.Tests.Http;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Client.Tests.Maps;

public sealed class LeptonMapsTests : IDisposable
{
    private static readonly MapFunction<int, int> s_square = new("square");
    private static readonly MapOptions s_other = new() { Spec = new("night") { Run = new() { Command = ["work"] } } };

    private readonly ScriptedServer _server = new();
    private readonly HttpLepton _lepton;

    public LeptonMapsTests() =>
        _lepton = new(new HttpClient(_server) { BaseAddress = new("http://127.0.0.1/") }, new ImpatientTime());

    private TaskGroup Submitted
    {
        get
        {
            var read = SpecReader.Read(_server.Asked[^1].Body!, SpecFormat.Json, SpecContext.None);
            Assert.Empty(read.Errors);
            return Assert.Single(read.Spec!.Groups);
        }
    }

    [Fact]
    public async Task Uploads_the_items_as_lines_also_over_a_connection_that_breaks()
    {
        _server.ThenVersion().Then(HttpStatusCode.NotFound, "").ThenBreak(HttpRequestError.ResponseEnded)
            .Then(HttpStatusCode.OK, "{}").ThenVersion().ThenAccepted();
        (string, double)[] items = [("a\nb", 1), ("c", double.NaN)];

        var map = await _lepton.MapAsync(new MapFunction<(string, double), int>("f"), items, s_other);

        var lines = "{\"item1\":\"a\\nb\",\"item2\":1}\n{\"item1\":\"c\",\"item2\":\"NaN\"}\n"u8;
        var sha256 = Convert.ToHexStringLower(SHA256.HashData(lines));
        Assert.Equal((HttpMethod.Put, $"/data/artifacts/{sha256}"), (_server.Asked[3].Method, _server.Asked[3].Path));
        Assert.Equal(_server.Asked[2], _server.Asked[3]);
        Assert.Contains($"\"jsonLines\":\"artifact:{sha256}\"", _server.Asked[^1].Body);
        Assert.Equal(("us-east.01A", "f"), (map.Job.Id, Submitted.Name));
    }

    [Fact]
    public async Task Names_a_table_with_its_columns()
    {
        _server.ThenVersion().ThenAccepted();

        await _lepton.MapRowsAsync(s_square, MapTable.Parquet("s3://corpus/rows/", "id"), s_other);

        Assert.Contains("""{"parquet":"s3://corpus/rows/","columns":["id"],""", _server.Asked[^1].Body);
    }

    [Fact]
    public async Task Names_the_options_of_CSV()
    {
        _server.ThenVersion().ThenAccepted();
        var table = MapTable.Csv("s3://corpus/*.csv", "id").WithSeparator('\t').WithEmptyRows();

        await _lepton.MapRowsAsync(s_square, table, s_other);

        Assert.Contains("""["id"],"separator":"tab","keepEmptyRows":true""", _server.Asked[^1].Body);
    }

    [Fact]
    public async Task Puts_its_options_into_the_spec()
    {
        var minute = TimeSpan.FromMinutes(1);
        _server.ThenVersion().ThenAccepted();

        await _lepton.MapAsync(s_square, 100, s_other with
        {
            Workers = 3, Batch = 10, Retries = 2, Timeout = minute, Resources = new() { Cpus = 2 },
        });

        Assert.Contains(
            """{"count":100,"workers":{"min":3,"max":3},"batch":10,"retries":2,"timeout":"60s","channel":"pipes"}""",
            _server.Asked[^1].Body);
        Assert.Equal(("square", 3), (Submitted.Name, Submitted.Count));
        Assert.Equal(2000, Submitted.Template.Demand.Capacity.MilliCpu);
    }

    [Fact]
    public async Task Maps_the_objects_below_a_prefix()
    {
        _server.ThenVersion().ThenAccepted();

        await _lepton.MapAsync(new MapFunction<MapObject, int>("f"), "s3://corpus/books/", s_other);

        Assert.Contains("\"objects\":\"s3://corpus/books/\"", _server.Asked[^1].Body);
        Assert.Equal("f", Submitted.Name);
    }

    [Fact]
    public async Task Refuses_to_send_a_program_that_would_not_serve()
    {
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => _lepton.MapAsync(s_square, 1));

        Assert.Contains("RunMapWorkerAsync", refused.Message);
        Assert.Empty(_server.Asked);
    }

    [Fact]
    public async Task Sends_no_items_to_a_region_outside_the_residency()
    {
        const string Check = """{"kind":"Task","name":"n","tasks":1,"groups":[],"spec":"","residency":["eu-west"]}""";
        _server.Then(HttpStatusCode.OK, Check).ThenVersion("us-east");
        var options = s_other with { Spec = s_other.Spec! with { Placement = new() { Residency = ["eu"] } } };

        var refused = await Assert.ThrowsAsync<LeptonException>(() => _lepton.MapAsync(s_square, [1, 2], options));

        Assert.Equal((ProblemCodes.ResidencyForbids, 2), (refused.Code, _server.Asked.Count));
    }

    [Fact]
    public async Task A_refused_upload_has_the_reason_of_the_store()
    {
        _server.ThenVersion().Then(HttpStatusCode.NotFound, "")
            .Then(HttpStatusCode.BadRequest, """{"detail":"It is too large."}""", "application/problem+json");

        var refused = await Assert.ThrowsAsync<LeptonException>(() => _lepton.MapAsync(s_square, [1, 2], s_other));

        Assert.EndsWith("It is too large.", refused.Message);
    }

    [Fact]
    public async Task Packs_a_folder_to_the_same_bytes_and_without_hidden_files()
    {
        var folder = Directory.CreateTempSubdirectory("lepton-own-");
        await File.WriteAllTextAsync(Path.Combine(folder.CreateSubdirectory("lib").FullName, "a.dll"), "code");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "empty"), "");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, ".env"), "private");
        using MemoryStream first = new(), second = new();

        await OwnProgram.Pack(folder.FullName, first, null, default);
        await OwnProgram.Pack(folder.FullName, second, null, default);
        folder.Delete(recursive: true);

        Assert.Equal(first.ToArray(), second.ToArray());
        using var tar = new TarReader(new MemoryStream(first.ToArray()));
        var entries = Enumerable.Range(0, 3).Select(_ => tar.GetNextEntry()).OfType<TarEntry>();
        Assert.Equal([("empty", 0), ("lib/a.dll", 4L)], entries.Select(entry => (entry.Name, entry.Length)));
    }

    [Fact]
    public void A_program_travels_without_credentials_unless_a_rule_includes_them()
    {
        var folder = Directory.CreateTempSubdirectory("lepton-own-");
        folder.CreateSubdirectory(".aws");
        foreach (var name in (string[])["a.dll", ".env", ".netrc", ".aws/credentials", "site.pfx", "test.pfx"])
        {
            File.WriteAllText(Path.Combine(folder.FullName, name), "x");
        }

        File.WriteAllText(Path.Combine(folder.FullName, "tls.key"), "-----BEGIN PRIVATE KEY-----");
        File.WriteAllText(Path.Combine(folder.FullName, ".leptonignore"), "!.netrc\n!test.*");
        var program = new ProgramFiles(folder.FullName);
        var found = program.Find().Select(file => file.Name).Order(StringComparer.Ordinal).ToList();
        folder.Delete(recursive: true);

        Assert.Equal([".netrc", "a.dll", "test.pfx"], found);
        Assert.StartsWith("credentials are not uploaded: .aws/credentials, .env, site.pfx, tls.key. ", program.Note);
    }

    public void Dispose() => _server.Dispose();
}
