using System.Net;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Api.Tests.Endpoints;

public sealed class OutputTests
{
    private const string Id = "us-east.01AAA/0";

    private static async Task<ApiServer> With(string name, string content)
    {
        var server = await ApiServer.Start();
        server.Lepton.Outputs[(Id, name)] = Encoding.UTF8.GetBytes(content);
        return server;
    }

    [Fact]
    public async Task Gives_a_file_as_data_that_a_browser_saves()
    {
        await using var server = await With("logs/page.html", "<script>");
        var (response, body) = await server.Get($"/api/v1/tasks/{Id}/outputs/logs/page.html");
        Assert.Equal((HttpStatusCode.OK, "<script>"), (response.StatusCode, body));
        Assert.Equal("application/octet-stream", response.Content.Headers.ContentType?.MediaType);
        Assert.Equal(("attachment", "page.html"), (response.Content.Headers.ContentDisposition?.DispositionType, response.Content.Headers.ContentDisposition?.FileName));
        Assert.Equal("nosniff", response.Headers.GetValues("X-Content-Type-Options").Single());
    }

    [Fact]
    public async Task Gives_a_part_and_refuses_one_behind_the_end()
    {
        await using var server = await With("a", "0123456789");
        var (response, body) = await server.Ask(HttpMethod.Get, $"/api/v1/tasks/{Id}/outputs/a", and: r => r.Headers.Add("Range", "bytes=2-4"));
        Assert.Equal((HttpStatusCode.PartialContent, "234"), (response.StatusCode, body));
        await server.Refused(HttpMethod.Get, $"/api/v1/tasks/{Id}/outputs/a", 416, ProblemCodes.BadParameter, and: r => r.Headers.Add("Range", "bytes=20-"));
    }

    [Fact]
    public async Task A_file_that_has_left_its_node_before_the_first_read_is_to_be_asked_for_again()
    {
        await using var server = await With("a", new string('x', 5000));
        server.Lepton.OutputWay = _ => new Moved(5000);

        var (response, body) = await server.Get($"/api/v1/tasks/{Id}/outputs/a");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Contains(ProblemCodes.RegionUnreachable, body, StringComparison.Ordinal);
        Assert.NotNull(response.Headers.RetryAfter);
        Assert.Null(response.Content.Headers.ContentDisposition);
    }

    private sealed class Moved(int length) : MemoryStream(new byte[length])
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            throw new HttpRequestException("404 (Not Found)");
    }

    [Theory]
    [InlineData("model.zip")]
    [InlineData("a b/ü/100% sure?.txt")]
    [InlineData("a%2Fb")]
    [InlineData("back\\slash")]
    [InlineData("line\nbreak")]
    [InlineData("x#y&z=+;:\"'")]
    [InlineData("...")]
    public async Task The_client_reads_a_file_of_any_name_from_any_place(string name)
    {
        await using var server = await With(name, "0123456789");
        await using var whole = await server.Client.OpenOutputAsync(Id, name);
        Assert.Equal(("0123456789", 10L), (await new StreamReader(whole.Content).ReadToEndAsync(), whole.SizeBytes));
        await using var rest = await server.Client.OpenOutputAsync(Id, name, 7);
        Assert.Equal(("789", 10L, whole.Sha256), (await new StreamReader(rest.Content).ReadToEndAsync(), rest.SizeBytes, rest.Sha256));
    }

    [Fact]
    public async Task Says_that_there_is_none_of_that_name()
    {
        await using var server = await With("a", "");
        Assert.Equal(ProblemCodes.NotFound, (await Assert.ThrowsAsync<LeptonException>(() => server.Client.OpenOutputAsync(Id, "b"))).Code);
    }
}
