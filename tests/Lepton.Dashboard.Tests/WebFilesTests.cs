using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Lepton.Api;
using Lepton.Client;
using Lepton.EndToEnd.Tests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Lepton.Dashboard.Tests;

/// <summary>Not beside a fleet and a browser that start: those leave this process next to no time.</summary>
[Collection("browser")]
public sealed partial class WebFilesTests
{
    private static readonly byte[] s_notBuilt = "<h1>not built</h1>"u8.ToArray();

    [Fact]
    public async Task Without_pages_says_how_to_build_them()
    {
        var http = await Ask(new WebFiles([], s_notBuilt).Index);
        Assert.Equal((200, "<h1>not built</h1>"), (http.Response.StatusCode, Body(http)));
        Assert.Equal("no-store", http.Response.Headers.CacheControl);
    }

    [Fact]
    public async Task Page_runs_only_what_the_server_itself_has_sent()
    {
        var http = await Ask(Files(("index.html", "<p>page</p>")).Index);
        Assert.Equal("<p>page</p>", Body(http));
        var policy = http.Response.Headers.ContentSecurityPolicy.ToString();
        Assert.Contains("default-src 'none'; script-src 'self'; style-src 'self'", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sends_packed_files_as_they_are_to_whoever_takes_them_and_nothing_to_whoever_has_them()
    {
        var files = Files(("assets/a.js", "let a;"));
        var packed = await Ask(http => files.Send(http, "assets/a.js"), ("Accept-Encoding", "br, gzip"));
        Assert.Equal("gzip", packed.Response.Headers.ContentEncoding.ToString());
        Assert.Equal("text/javascript; charset=utf-8", packed.Response.ContentType);
        Assert.Contains("immutable", packed.Response.Headers.CacheControl.ToString(), StringComparison.Ordinal);

        var plain = await Ask(http => files.Send(http, "assets/a.js"));
        Assert.Equal("let a;", Body(plain));

        var known = await Ask(
            http => files.Send(http, "assets/a.js"), ("If-None-Match", plain.Response.Headers.ETag.ToString()));
        Assert.Equal((304, ""), (known.Response.StatusCode, Body(known)));
        Assert.Equal(404, (await Ask(http => files.Send(http, "assets/b.js"))).Response.StatusCode);
    }

    [Fact]
    [IntegrationTier]
    public async Task Leaves_unknown_addresses_and_the_api_alone()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<ILepton>(new HttpLepton(new HttpClient()));
        builder.Services.AddLeptonApi();
        await using var app = builder.Build();
        app.MapLeptonApi();
        app.MapLeptonDashboard();
        await app.StartAsync(TestContext.Current.CancellationToken);
        using var http = HttpLepton.NewHttpClient(new Uri(app.Urls.First()), Fleet.Patience);

        async Task<(int Status, string? Type)> Get(string path)
        {
            using var response = await http.GetAsync(
                new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
            return ((int)response.StatusCode, response.Content.Headers.ContentType?.MediaType);
        }

        foreach (var page in new[] { "/", "/tasks", "/tasks/us-east.01J/3", "/jobs/us-east.01J", "/grains/node/us-east/n01" })
        {
            Assert.Equal((200, "text/html"), await Get(page));
        }

        Assert.Equal((404, "application/problem+json"), await Get("/api/v1/nothing"));
        Assert.Equal(404, (await Get("/nothing")).Status);
        Assert.DoesNotContain("/topology", await http.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative), TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    /// <summary>What a browser fetches before it shows anything, packed as it is sent.</summary>
    [Fact]
    public async Task First_page_is_small()
    {
        var index = await Ask(WebFiles.Embedded.Index, ("Accept-Encoding", "gzip"));
        Assert.SkipWhen(index.Response.Headers.ContentEncoding != "gzip", "The pages are not built: the build says why.");
        var page = await Ask(WebFiles.Embedded.Index);
        var bytes = index.Response.Body.Length;
        foreach (Match asset in AssetRegex().Matches(Body(page)))
        {
            var file = await Ask(http => WebFiles.Embedded.Send(http, asset.Value), ("Accept-Encoding", "gzip"));
            Assert.Equal(200, file.Response.StatusCode);
            bytes += file.Response.Body.Length;
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"first_load_bytes {bytes}");
        Assert.InRange(bytes, 50_000, 300_000);
    }

    [GeneratedRegex(@"assets/[\w.-]+")]
    private static partial Regex AssetRegex();

    private static WebFiles Files(params (string Name, string Text)[] files) =>
        new(files.Select(f => KeyValuePair.Create(f.Name, Packed(f.Text))), s_notBuilt);

    private static byte[] Packed(string text)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest)) gzip.Write(Encoding.UTF8.GetBytes(text));
        return packed.ToArray();
    }

    private static async Task<HttpContext> Ask(RequestDelegate answer, params (string Name, string Value)[] headers)
    {
        var http = new DefaultHttpContext();
        http.Response.Body = new MemoryStream();
        foreach (var (name, value) in headers) http.Request.Headers[name] = value;
        await answer(http);
        return http;
    }

    private static string Body(HttpContext http) =>
        Encoding.UTF8.GetString(((MemoryStream)http.Response.Body).ToArray());
}
