using Lepton.Door.Tests.Services;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests.Callers;

public sealed class AllowedPathsTests
{
    private static readonly string[] s_admitted =
    [
        "/v1/chat", "/v1/chat?to=/../admin", "/static/", "/static/a/b.css", "/static/org%2Fsmall", "/static/a..b",
        "/static/100%25", "/static/%C3%A4",
    ];

    private static readonly string[] s_refused =
    [
        "/", "/admin", "/v1/load", "/v1/chat/", "/v1/chats", "/V1/chat", "/v1/%63hat", "/v1%2Fchat", "//v1/chat",
        "/v1/chat;a", "/admin/../v1/chat", "/static", "/statics/a", "/static/../admin", "/static/%2e%2E/admin",
        "/static/..%2Fadmin", "/static/a%2F..%2F..%2Fadmin", "/static/..%5Cadmin", "/static/..;/admin",
        "/static/%252e%252e%252fadmin", "/static/%2525252e%2525252e/admin", "/static/%c0%ae%c0%ae/admin",
        "/static/.%09./admin", "/static/%u002e%u002e/admin",
    ];

    [Theory]
    [InlineData("/services/nlp/chat", null)]
    [InlineData("", "Host: chat--nlp.apps.test")]
    [InlineData("", "Lepton-Hop: nlp/chat")]
    public async Task Only_listed_paths_reach_a_replica_however_another_is_spelled(string prefix, string? header)
    {
        await using var door = await Start("/v1/chat", "/static/*");

        foreach (var path in s_admitted.Concat(s_refused))
        {
            var status = await Status(door, prefix + path, header is null ? [] : [header]);
            Assert.Equal((path, s_admitted.Contains(path) ? 200 : 403), (path, status));
        }
    }

    [Fact]
    public async Task The_list_holds_at_the_OpenAI_address_and_for_an_unusual_prefix()
    {
        await using var door = await Start("/v1/chat");

        Assert.Equal(200, await Status(door, "/v1/chat"));
        Assert.Equal(403, await Status(door, "/v1/load_lora_adapter"));
        Assert.Equal(403, await Status(door, "/services/nlp/%63hat/admin"));
        Assert.Equal(200, await Status(door, "/v1/chat", "X-Original-URL: /admin"));
    }

    [Theory]
    [InlineData]
    [InlineData("/*")]
    public async Task A_service_without_a_list_keeps_every_path(params string[] paths)
    {
        await using var door = await Start(paths);

        Assert.Equal(200, await Status(door, "/services/nlp/chat/a/..%2Fadmin"));
    }

    [Fact]
    public void Rules_differ_by_their_paths()
    {
        var rules = new ServiceRules { Callers = new() { Paths = new(["/a"]) } };

        Assert.NotEqual(rules, rules with { Callers = new() { Paths = new(["/b"]) } });
    }

    private static async Task<TestDoor> Start(params string[] paths)
    {
        var callers = new CallerRules { Models = ["small"], Paths = paths is [] ? null : new([.. paths]) };
        var door = await TestDoor.Start(new ServiceRules { Callers = callers, Access = ServiceAccess.Anybody });
        await door.Add(context =>
        {
            if (context.Request.Headers.ContainsKey("X-Original-URL")) context.Response.StatusCode = 400;
            return context.Response.WriteAsync("");
        });
        return door;
    }

    /// <summary>Sends the path exactly as it is spelled.</summary>
    private static async Task<int> Status(TestDoor door, string path, params string[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, ReplicaProtocol.Join($"{door.Address}", path));
        request.Content = new StringContent("""{"model": "small@nlp"}""");
        foreach (var parts in headers.Select(header => header.Split(": "))) request.Headers.Add(parts[0], parts[1]);
        using var answer = await door.Http.SendAsync(request);
        return (int)answer.StatusCode;
    }
}
