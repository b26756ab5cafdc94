using System.Security.Cryptography;
using Lepton.Model;

namespace Lepton.Server.Tests.Callers;

public sealed class SecretSealTests : IDisposable
{
    private static readonly TenantId s_vision = new("vision");

    private readonly ECDiffieHellman _east = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
    private readonly ECDiffieHellman _west = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);

    [Theory]
    [InlineData("x")]
    [InlineData("ключ\nmit zwei Zeilen 🔑")]
    public void Each_region_that_it_is_for_opens_it(string value)
    {
        var (east, west) = (Reader("us-east", _east), Reader("eu-west", _west));
        var secret = Sealed(value, east, west);
        Assert.Equal(value, SecretSeal.Open(secret, east.Id, _east));
        Assert.Equal(value, SecretSeal.Open(secret, west.Id, _west));
    }

    [Fact]
    public void A_region_that_came_later_is_let_in_by_one_that_reads_it()
    {
        var (east, west) = (Reader("us-east", _east), Reader("eu-west", _west));
        var secret = Sealed("x", east);
        Assert.Null(SecretSeal.Open(secret, west.Id, _west));
        Assert.Same(secret, SecretSeal.WithKeysFor(secret, [east, west], west.Id, _west));
        var more = SecretSeal.WithKeysFor(secret, [east, west], east.Id, _east);
        Assert.Equal("x", SecretSeal.Open(more, west.Id, _west));
        Assert.Same(more, SecretSeal.WithKeysFor(more, [east, west], east.Id, _east));
    }

    /// <summary>Whoever can write to a store cannot have another team's secret given to a task of their own.</summary>
    [Fact]
    public void Under_another_name_or_team_it_does_not_open()
    {
        var east = Reader("us-east", _east);
        var secret = Sealed("x", east);
        foreach (var moved in (Secret[])[secret with { Name = "other" }, secret with { Team = new TenantId("nlp") }])
        {
            Assert.ThrowsAny<CryptographicException>(() => SecretSeal.Open(moved, east.Id, _east));
        }
    }

    [Fact]
    public void A_byte_that_was_changed_is_noticed()
    {
        var east = Reader("us-east", _east);
        var secret = Sealed("x", east);
        var bytes = secret.Value!.Cipher.ToArray();
        bytes[^1] ^= 1;
        Assert.ThrowsAny<CryptographicException>(() => SecretSeal.Open(secret with { Value = secret.Value with { Cipher = bytes } }, east.Id, _east));
    }

    public void Dispose()
    {
        _east.Dispose();
        _west.Dispose();
    }

    private static SecretReader Reader(string region, ECDiffieHellman key) => SecretSeal.ReaderOf(new RegionId(region), key, DateTimeOffset.UnixEpoch);

    private static Secret Sealed(string value, params SecretReader[] readers) => new()
    {
        Team = s_vision,
        Name = "token",
        ChangedAt = DateTimeOffset.UnixEpoch,
        ChangedBy = "ada",
        Value = SecretSeal.Seal(value, s_vision, "token", readers),
    };
}
