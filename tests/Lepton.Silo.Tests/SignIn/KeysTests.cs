using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Keys from the first one to the end of a revoked one, in two regions.</summary>
[Collection(SignedInFleet.Name)]
public sealed class KeysTests(SignedInFleet fleet)
{
    private static readonly RegionId s_east = new(SignedInFleet.East);

    [Fact]
    public async Task The_first_key_comes_from_the_owner_of_the_folder()
    {
        SignedInFleet.IsOnlyMine(fleet.OwnerFile(SignedInFleet.East));
        var made = await fleet.As(fleet.OwnerKey(SignedInFleet.East)).CreateKeyAsync(new NewApiKey { Role = "admin", Name = "ada" });
        var me = await fleet.As(made.Token).WhoAmIAsync();
        Assert.Equal(("ada", "admin", "default", made.Key.Id), (me.Name, me.Role, me.Team, me.Key));
        Assert.Equal(90, (made.Key.ExpiresAt - made.Key.CreatedAt).TotalDays, 0.01);
    }

    [Fact]
    public async Task A_key_counts_in_every_region_until_it_is_revoked_in_one()
    {
        var made = await fleet.Key("viewer", "vision");
        await fleet.As(fleet.OwnerKey(SignedInFleet.East)).RevokeKeyAsync(made.Key.Name);
        Assert.Equal(ProblemCodes.SignInEnded, await Refusal(made.Token, SignedInFleet.East));
        await SignedInFleet.Eventually("the other region to refuse the key", async () => !await IsLetIn(made.Token, SignedInFleet.West));
        Assert.Equal(ProblemCodes.SignInEnded, await Refusal(made.Token, SignedInFleet.West));
    }

    [Fact]
    public async Task A_rotated_key_and_its_successor_are_one_user_in_every_region()
    {
        var (old, admin) = (await fleet.Key("submitter", "vision"), fleet.As(fleet.OwnerKey(SignedInFleet.East)));
        var spec = """{"apiVersion":"lepton.dev/v1","kind":"Task","name":"kept","run":{"command":["true"]}}""";
        var job = (await fleet.As(old.Token).SubmitAsync(spec, new SubmitOptions())).Job;
        var next = await admin.CreateKeyAsync(
            new NewApiKey { Rotates = old.Key.Id, Name = old.Key.Name, Role = "submitter", Team = "vision" });
        await SignedInFleet.Eventually("the new key", () => IsLetIn(next.Token, SignedInFleet.West));

        Assert.True(await IsLetIn(old.Token, SignedInFleet.West));
        Assert.Equal(old.Key.Name, (await fleet.As(next.Token, SignedInFleet.West).WhoAmIAsync()).Name);
        Assert.Null((await admin.RevokeKeyAsync(old.Key.Id)).Warnings);
        await fleet.As(next.Token).CancelJobAsync(job, new());
    }

    [Fact]
    public async Task Says_that_a_key_has_expired()
    {
        var token = ApiToken.New("old");
        var then = DateTimeOffset.UtcNow.AddDays(-2);
        await fleet.Tell(Address.Access(s_east), new AddKey(new ApiKey
        {
            Id = "old", Name = "old-one", Hash = ApiToken.HashOf(token), Role = AccessRole.Admin, Team = TenantId.Default,
            CreatedAt = then, CreatedBy = "test", ExpiresAt = then.AddDays(1),
        }));
        var refused = await Assert.ThrowsAsync<LeptonException>(() => fleet.As(token).ListJobsAsync(new JobFilter()));
        Assert.Equal((401, ProblemCodes.SignInEnded), (refused.Problem.Status, refused.Code));
        Assert.Contains("'old-one' (old) expired at", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Bearer")]
    [InlineData("lep_")]
    [InlineData("lep_owner_0000")]
    [InlineData("lep_region-us-east_0000")]
    [InlineData("lep_nobody_0123456789abcdefghjkmnpqrstvwxyz0123456789abcdefghjkm")]
    [InlineData("eyJhbGciOiJub25lIn0.eyJzdWIiOiJhZG1pbiJ9.")]
    [InlineData("admin")]
    public async Task Refuses_what_is_no_key_of_this_fleet(string token)
    {
        var (status, body) = await fleet.Ask(HttpMethod.Get, "/api/v1/jobs", null, and: r => r.Headers.TryAddWithoutValidation("Authorization", $"Bearer {token}"));
        Assert.Equal(401, status);
        Assert.Contains(ProblemCodes.NotSignedIn, body, StringComparison.Ordinal);
        Assert.DoesNotContain(SignedInFleet.West, body, StringComparison.Ordinal);
    }

    /// <summary>Whoever has read the id of a key in a list can do nothing with it.</summary>
    [Fact]
    public async Task Refuses_a_known_id_with_another_secret()
    {
        var made = await fleet.Key("admin");
        var forged = made.Token[..^1] + (made.Token[^1] == '0' ? '1' : '0');
        Assert.Equal(ProblemCodes.NotSignedIn, await Refusal(forged, SignedInFleet.East));
    }

    [Fact]
    public async Task Lists_keys_without_their_secrets()
    {
        var made = await fleet.Key("submitter", "vision", queues: "night");
        var (_, list) = await fleet.Ask(HttpMethod.Get, "/api/v1/keys", fleet.OwnerKey(SignedInFleet.East));
        var (_, grain) = await fleet.Ask(HttpMethod.Get, $"/api/v1/grains/access/{SignedInFleet.East}", fleet.OwnerKey(SignedInFleet.East));
        foreach (var text in (string[])[list, grain])
        {
            Assert.Contains(made.Key.Id, text, StringComparison.Ordinal);
            Assert.DoesNotContain(made.Token, text, StringComparison.Ordinal);
            Assert.DoesNotContain(ApiToken.HashOf(made.Token), text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Refuses_a_wish_that_makes_no_sense()
    {
        var admin = fleet.As(fleet.OwnerKey(SignedInFleet.East));
        foreach (var wish in (NewApiKey[])
            [
                new() { Role = "root" }, new() { Role = "machine" }, new() { Role = "viewer", Team = "Vision!" }, new() { Role = "viewer", Name = "a b" },
                new() { Role = "viewer", ExpiresInSeconds = 0 }, new() { Role = "viewer", ExpiresInSeconds = 400L * 86_400 }, new() { Role = "viewer", Queues = ["../x"] },
            ])
        {
            Assert.Equal(ProblemCodes.BadParameter, (await Assert.ThrowsAsync<LeptonException>(() => admin.CreateKeyAsync(wish))).Code);
        }

        var (status, body) = await fleet.Ask(HttpMethod.Post, "/api/v1/keys", fleet.OwnerKey(SignedInFleet.East), """{"role":"viewer","expires":"1d"}""");
        Assert.Equal(400, status);
        Assert.Contains("expires", body, StringComparison.Ordinal);
    }

    private async Task<bool> IsLetIn(string token, string region) => (await fleet.Ask(HttpMethod.Get, "/api/v1/me", token, region: region)).Status == 200;

    private async Task<string> Refusal(string token, string region) =>
        (await Assert.ThrowsAsync<LeptonException>(() => fleet.As(token, region).WhoAmIAsync())).Code;
}
