using System.Security.Cryptography;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Regions.Secrets;
using Lepton.Server;

namespace Lepton.Silo.Tests;

/// <summary>A task of us-east starts in eu-west, and no region has passed on any news of secrets.</summary>
public sealed class TaskSecretsTests : IRegionGateway, IDisposable
{
    private static readonly RegionId s_east = new("us-east");
    private static readonly RegionId s_west = new("eu-west");
    private static readonly RegionId s_south = new("ap-south");
    private static readonly TenantId s_team = new("vision");

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-task-secrets-").FullName;
    private readonly Dictionary<RegionId, Secret?> _vaults =
        new() { [s_east] = null, [s_west] = null, [s_south] = null };
    private readonly HashSet<RegionId> _silent = [];
    private readonly List<RegionId> _asked = [];
    private readonly SecretKeys _keys;
    private readonly SecretReader _east = Stranger(s_east);
    private SecretReader _west;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    public TaskSecretsTests()
    {
        var region = new RegionConfiguration { Region = s_west.Value, DataFolder = _folder, SiloPort = 1, Fleet = [] };
        _keys = new SecretKeys(region, this, TimeProvider.System);
        using var key = ECDiffieHellman.Create();
        key.ImportFromPem(File.ReadAllText(region.Folder.SecretsKey));
        _west = SecretSeal.ReaderOf(s_west, key, _now);
    }

    [Fact]
    public async Task It_gets_the_newest_value_from_the_owner_and_nobody_else_is_asked()
    {
        _vaults[s_west] = Set("old", _west);
        _vaults[s_east] = Set("new", _west);

        Assert.Equal("new", (await Find()).Value);
        Assert.DoesNotContain(s_south, _asked);
    }

    [Fact]
    public async Task It_gets_what_was_set_in_a_third_region()
    {
        _vaults[s_south] = Set("x", _west);

        Assert.Equal("x", (await Find()).Value);
    }

    [Fact]
    public async Task It_starts_with_the_known_value_while_the_owner_is_silent()
    {
        _vaults[s_west] = Set("known", _west);
        _silent.Add(s_east);

        Assert.Equal("known", (await Find()).Value);
    }

    [Fact]
    public async Task It_waits_until_its_region_is_given_a_key()
    {
        _vaults[s_east] = Set("x", _east);

        await Lacks("Region us-east has not yet let eu-west read", mayComeLater: true);
    }

    [Theory]
    [InlineData("us-east", "no answer from us-east")]
    [InlineData("ap-south", "no answer from ap-south")]
    [InlineData("eu-west", "has not read its secrets yet")]
    public async Task It_waits_while_a_region_that_may_have_it_is_silent(string region, string why)
    {
        _silent.Add(new RegionId(region));

        await Lacks(why, mayComeLater: true);
    }

    [Fact]
    public async Task It_fails_when_nobody_has_it() => await Lacks("has no secret 'token'", mayComeLater: false);

    [Fact]
    public async Task It_fails_when_the_owner_has_removed_it_whoever_else_is_silent()
    {
        _vaults[s_west] = Set("old", _west);
        _vaults[s_east] = Set("") with { Value = null };
        _silent.Add(s_south);

        await Lacks("has no secret 'token' any more", mayComeLater: false);
    }

    [Fact]
    public async Task It_fails_when_only_a_lost_key_would_open_it()
    {
        _vaults[s_west] = Set("x", Stranger(s_west));

        await Lacks("is lost. Set it again", mayComeLater: false);
    }

    [Fact]
    public async Task It_waits_for_an_owner_that_its_region_has_not_heard_of()
    {
        var owner = new RegionId("joined-just-now");
        _silent.Add(owner);

        Assert.True((await Find(owner)).MayComeLater);
    }

    [Fact]
    public async Task A_key_that_is_put_back_counts_though_a_newer_one_was_made()
    {
        var newer = _west = Stranger(s_west) with { Since = DateTimeOffset.UtcNow.AddDays(1) };

        Assert.True(await _keys.Share(TestContext.Current.CancellationToken));

        Assert.Equal(_keys.Reader, _west.Id);
        Assert.True(_west.Since > newer.Since);
    }

    public void Dispose()
    {
        _keys.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    Task<Reply> IRegionGateway.Ask(Address to, Message message, CancellationToken cancel)
    {
        _asked.Add(to.Region);
        if (_silent.Contains(to.Region)) return Task.FromResult<Reply>(new Unanswered("no answer"));
        var had = _vaults[to.Region];
        if (message is not ShareSecrets share)
        {
            return Task.FromResult<Reply>(new SecretsKnown(1, had is null ? [] : [had], [_east, _west]));
        }

        if (share.Readers is [var own]) _west = own;
        else Assert.True(share.IsHearsay);
        if (share.Secrets is [var heard]) _vaults[to.Region] = had is null ? heard : Secret.Merge(had, heard);
        return Task.FromResult<Reply>(Ack.Done);
    }

    private static SecretReader Stranger(RegionId region)
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        return SecretSeal.ReaderOf(region, key, DateTimeOffset.UnixEpoch);
    }

    private Secret Set(string value, params SecretReader[] readers) => new()
    {
        Team = s_team,
        Name = "token",
        ChangedAt = _now += TimeSpan.FromSeconds(1),
        ChangedBy = "somebody",
        Value = SecretSeal.Seal(value, s_team, "token", readers),
    };

    private async Task<FoundSecret> Find(RegionId? owner = null)
    {
        var fleet = new RegionDirectory(
            s_west, [.. _vaults.Keys.Select(region => new RegionEndpoint(region, "", new Uri("http://127.0.0.1/")))]);
        var secrets = new TaskSecrets(_keys, this, fleet);
        var cancel = TestContext.Current.CancellationToken;
        return Assert.Single(await secrets.Find(s_team, ["token"], owner ?? s_east, cancel));
    }

    private async Task Lacks(string why, bool mayComeLater)
    {
        var found = await Find();
        Assert.Equal((null, mayComeLater), (found.Value, found.MayComeLater));
        Assert.Contains(why, found.WhyNot, StringComparison.Ordinal);
    }
}
