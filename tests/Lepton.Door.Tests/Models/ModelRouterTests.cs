using System.Text.Json.Nodes;
using Lepton.Door.Tests.Services;
using Lepton.Model;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests.Models;

/// <summary>The region's OpenAI address.</summary>
public sealed class ModelRouterTests
{
    private const string Path = "/v1/chat/completions";
    private const string Own = "Authorization: Bearer lep_own", Admin = "Authorization: Bearer lep_admin";

    [Theory]
    [InlineData("lep_own", "org/small other open@vision")]
    [InlineData("lep_only", "org/small open@vision")]
    [InlineData("lep_admin", "closed@vision open@vision org/small@nlp other@nlp")]
    [InlineData("none", "open@vision")]
    public async Task A_key_sees_the_models_that_it_may_call(string key, string models)
    {
        await using var door = await Echoing();
        door.Key("lep_only", AccessRole.Viewer, "nlp", only: TestDoor.Service);
        Add(door, "nlp/second", "other");
        Add(door, "vision/open", "open", ServiceAccess.Anybody);
        Add(door, "vision/closed", "closed");
        await Text(door.Get("/v1/models", Admin));

        var list = JsonNode.Parse((await Text(door.Get("/v1/models", $"x-api-key: {key}")))[4..])!;

        Assert.Equal(models, string.Join(' ', list["data"]!.AsArray().Select(model => (string?)model!["id"])));
        Assert.StartsWith("""200 {"id":"org/small",""", await Text(door.Get("/v1/models/org%2Fsmall", Own)));
        Assert.StartsWith("404", await Text(door.Get("/v1/models/closed@vision", Own)));
    }

    [Fact]
    public async Task Another_team_gets_no_request_by_claiming_a_name()
    {
        await using var door = await Echoing();
        Add(door, "a/a", "org/small", ServiceAccess.Anybody);
        Add(door, "a/b", "unclaimed", ServiceAccess.Anybody);

        Assert.Contains("No replica of service a/a", await Ask(door, "org/small@a", Own));
        Assert.StartsWith("200", await Ask(door, "org/small", Own));
        Assert.StartsWith("404", await Ask(door, "unclaimed", Own));
        Assert.StartsWith("404", await Ask(door, "org/small", Admin));
        Assert.StartsWith("401", await Ask(door, "org/small"));
        Assert.StartsWith("401", await Ask(door, "org/small@nlp"));
    }

    [Theory]
    [IntegrationTier]
    [InlineData(10, false, false)]
    [InlineData(10, true, true)]
    [InlineData(3 << 20, true, false)]
    [InlineData(3 << 20, false, true)]
    public async Task A_body_arrives_whole_with_the_name_that_its_service_knows(int size, bool isChunked, bool isForm)
    {
        await using var door = await Echoing();
        HttpContent Body(string model) => isForm
            ? new MultipartFormDataContent("edge")
            {
                { new StringContent(new string('ä', size)), "file", "model" }, { new StringContent(model), "model" },
            }
            : new StringContent($$"""{"a": [{"model": "{{new string('ä', size)}}"}], "model": "{{model}}", "n": 1}""");
        string[] framing = isChunked ? ["Transfer-Encoding: chunked"] : [];
        var expected = $"200 {Path}?q=1 {await Body("org/small").ReadAsStringAsync()}";

        foreach (var (model, key) in new[] { ("org/small", Own), ("org/small@nlp", Admin) })
        {
            var answer = door.Send(HttpMethod.Post, $"{Path}?q=1", Body(model), [key, .. framing]);
            Assert.Equal(expected, await Text(answer));
        }
    }

    [Theory]
    [InlineData("", Own, "400 model_missing")]
    [InlineData("""{"model": 3""", Own, "400 model_missing")]
    [InlineData("""{"model": "\ud800"}""", Own, "400 model_missing")]
    [InlineData("""{"model": "org/small", "model": "large"}""", Own, "400 bad_parameter")]
    [InlineData("""{"model": null, "mod\u0065l": "org/small"}""", Own, "400 bad_parameter")]
    [InlineData("""{"model": "org/small", "MODEL": "large"}""", Own, "400 bad_parameter")]
    [InlineData("""{"model": "org/small", "n": NaN, "model": "large"}""", Own, "400 model_missing")]
    [InlineData("""{"model": "large"}""", Own, "404 model_not_found")]
    [InlineData("""{"model": "org/small"}""", "x-api-key: lep_unknown", "401 not_signed_in")]
    public async Task An_error_has_the_form_of_OpenAIs(string body, string key, string expected)
    {
        await using var door = await Echoing();

        var answer = await Text(door.Send(HttpMethod.Post, Path, new StringContent(body), key));

        Assert.Equal(expected, answer[..4] + JsonNode.Parse(answer[4..])!["error"]!["code"]);
    }

