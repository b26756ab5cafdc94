using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.EndToEnd.Tests.Serving;
using Lepton.EndToEnd.Tests.Sessions;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>Another Unix user tries every port and every route of fleets without sign-in.</summary>
[IntegrationTier]
public sealed class OtherUserTests
{
    private const string Region = "us-east";

    public OtherUserTests() => OtherUser.SkipUnlessRoot();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_local_fleet_gives_health_and_nothing_else_until_the_printed_link_is_shown()
    {
        await using var fleet = new Fleet();
        fleet.StartUp("--regions", "2", "--devices", "none");
        await fleet.Ready(2);
        await fleet.Eventually("the link", _ => Task.FromResult(fleet.Output.Contains("?token=")));
        using var service = new ServiceDesk(fleet, "chat");
        await service.Deploy("1", "resources: {cpus: 0.1, memory: 64MiB}");

        // The API of each region refuses. Its gateway and its silo port speak to the owner alone.
        Assert.Equal((2, 4), await Walk(fleet.Home, fleet.Server));

        var link = Regex.Match(fleet.Output, @"http://\S+\?token=(\S+)");
        var shell = new Laptop(Path.Combine(fleet.Home, "visitor"));
        const string Curl = "setpriv --reuid 65534 --regid 65534 --clear-groups curl -sS --noproxy '*'";
        Assert.Contains("open the link", await shell.Run($"{Curl} {fleet.Server}api/v1/nodes"));
        var header = $"-H 'Authorization: Bearer {link.Groups[1]}'";
        Assert.Contains("us-east/n01", await shell.Run($"{Curl} {header} {fleet.Server}api/v1/nodes"));
        await shell.Run($"{Curl} --fail {header} {fleet.Server}services/default/chat/");
        using var browser = OtherUser.Client(fleet.Server.Port);
        Assert.Contains("<html", await browser.GetStringAsync(link.Value, Cancel));
        Assert.Contains("us-east/n01", await browser.GetStringAsync("api/v1/nodes", Cancel));
    }

    [Fact]
    public async Task So_do_a_silo_and_an_agent_with_all_its_ports()
    {
        await using var fleet = new SiloFleet(Region);
        fleet.StartSilo(Region);
        fleet.StartAgent(
            Region, "n01", ["--metrics-port", $"{ReservedPorts.Next()}", "--health-port", $"{ReservedPorts.Next()}"]);
        await fleet.Eventually("the node", Region, async c => (await c.ListNodesAsync(new())).Items.Length == 1);

        Assert.Equal((2, 2), await Walk(fleet.Home, fleet.Server(Region)));
        Assert.Contains($"{fleet.Server(Region)}?token=", fleet.Output);

        // A port that the owner forwards from a task does not lend the owner's rights either.
        var (shell, far, near) = (new Laptop($"{fleet.Home}/owner"), ReservedPorts.Next(), ReservedPorts.Next());
        using var forwarding = shell.Start($"""
            export LEPTON_SERVER={fleet.Server(Region)}
            job=$(lepton run -dq --no-files 'exec python3 -um http.server -b 127.0.0.1 {far}')
            until lepton logs $job | grep -q Serving; do :; done
            exec lepton port-forward $job {near}:{far}
            """);
        var request = "GET / HTTP/1.0\r\n\r\n"u8.ToArray();
        await fleet.Eventually(
            "the forwarded port", Region, async _ => await FirstByte(AsOwner, near, request, Fleet.Patience) == 'H');
        Assert.Null(await FirstByte(OtherUser.Connect, near, request, Fleet.Patience));
    }

