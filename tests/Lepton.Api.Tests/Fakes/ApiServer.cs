using System.Collections.Concurrent;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Lepton.Api;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Lepton.Fakes;

/// <summary>The real API on Kestrel, on a free loopback port, over a <see cref="FakeLepton"/>.</summary>
public sealed class ApiServer : IAsyncDisposable
{
    private readonly WebApplication _app;

    private ApiServer(WebApplication app, FakeLepton lepton)
    {
        _app = app;
        Lepton = lepton;
        Address = new Uri(app.Urls.First());
        Http = HttpLepton.NewHttpClient(Address, TimeSpan.FromMinutes(4));
        Client = new HttpLepton(Http);
    }

    public FakeLepton Lepton { get; }

    public Uri Address { get; }

    public HttpClient Http { get; }

    public HttpLepton Client { get; }

    /// <summary>What was stored under its hash; unpacked.</summary>
    public ConcurrentDictionary<string, byte[]> Artifacts { get; } = [];

    /// <summary>What each answer names as the other regions of the fleet; null: it has no such headers.</summary>
    public string? OtherRegions { get; set; }

    /// <summary>Says for each request whether its connection breaks.</summary>
    public Func<HttpRequest, bool>? IsLost { get; set; }

    /// <summary>The <c>Authorization</c> header of each request.</summary>
    public ConcurrentQueue<string> Tokens { get; } = [];

    /// <summary>Signals the stop of the host, without the limit after which Kestrel closes all connections.</summary>
    public void BeginStop() => _app.Lifetime.StopApplication();

    private Task AsRegion(HttpContext http, RequestDelegate next)
    {
        if (IsLost?.Invoke(http.Request) == true)
        {
            http.Abort();
            return Task.CompletedTask;
        }

        Tokens.Enqueue(http.Request.Headers.Authorization.ToString());
        if (OtherRegions is null) return next(http);
        http.Response.Headers[LeptonHeaders.Region] = Lepton.Version.Region;
        http.Response.Headers[LeptonHeaders.OtherRegions] = OtherRegions;
        return next(http);
    }

    private async Task<IResult> Artifact(string sha256, HttpRequest request)
    {
        if (HttpMethods.IsHead(request.Method)) return Artifacts.ContainsKey(sha256) ? Results.Ok() : Results.NotFound();
        using var content = new MemoryStream();
        await using (var body = new BrotliStream(request.Body, CompressionMode.Decompress)) await body.CopyToAsync(content);
        Artifacts[sha256] = content.ToArray();
        return Results.Json(new { sha256, sizeBytes = content.Length });
    }

    public static async Task<ApiServer> Start(string urls = "http://127.0.0.1:0")
    {
        var lepton = new FakeLepton();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(urls);
        builder.Services.AddSingleton<ILepton>(lepton);
        builder.Services.AddLeptonApi();
        var app = builder.Build();
        app.MapLeptonApi();
        ApiServer? server = null;
        app.Use((http, next) => server!.AsRegion(http, next));
        app.MapMethods("/data/artifacts/{sha256}", ["HEAD", "PUT"], (string sha256, HttpRequest request) => server!.Artifact(sha256, request))
            .ExcludeFromDescription();
        await app.StartAsync();
        return server = new ApiServer(app, lepton);
    }

    public async Task<(HttpResponseMessage Response, string Body)> Ask(HttpMethod method, string path, string? json = null, Action<HttpRequestMessage>? and = null)
    {
        using var request = new HttpRequestMessage(method, path);
        if (json is not null) request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        and?.Invoke(request);
        var response = await Http.SendAsync(request);
        return (response, await response.Content.ReadAsStringAsync());
    }

    public Task<(HttpResponseMessage Response, string Body)> Get(string path) => Ask(HttpMethod.Get, path);

    /// <summary>Sends, and checks that what comes is a whole error body of that status and code.</summary>
    public async Task<Problem> Refused(HttpMethod method, string path, int status, string code, string? json = null, Action<HttpRequestMessage>? and = null)
    {
        var (response, body) = await Ask(method, path, json, and);
        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        var problem = JsonSerializer.Deserialize(body, LeptonJson.Default.Problem)!;
        Assert.Equal(code, problem.Code);
        Assert.Equal(status, problem.Status);
        Assert.False(string.IsNullOrEmpty(problem.TraceId));
        Assert.NotEqual("", problem.Detail);
        return problem;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }
}
