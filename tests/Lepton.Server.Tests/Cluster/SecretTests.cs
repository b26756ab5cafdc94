using System.Collections.Immutable;
using System.Security.Cryptography;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

/// <summary>A secret is set in the moment between the first start of a region and its naming its key.</summary>
public sealed class SecretTests
{
    private readonly FakeFleet _fleet = new();
    private ImmutableArray<SecretReader> _readers = [];

    public SecretTests() => _fleet.Answer(
        Address.Vault(FakeFleet.East), message => message is AskSecrets ? new SecretsKnown(1, [], _readers) : Ack.Done);

    private IEnumerable<ShareSecrets> Stored => _fleet.Asked.Select(asked => asked.Message).OfType<ShareSecrets>();

    [Fact]
    public async Task It_is_stored_once_the_region_can_open_it()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        var setting = _fleet.Client().SetSecretAsync(new NewSecret { Name = "token", Value = "x" });

        _readers = [SecretSeal.ReaderOf(FakeFleet.East, key, FakeFleet.Noon)];
        _fleet.Time.Advance(TimeSpan.FromSeconds(1));
        await setting;

        Assert.Equal("x", SecretSeal.Open(Assert.Single(Stored).Secrets.Single(), _readers[0].Id, key));
    }

    [Fact]
    public async Task It_is_refused_for_now_if_the_key_does_not_come()
    {
        var setting = _fleet.Client().SetSecretAsync(new NewSecret { Name = "token", Value = "x" });

        _fleet.Time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(ProblemCodes.RegionUnreachable, (await Assert.ThrowsAsync<LeptonException>(() => setting)).Code);
        Assert.Empty(Stored);
    }
}