    /// <returns>How many ports have refused by HTTP, and how many speak Orleans to the owner.</returns>
    private static async Task<(int Http, int Orleans)> Walk(string home, Uri server)
    {
        var routes = await Routes(server);
        byte[][] hellos = [await HelloOfOrleans(Region), await HelloOfOrleans("eu-west")];
        var (refusing, orleans) = (0, 0);

        // An agent listens on the first of its gangs' ports only to reserve them, and accepts nobody there.
        var reserved = Directory.GetFiles(home, "gang-ports", SearchOption.AllDirectories)
            .Select(file => int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture)).ToList();
        foreach (var port in ListeningPorts(home))
        {
            var limit = reserved.Contains(port) ? TimeSpan.FromMilliseconds(200) : Fleet.Patience;
            var toOwner = new List<char?>();
            foreach (var hello in hellos) toOwner.Add(await FirstByte(AsOwner, port, hello, limit));
            if (!toOwner.Contains('H'))
            {
                // A silo speaks first, and may hang up on a client before it has.
                var speaks = toOwner.Exists(first => first is not null);
                if (speaks || await FirstByte(AsOwner, port, [], limit) is not null) orleans++;
                foreach (var hello in speaks ? hellos : [.. hellos, []])
                {
                    Assert.Equal((port, null), (port, await FirstByte(OtherUser.Connect, port, hello, limit)));
                }

                continue;
            }

            using var http = OtherUser.Client(port);
            var refuses = false;
            foreach (var (method, path, header) in routes)
            {
                using var request = new HttpRequestMessage(method, path);
                if (header is var (name, value)) request.Headers.Add(name, value);
                using var answer = await http.SendAsync(request, Cancel);
                var text = await answer.Content.ReadAsStringAsync(Cancel);
                refuses |= answer.StatusCode == HttpStatusCode.Forbidden;
                var isNothing = answer.StatusCode switch
                {
                    HttpStatusCode.Forbidden => method == HttpMethod.Head || text.Contains("no sign-in"),
                    HttpStatusCode.NotFound => text == "Use GET /healthz or /readyz.\n"
                        || (method == HttpMethod.Head && port != server.Port),
                    _ => path is "/healthz" or "/readyz"
                        && Regex.IsMatch(text, """^({"status":"[a-z ]+"}|[a-z ]+\n)$"""),
                };
                Assert.True(isNothing, $"{method} {path} at {port}: {answer.StatusCode} {text}");
            }

            if (refuses) refusing++;
        }

        return (refusing, orleans);
    }

    /// <summary>All that the API describes, and what the proxy of services takes before the API sees it.</summary>
    private static async Task<List<(HttpMethod, string, (string, string)?)>> Routes(Uri server)
    {
        using var owner = new HttpClient { BaseAddress = server };
        using var description = JsonDocument.Parse(await owner.GetStringAsync("openapi/v1.json", Cancel));
        return
        [
            .. from path in description.RootElement.GetProperty("paths").EnumerateObject()
               from operation in path.Value.EnumerateObject()
               select Of(HttpMethod.Parse(operation.Name), Regex.Replace(path.Name, "{.*?}", "1")),
            Of(HttpMethod.Get, "/"),
            Of(HttpMethod.Get, "/metrics"),
            Of(HttpMethod.Get, "/v1/models"),
            Of(HttpMethod.Get, "/services/default/chat/"),
            Of(HttpMethod.Get, "/", ("Host", $"chat--default.localhost:{server.Port}")),
            Of(HttpMethod.Get, "/", ("Lepton-Hop", "default/chat")),
        ];

        static (HttpMethod, string, (string, string)?) Of(
            HttpMethod method, string path, (string, string)? header = null) => (method, path, header);
    }

    /// <summary>Those of all the fleet's processes but its tasks, whose ports are their own.</summary>
    private static IEnumerable<int> ListeningPorts(string home)
    {
        var sockets = Programs.OfHome(home).SelectMany(OpenedBy).ToHashSet();
        return from table in Directory.GetFiles("/proc/net", "tcp*")
               from line in File.ReadAllLines(table).Skip(1)
               let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
               where columns[3] == "0A" && sockets.Contains($"socket:[{columns[9]}]")
               select Convert.ToInt32(columns[1].Split(':')[1], 16);

        static List<string?> OpenedBy(int pid)
        {
            try
            {
                return File.ReadAllText($"/proc/{pid}/environ").Contains("LEPTON_ATTEMPT=")
                    ? []
                    : [.. new DirectoryInfo($"/proc/{pid}/fd").GetFileSystemInfos().Select(open => open.LinkTarget)];
            }
            catch (IOException)
            {
                return [];      // it has ended
            }
        }
    }

    /// <summary>Returns null if the other end closes or says nothing.</summary>
    private static async Task<char?> FirstByte(
        Func<int, CancellationToken, Task<Stream>> connect, int port, byte[] said, TimeSpan within)
    {
        using var limit = new CancellationTokenSource(within);
        var first = new byte[1];
        try
        {
            await using var stream = await connect(port, limit.Token);
            await stream.WriteAsync(said, limit.Token);
            return await stream.ReadAsync(first, limit.Token) == 0 ? null : (char)first[0];
        }
        catch (Exception silent) when (silent is IOException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    private static async Task<Stream> AsOwner(int port, CancellationToken cancel)
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port, cancel);
        return client.GetStream();
    }

    /// <summary>What an Orleans client says first, and the end of a line, which an HTTP server answers.</summary>
    private static async Task<byte[]> HelloOfOrleans(string region) =>
        [.. await OrleansHello.Of(region), .. "\r\n"u8];
}
