using System.Net;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>What a browser does for signing in: it keeps cookies, and goes where it is sent.</summary>
internal sealed class TestBrowser(Uri server, SocketsHttpHandler? network = null) : IDisposable
{
    private readonly HttpClient _http = new(AsBrowser(network ?? new SocketsHttpHandler()));

    public async Task<(int Status, string Body, Uri At)> Get(string path)
    {
        var at = new Uri(server, path);
        var wasElsewhere = false;
        for (var steps = 0; ; steps++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, at);
            request.Headers.Add("Accept", "text/html");
            wasElsewhere |= at.Authority != server.Authority;
            if (wasElsewhere) request.Headers.Add("Sec-Fetch-Site", "cross-site");
            using var answer = await _http.SendAsync(request);
            Assert.True(steps < 10, $"{at} leads nowhere");
            if (answer.Headers.Location is not { } next || (int)answer.StatusCode is < 300 or > 399) return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync(), at);
            at = new Uri(at, next);
        }
    }

    public async Task<(int Status, string Body, string? Location)> Post(string path, params (string Name, string Value)[] form)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(server, path))
        {
            Content = new FormUrlEncodedContent(form.Select(f => KeyValuePair.Create(f.Name, f.Value))),
        };
        request.Headers.Add("Origin", server.GetLeftPart(UriPartial.Authority));
        request.Headers.Add("Sec-Fetch-Site", "same-origin");
        using var answer = await _http.SendAsync(request);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync(), answer.Headers.Location?.ToString());
    }

    public void Dispose() => _http.Dispose();

    private static SocketsHttpHandler AsBrowser(SocketsHttpHandler network)
    {
        (network.AllowAutoRedirect, network.UseProxy, network.CookieContainer) = (false, false, new CookieContainer());
        return network;
    }
}
