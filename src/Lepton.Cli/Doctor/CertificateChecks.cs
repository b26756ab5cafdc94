using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Whether the certificates of the regions are renewed, and who can renew them.</summary>
internal static class CertificateChecks
{
    private const string Import = "Start a region that holds the authority, or import it: lepton authority import.";

    public static IEnumerable<Finding> All(IReadOnlyList<RegionDetail> regions, DateTimeOffset now)
    {
        var known = regions.Where(region => region.Certificate is not null).ToList();
        if (known.Count == 0) yield break;
        var holders = known.Where(region => region.Certificate!.HoldsAuthority).ToList();
        var first = known.MinBy(region => region.Certificate!.ExpiresAt)!;
        var ends = $"the first certificate to expire is that of {first.Region}, {When(first.Certificate!, now)}";
        if (holders is [{ Certificate.LentBy: { } lender } last])
        {
            yield return Finding.Warn(
                "authority",
                $"held only by {Holder(last)}; {ends}",
                $"Bring {lender} back, or name `buddies` in the file of {last.Region}, or keep a copy: "
                + "lepton authority export.");
        }
        else if (holders.Count > 0)
        {
            yield return Finding.Ok("authority", $"held by {string.Join(", ", holders.Select(Holder))}; {ends}");
        }
        else if (regions.All(region => region.Certificate is not null || region.State == RegionDetail.Unreachable))
        {
            yield return Finding.Warn("authority", $"no region that answers holds the authority; {ends}", Import);
        }

        foreach (var region in known)
        {
            var certificate = region.Certificate!;
            var message = $"the certificate of {region.Region} was not renewed: it expires {When(certificate, now)}";
            var help = holders.Count == 0 ? Import : $"The log of {region.Region} says why.";

            // A silo looks a hundred times in the life of a certificate, and renewal is due when a third is left.
            var late = certificate.RenewsAt + ((certificate.ExpiresAt - certificate.RenewsAt) / 10);
            if (now >= certificate.ExpiresAt)
            {
                yield return Finding.Fail("certificate", $"the certificate of {region.Region} has expired", help);
            }
            else if (now >= late)
            {
                yield return Finding.Warn("certificate", message, help);
            }
        }
    }

    private static string Holder(RegionDetail region) =>
        region.Certificate!.LentBy is { } lender ? $"{region.Region} (as a buddy of {lender})" : region.Region;

    private static string When(CertificateDetail certificate, DateTimeOffset now) => certificate.ExpiresAt > now
        ? $"in {Words.Span(certificate.ExpiresAt - now)}"
        : $"{Words.Span(now - certificate.ExpiresAt)} ago";
}
