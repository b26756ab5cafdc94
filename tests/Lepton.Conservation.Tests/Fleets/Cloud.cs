using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Lepton.Tests.Shared;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>The provider of a pool. A machine that it terminates is gone at once, with its disk.</summary>
internal sealed class Cloud : IAsyncDisposable
{
    private readonly string _address = $"http://127.0.0.1:{ReservedPorts.Next()}/";
    private readonly HttpListener _listener = new();
    private readonly SmallFleet _fleet;
    private readonly Task _serving;

    public Cloud(SmallFleet fleet)
    {
        _fleet = fleet;
        _listener.Prefixes.Add(_address);
        _listener.Start();
        _serving = Serve();
    }

    /// <summary>The pool, as lines of a region file.</summary>
    public string Settings => $$"""
        pools:
          - name: rented
            provider: {command: curl, arguments: [-sS, --noproxy, '*', --data-binary, '@-', '{{_address}}']}
            max: 1
            idleFor: 3s
            listEvery: 5s
            labels: {site: rented}
            types: [{name: small, cpus: {{Machine.Cpus}}, memory: 4GiB, usdPerHour: 1}]
        """;

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving;
    }

    private async Task Serve()
    {
        while (_listener.IsListening)
        {
            try
            {
                var call = await _listener.GetContextAsync();
                var answer = await Answer((await JsonNode.ParseAsync(call.Request.InputStream))!);
                call.Response.Close(Encoding.UTF8.GetBytes(answer.ToJsonString()), willBlock: false);
            }
            catch (Exception over) when (over is HttpListenerException or ObjectDisposedException or IOException)
            {
                // The caller has left, or the test is over.
            }
        }
    }

    private async Task<JsonObject> Answer(JsonNode request)
    {
        var (answer, id) = (new JsonObject { ["outcome"] = "ok" }, $"{SmallFleet.East}/{request["name"]}");
        switch ($"{request["call"]}")
        {
            case "launch" when _fleet.Find(id) is null:
                var arguments = request["arguments"]!.AsArray().Select(word => $"{word}");
                await _fleet.Add(id, $"{request["invitation"]}", [.. arguments], isRented: true);
                break;
            case "terminate" when _fleet.Find(id) is { } machine:
                _fleet.Note($"the pool terminates {id}");
                await machine.DisposeAsync();
                break;
            case "list":
                var names = _fleet.Machines.Where(one => one.IsRented).Select(one => one.Id.Split('/')[1]);
                answer["machines"] = new JsonArray([.. names.Select(name => new JsonObject { ["name"] = name })]);
                break;
        }

        return answer;
    }
}
