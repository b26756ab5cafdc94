using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Identity.Tests;

/// <summary>The organisation's authority in other regions than the first, in virtual time.</summary>
public sealed class SeveralHoldersTests : IDisposable
{
    private const string Passphrase = "twelve letters and more";

    private static readonly TimeSpan Life = TimeSpan.FromDays(30);

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-holders-").FullName;
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly List<RegionIdentity> _regions = [];

    public void Dispose()
    {
        foreach (var region in _regions) region.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_fleet_outlives_three_lives_of_its_certificates_without_the_first_region()
    {
        var east = await Open("us-east");
        var (west, south) = (await Join(east, "eu-west"), await Join(east, "ap-south"));
        west.Fleet.Take(east.Fleet.Signed!);
        Import(west, Export(east));
        var holder = new Registrar(west, _time);
        Assert.True(holder.RemoveRegion("us-east"));

        var papers = south.Papers.Now;
        for (var day = 0; day < 100; day++)
        {
            _time.Advance(TimeSpan.FromDays(1));
            if (west.IsDue()) Assert.True(west.TryRenewSelf());
            if (_time.GetUtcNow() >= papers.RenewAt) papers = Renew(holder, papers);
            Assert.Equal("ap-south", holder.Judge(papers.Certificate, toRenew: false).Region);
            Assert.True(west.Papers.Now.Certificate.NotAfter > _time.GetUtcNow());
        }

        await Join(west, "eu-north");
        Assert.Equal(["ap-south", "eu-north", "eu-west"], west.Fleet.Now.Regions.Select(entry => entry.Region));
        Assert.Throws<IdentityRefusedException>(() => Renew(holder, east.Papers.Now));
    }

    [Fact]
    public async Task Holders_that_were_cut_off_keep_the_changes_of_both()
    {
        var east = await Open("us-east");
        var (west, south) = (await Join(east, "eu-west"), await Join(east, "ap-south"));
        var spare = await Join(east, "spare");
        west.Fleet.Take(east.Fleet.Signed!);
        Import(west, Export(east));

        // Only eu-west knows the key of this certificate.
        var renewed = Renew(new Registrar(west, _time), south.Papers.Now);
        new Registrar(east, _time).RemoveRegion("ap-south");
        new Registrar(west, _time).RemoveRegion("spare");
        await Join(west, "eu-north");
        foreach (var (own, other) in new[] { (east, west), (west, east), (east, west) })
        {
            Assert.True(own.Fleet.Merge(other.Fleet.Signed!, own.Organisation!));
            Assert.True(own.Removals.Merge(other.Removals.Signed!, own.Organisation!, _time.GetUtcNow()));
        }

        Assert.Equal((east.Fleet.Now.Number, east.Removals.Number), (west.Fleet.Now.Number, west.Removals.Number));
        foreach (var holder in new[] { east, west })
        {
            Assert.Equal(["eu-north", "eu-west", "us-east"], holder.Fleet.Now.Regions.Select(entry => entry.Region));
            Assert.True(holder.Removals.Holds(renewed.Certificate));
            Assert.True(holder.Removals.Holds(spare.Papers.Now.Certificate));
        }
    }

    [Fact]
    public async Task An_export_needs_its_passphrase_and_its_organisation()
    {
        var (east, stranger) = (await Open("us-east"), await Open("stranger"));
        var west = await Join(east, "eu-west");
        var exported = Export(east);

        Assert.DoesNotContain("BEGIN PRIVATE KEY", exported, StringComparison.Ordinal);
        Refused("passphrase is wrong", () => AuthorityTransfer.Import(west.Options.Folder, exported, () => "a guess"));
        Refused("another organisation", () => Import(stranger, exported));
        Refused("was not written by", () => Import(west, "a text"));
        Refused("does not hold", () => Export(west));
        Refused("too short", () => AuthorityTransfer.Export(east.Options.Folder, () => "short"));
    }

    [Fact]
    public async Task An_own_authority_whose_name_constraints_exclude_the_fleet_is_refused()
    {
        var constraints = new AsnWriter(AsnEncodingRules.DER);
        using (constraints.PushSequence())
        using (constraints.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 0)))
        using (constraints.PushSequence())
        {
            constraints.WriteCharacterString(UniversalTagNumber.IA5String, "example", new(TagClass.ContextSpecific, 2));
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Own", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        request.CertificateExtensions.Add(new X509Extension("2.5.29.30", constraints.Encode(), true));
        using var root = request.CreateSelfSigned(_time.GetUtcNow().AddDays(-1), _time.GetUtcNow().AddYears(1));
        PrivateFile.Write(Path.Combine(_folder, "us-east", "authority.pem"), root.ExportCertificatePem());
        PrivateFile.Write(Path.Combine(_folder, "us-east", "authority.key"), key.ExportPkcs8PrivateKeyPem());

        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => Open("us-east"));

        Assert.Contains("must permit the domain .lepton", refused.Message, StringComparison.Ordinal);
    }

    private static void Refused(string why, Action act) =>
        Assert.Contains(why, Assert.Throws<InvalidDataException>(act).Message, StringComparison.Ordinal);

    private static string Export(RegionIdentity region) =>
        AuthorityTransfer.Export(region.Options.Folder, () => Passphrase);

    private static void Import(RegionIdentity region, string exported)
    {
        AuthorityTransfer.Import(region.Options.Folder, exported, () => Passphrase);
        region.FindImported();
    }

    private static Papers Renew(Registrar holder, Papers old)
    {
        using var key = new OwnKey();
        var signed = holder.Renew(old.Certificate, key.Request());
        return Papers.Of(new PapersText(signed.Certificate, key.Export(), signed.Roots));
    }

    private static FleetEntry EntryOf(string region) => new(region, new Uri($"https://{region}.example/"));

    private Task<RegionIdentity> Join(RegionIdentity holder, string name)
    {
        var registrar = new Registrar(holder, _time);
        var (invitation, _) = registrar.Invite(MachineRole.Region, name, TimeSpan.FromHours(1));
        using var key = new OwnKey();
        var request = new JoinRequest(invitation.Secret, invitation.Role, name, key.Request());
        var signed = registrar.Join(request with { Entry = EntryOf(name) });
        var text = new PapersText(signed.Certificate, key.Export(), signed.Roots, invitation.Address, "invitation");
        Papers.Of(text with { Fleet = signed.Fleet }).Save(Path.Combine(_folder, name, "papers.json"));
        return Open(name);
    }

    private async Task<RegionIdentity> Open(string name)
    {
        var entry = EntryOf(name);
        var options = new RegionIdentityOptions(
            Path.Combine(_folder, name), new MachineName(MachineRole.Region, name), entry.Address, Life)
        {
            IsFirst = true,
            InFile = [entry],
        };
        _regions.Add(await RegionIdentity.Open(options, _time, _ => { }, CancellationToken.None));
        return _regions[^1];
    }
}
