using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>A job uses the files that its team has, wherever they lie. To know the hash of another one is worth nothing.</summary>
[Collection(SignedInFleet.Name)]
public sealed class TeamArtifactsTests(SignedInFleet fleet)
{
    private static readonly string[] s_regions = [SignedInFleet.East, SignedInFleet.West];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(SignedInFleet.East)]
    [InlineData(SignedInFleet.West)]
    public async Task What_somebody_has_sent_is_for_the_jobs_of_the_team_only(string home)
    {
        var (vision, nlp) = (await KeyOf("vision"), await KeyOf("nlp"));
        var content = RandomNumberGenerator.GetBytes(100);
        Assert.Equal(200, await Put(home, vision, content));
        await IsFor(content, vision, nlp);
        Assert.Equal((200, 404), (await Head(home, vision, content), await Head(home, nlp, content)));

        Assert.Equal(422, await Put(home, nlp, content, RandomNumberGenerator.GetBytes(100)));   // another file
        Assert.Equal(404, await Head(home, nlp, content));
        Assert.Equal(200, await Put(home, nlp, content));
        Assert.Equal(200, await Head(home, nlp, content));
        foreach (var region in s_regions) await IsTaken(content, nlp, region);
    }

    [Theory]
    [InlineData(SignedInFleet.East)]
    [InlineData(SignedInFleet.West)]
    public async Task What_a_job_has_left_is_for_the_jobs_of_its_team_only(string home)
    {
        var (vision, nlp) = (await KeyOf("vision"), await KeyOf("nlp"));
        var content = RandomNumberGenerator.GetBytes(100);
        await Leave(home, content, new TenantId("vision"));
        await IsFor(content, vision, nlp);
    }

    /// <summary>It lies there since before there were notes.</summary>
    [Fact]
    public async Task What_has_no_note_is_for_all()
    {
        var nlp = await KeyOf("nlp");
        var content = RandomNumberGenerator.GetBytes(100);
        await Leave(SignedInFleet.West, content, null);
        Assert.Equal(200, await Put(SignedInFleet.West, await KeyOf("vision"), content));
        Assert.Equal(200, await Head(SignedInFleet.West, nlp, content));
        foreach (var region in s_regions) await IsTaken(content, nlp, region);
    }

    [Fact]
    public async Task Operators_may_use_the_files_of_every_team()
    {
        var content = RandomNumberGenerator.GetBytes(100);
        await Leave(SignedInFleet.East, content, new TenantId("vision"));
        foreach (var role in (string[])[AccessRoles.Operator, AccessRoles.Admin])
        {
            var key = (await fleet.Key(role, "ops")).Token;
            Assert.Equal(200, await Head(SignedInFleet.East, key, content));
            foreach (var region in s_regions) await IsTaken(content, key, region);
        }
    }

    private async Task<string> KeyOf(string team) => (await fleet.Key(AccessRoles.Submitter, team)).Token;

    private static string HashOf(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    /// <summary>In both regions. Another team gets the very answer that it gets for what nobody has.</summary>
    private async Task IsFor(byte[] content, string ours, string others)
    {
        var unknown = RandomNumberGenerator.GetBytes(100);
        foreach (var region in s_regions)
        {
            await IsTaken(content, ours, region);
            var refused = await Submit(content, others, region);
            Assert.Equal(ProblemCodes.InvalidSpec, refused.Code);
            Assert.Contains("\"path\":\"files\"", refused.Body, StringComparison.Ordinal);
            Assert.Contains("is not an artifact that your team has", refused.Body, StringComparison.Ordinal);
            Assert.Equal((await Submit(unknown, others, region)).Body, refused.Body);
            Assert.Equal(await Head(region, others, unknown), await Head(region, others, content));
        }
    }

    /// <summary>There are no nodes here: as soon as the regions are sure of that, it is refused for that alone.</summary>
    private async Task IsTaken(byte[] content, string key, string region)
    {
        var (code, body) = await Submit(content, key, region);
        Assert.True(code is null or ProblemCodes.NeverFits, body);
    }

    /// <summary>The answer, with the hash as x. While the regions do not know each other yet, they say "ask again".</summary>
    private async Task<(string? Code, string Body)> Submit(byte[] content, string key, string region)
    {
        var hash = HashOf(content);
        var spec = $$"""
            {"apiVersion":"lepton.dev/v1","kind":"Task","name":"t","files":"artifact:{{hash}}","run":{"command":["true"]} }
            """;
        var answer = new JsonObject();
        await SignedInFleet.Eventually("the regions to know each other", async () =>
        {
            var (_, body) = await fleet.Ask(
                HttpMethod.Post, "/api/v1/tasks", key, spec, region, r => r.Headers.Add("Idempotency-Key", hash));
            answer = JsonNode.Parse(body)!.AsObject();
            return answer["code"]?.GetValue<string>() != ProblemCodes.RegionUnreachable;
        });
        answer.Remove("traceId");
        return (answer["code"]?.GetValue<string>(), answer.ToJsonString().Replace(hash[..39], "x", StringComparison.Ordinal));
    }

    private async Task<int> Head(string region, string key, byte[] content) =>
        (await fleet.Ask(HttpMethod.Head, "/" + DataRoutes.ArtifactPath(HashOf(content)), key, region: region)).Status;

    private async Task<int> Put(string region, string key, byte[] named, byte[]? sent = null)
    {
        var path = "/" + DataRoutes.ArtifactPath(HashOf(named));
        return (await fleet.Ask(HttpMethod.Put, path, key, null, region, r => r.Content = new ByteArrayContent(sent ?? named))).Status;
    }

    /// <summary>As an agent does it.</summary>
    private async Task Leave(string region, byte[] content, TenantId? team)
    {
        var key = fleet.Services(region).GetRequiredService<IMachineKey>().Token;
        using var http = RegionHttp.NewClient(_ => Task.FromResult<string?>(key), TimeSpan.FromMinutes(1));
        var client = new RegionDataClient(http, fleet.Server(region)) { Team = team };
        await client.PutArtifact(HashOf(content), new MemoryStream(content), Cancel);
    }
}
