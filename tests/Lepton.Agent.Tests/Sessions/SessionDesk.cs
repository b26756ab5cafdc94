using System.Net;
using System.Net.WebSockets;
using System.Text;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Serving;
using Lepton.Agent.Tests.Kit;
using Lepton.Agent.Tunnels;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Lepton.Agent.Tests.Sessions;

/// <summary>Serves the routes of an agent's tunnel on loopback, and asks them as a silo does.</summary>
internal sealed class SessionDesk(WebApplication server) : IAsyncDisposable
{
    private static readonly HttpClient s_http = new(new SocketsHttpHandler { UseProxy = false });

    public static async Task<SessionDesk> Of(AttemptHost host)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var server = builder.Build();
        server.UseWebSockets().Run(new TunnelRoutes(new LocalReplicas(), host.SessionsOf).Serve);
        await server.StartAsync();
        return new SessionDesk(server);
    }

    public async Task<Conversation> Open(AttemptId attempt, string route)
    {
        var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader(SessionSocket.AttemptHeader, attempt.ToString());
        await socket.ConnectAsync(new Uri($"ws{server.Urls.Single()[4..]}/{route}"), s_http, CancellationToken.None);
        return new Conversation(new SessionSocket(socket));
    }

    public Task<Conversation> Exec(AttemptId attempt, string script, WindowSize? terminal = null) =>
        Open(attempt, "exec" + new ExecRequest(["/bin/sh", "-c", script], HasInput: true, terminal, null).ToQuery());

    /// <summary>Returns what a script prints. It must succeed.</summary>
    public async Task<string> Output(AttemptId attempt, string script)
    {
        using var session = await Exec(attempt, script);
        Assert.Equal((new SessionMessage.Exit(0), ""), (await session.End(), session.Errors));
        return session.Text;
    }

    /// <summary>Returns the body of a refusal.</summary>
    public async Task<string> Refusal(AttemptId attempt, string route)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{server.Urls.Single()}/{route}");
        request.Headers.Add(SessionSocket.AttemptHeader, attempt.ToString());
        using var answer = await s_http.SendAsync(request);
        Assert.Equal(HttpStatusCode.Conflict, answer.StatusCode);
        return await answer.Content.ReadAsStringAsync();
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();
}

/// <summary>The caller's end of one session.</summary>
internal sealed class Conversation(SessionSocket socket) : IDisposable
{
    private readonly List<byte> _output = [], _errors = [];

    public SessionSocket Socket => socket;

    public byte[] Bytes => [.. _output];

    public string Text => Encoding.UTF8.GetString(Bytes);

    public string Errors => Encoding.UTF8.GetString([.. _errors]);

    public Task Type(string keys) => socket.Send(Encoding.UTF8.GetBytes(keys));

    public async Task Until(string text)
    {
        while (!Text.Contains(text, StringComparison.Ordinal))
        {
            Assert.True(await Next() is SessionMessage.Bytes, $"The session ended before '{text}': {Text}{Errors}");
        }
    }

    /// <summary>Reads all output, and returns the message after it.</summary>
    public async Task<SessionMessage?> End()
    {
        while (true)
        {
            if (await Next() is var message and not SessionMessage.Bytes) return message;
        }
    }

    public Task<SessionMessage?> Receive() => Within.Limit(socket.Receive(default).AsTask(), $"more than '{Text}'");

    public void Dispose() => socket.Dispose();

    private async Task<SessionMessage?> Next()
    {
        var message = await socket.Receive(default).AsTask().WaitAsync(TimeSpan.FromMinutes(4));
        if (message is SessionMessage.Bytes { Content: var bytes })
        {
            (bytes.Span[0] == SessionSocket.Stdout ? _output : _errors).AddRange(bytes.Span[1..]);
        }

        return message;
    }
}