    [Theory]
    [InlineData("multipart/form-data", "bad_parameter")]
    [InlineData("application/json", "model_missing")]
    public async Task A_form_names_one_model_and_no_other_type_is_read_as_a_form(string type, string code)
    {
        await using var door = await Echoing();
        using var form = new MultipartFormDataContent("edge")
        {
            { new StringContent("org/small"), "model" }, { new StringContent("large"), "model" },
        };
        form.Headers.ContentType!.MediaType = type;

        Assert.Matches($"^400 .*{code}", await Text(door.Send(HttpMethod.Post, Path, form, Own)));
    }

    [Fact]
    public async Task A_caller_whose_large_requests_stay_open_leaves_memory_to_others()
    {
        const int Memory = 1 << 20;
        var rules = new ServiceRules { Callers = new() { Models = ["small"] } };
        await using var door = await TestDoor.Start(rules, hasSignIn: true, bodies: new(Memory));
        var (done, open) = (new TaskCompletionSource(), new List<HttpResponseMessage>());
        await door.Add(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null);
            context.Response.ContentType = "text/event-stream";
            await context.Response.WriteAsync("data: a\n\n");
            await done.Task;
        });
        var body = $$"""{"model": "small@nlp", "text": "{{new string('a', Memory / 5)}}"}""";
        door.Key("lep_own", AccessRole.Viewer, "nlp");
        door.Key("lep_admin", AccessRole.Admin, "ops");

        foreach (var key in new[] { Own, Own, Own, Admin })
        {
            open.Add(await door.Send(HttpMethod.Post, Path, new StringContent(body), key));
        }

        done.SetResult();
        Assert.Equal([200, 200, 503, 200], open.Select(answer => (int)answer.StatusCode));
    }

    [Theory]
    [InlineData(9 << 20, 8 << 20, "requests.maxBody")]
    [InlineData(ModelBody.LargestBytes + 1, 100 << 20, "up to 64 MiB")]
    public async Task A_chunked_body_beyond_a_limit_is_refused(int size, int maxBody, string says)
    {
        await using var door = await Echoing(maxBody);
        var body = new byte[size];
        """{"model": "org/small"}"""u8.CopyTo(body);

        var answer = await Text(
            door.Send(HttpMethod.Post, Path, new ByteArrayContent(body), Own, "Transfer-Encoding: chunked"));

        Assert.StartsWith("413", answer);
        Assert.Contains(says, answer);
    }

    [Fact]
    public async Task A_model_outside_its_residency_is_not_listed_and_its_refusal_names_the_address()
    {
        await using var west = await TestDoor.Start(region: "eu-west");
        await using var door = await Echoing();
        door.Others.Enqueue((west.Self, west.Address, 1));
        var (europe, key) = (new Residency(["eu-*"], [west.Self]), door.Key("lep_eu", AccessRole.Viewer, "eu"));
        Add(door, "nlp/a", "org/small", residency: europe);
        Add(door, "nlp/b", "private", residency: europe);
        Add(door, "eu/only", "private", residency: europe);

        Assert.DoesNotContain("private", await Text(door.Get("/v1/models", Own)));
        Assert.Matches($"^421 .*{west.Address}v1", await Ask(door, "private", Own));
        Assert.StartsWith("200", await Ask(door, "org/small", Own));
        Assert.StartsWith("421", await Ask(door, "this body is not read", $"x-api-key: {key}"));
    }

    private static void Add(
        TestDoor door, string name, string model, ServiceAccess access = default, Residency? residency = null)
    {
        Assert.True(ServiceId.TryParse(name, out var id));
        var rules = new ServiceRules { Access = access, Wait = TimeSpan.Zero, Callers = new() { Models = [model] } };
        door.More[id] = door.Definition with { Service = id, Rules = rules, Residency = residency };
    }

    private static Task<string> Ask(TestDoor door, string model, params string[] headers) =>
        Text(door.Send(HttpMethod.Post, Path, new StringContent($$"""{"model": "{{model}}"}"""), headers));

    private static async Task<string> Text(Task<HttpResponseMessage> call)
    {
        using var answer = await call;
        return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}";
    }

    private static async Task<TestDoor> Echoing(int maxBody = 8 << 20)
    {
        var rules = new ServiceRules { MaxBodyBytes = maxBody, Callers = new() { Models = ["org/small"] } };
        var door = await TestDoor.Start(rules, hasSignIn: true);
        door.Key("lep_own", AccessRole.Viewer, "nlp");
        door.Key("lep_admin", AccessRole.Admin, "ops");
        await door.Add(async context =>
        {
            var body = await new StreamReader(context.Request.Body).ReadToEndAsync();
            await context.Response.WriteAsync($"{context.Request.Path}{context.Request.QueryString} {body}");
        });
        return door;
    }
}
