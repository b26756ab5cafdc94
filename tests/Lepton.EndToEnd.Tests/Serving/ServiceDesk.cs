using System.Collections.Concurrent;
using Lepton.Client.Wire;
using Lepton.EndToEnd.Tests.Answers;

namespace Lepton.EndToEnd.Tests.Serving;

/// <summary>Somebody who runs a small Python server as a service, and its callers.</summary>
internal sealed class ServiceDesk(IFleet fleet, string name) : IDisposable
{
    /// <summary>It says its version, region and process. /hold answers when a file is there.</summary>
    private const string Server = """
        import os, time, http.server

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                while self.path.startswith("/hold") and not os.path.exists(self.path.split("?")[1]):
                    time.sleep(0.02)
                text = "%s %s %d" % (os.environ["VERSION"], os.environ["LEPTON_REGION"], os.getpid())
                self.send_response(500 if os.environ["VERSION"] == "errors" else 200)
                self.send_header("Content-Length", len(text))
                self.end_headers()
                self.wfile.write(text.encode())

            def log_message(self, *words):
                pass

        print("version", os.environ["VERSION"])
        assert os.environ["VERSION"] != "bad"
        http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["LEPTON_PORT"])), Handler).serve_forever()
        """;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Fleet.Patience };

    public Desk Desk { get; } = new(fleet);

    public string Update { get; init; } = "{steady: 0s}";

    public Task<ServiceDetail> Status() => fleet.Client().GetServiceAsync(name);

    public Task Until(string what, Func<ServiceDetail, bool> holds) =>
        fleet.Eventually(what, async client => holds(await client.GetServiceAsync(name)));

    /// <summary>A region hears of a new service a moment after the one that took it.</summary>
    public Task UntilAnswer(string start, string address) =>
        fleet.Eventually($"'{start}' at {address}", async _ => (await Call(address: address)).StartsWith(start));

    public async Task<(int Exit, string Output, string Error)> Submit(string version, string fields, bool waits = true)
    {
        Directory.CreateDirectory(Desk.In("code"));
        await File.WriteAllTextAsync(Desk.In("code/server.py"), Server);
        await File.WriteAllTextAsync(Desk.In("service.yaml"), $$"""
            apiVersion: lepton.dev/v1
            kind: Service
            name: {{name}}
            files: code
            run: {command: [python3, server.py], env: {VERSION: "{{version}}"} }
            requests: {wait: 3m}
            update: {{Update}}
            {{fields}}
            """);
        return await Desk.Lepton(["submit", Desk.In("service.yaml"), .. waits ? ["--wait"] : (string[])[]]);
    }

    public async Task Deploy(string version, string fields)
    {
        var (exit, _, error) = await Submit(version, fields);
        Assert.True(exit == 0, error);
    }

    public async Task<string> Call(string path = "", string? address = null, string? body = null)
    {
        path = (address ?? $"{fleet.Server}services/default/{name}/") + path;
        using var answer = await (body is null ? _http.GetAsync(path) : _http.PostAsync(path, new StringContent(body)));
        var text = await answer.Content.ReadAsStringAsync();
        return answer.IsSuccessStatusCode ? text : $"failed {(int)answer.StatusCode} {text}";
    }

    /// <summary>
    /// Calls the service all the time while something is done, and returns the first words of the answers.
    /// </summary>
    public async Task<string[]> CallDuring(Func<Task> action)
    {
        var seen = new ConcurrentDictionary<string, bool>();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        await Note();
        var acting = action();
        while (!acting.IsCompleted && await pace.WaitForNextTickAsync()) await Task.WhenAll(Note(), Note());
        await acting;
        await Note();
        return [.. seen.Keys.Order()];

        async Task Note() =>
            seen[await Call() is var said && said.StartsWith("failed") ? said : said.Split(' ')[0]] = true;
    }

    public void Dispose()
    {
        _http.Dispose();
        Desk.Dispose();
    }
}
