using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Lepton.Identity.Tests;

/// <summary>The organisation's authority in other regions than the first, in virtual time.</summary>
[IntegrationTier]
public sealed class SeveralHoldersTests : RegionsInVirtualTime
{
    [Fact]
    public async Task A_fleet_outlives_three_lives_of_its_certificates_without_the_first_region()
    {
        var east = await Open("us-east");
        var (west, south) = (await Join(east, "eu-west"), await Join(east, "ap-south"));
        west.Fleet.Take(east.Fleet.Signed!);
        Import(west, Export(east));
        var holder = new Registrar(west, Time);
        Assert.True(holder.RemoveRegion("us-east"));

        var papers = south.Papers.Now;
        for (var day = 0; day < 100; day++)
        {
            Time.Advance(TimeSpan.FromDays(1));
            if (west.IsDue()) Assert.True(west.TryRenewSelf());
            if (Time.GetUtcNow() >= papers.RenewAt) papers = Renew(holder, papers);
            Assert.Equal("ap-south", holder.Judge(papers.Certificate, toRenew: false).Region);
            Assert.True(west.Papers.Now.Certificate.NotAfter > Time.GetUtcNow());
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
        var renewed = Renew(new Registrar(west, Time), south.Papers.Now);
        new Registrar(east, Time).RemoveRegion("ap-south");
        new Registrar(west, Time).RemoveRegion("spare");
        await Join(west, "eu-north");
        foreach (var (own, other) in new[] { (east, west), (west, east), (east, west) })
        {
            Assert.True(own.Fleet.Merge(other.Fleet.Signed!, own.Organisation!));
            Assert.True(own.Removals.Merge(other.Removals.Signed!, own.Organisation!, Time.GetUtcNow()));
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
        using var root = request.CreateSelfSigned(Time.GetUtcNow().AddDays(-1), Time.GetUtcNow().AddYears(1));
        PrivateFile.Write(Path.Combine(Folder, "us-east", "authority.pem"), root.ExportCertificatePem());
        PrivateFile.Write(Path.Combine(Folder, "us-east", "authority.key"), key.ExportPkcs8PrivateKeyPem());

        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => Open("us-east"));

        Assert.Contains("must permit the domain .lepton", refused.Message, StringComparison.Ordinal);
    }

    private static void Refused(string why, Action act) =>
        Assert.Contains(why, Assert.Throws<InvalidDataException>(act).Message, StringComparison.Ordinal);
}
