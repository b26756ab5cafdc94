using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace Lepton.Identity;

/// <summary>
/// How often a region's name had been revoked when the region joined. Every renewal keeps the number, so a region with
/// the authority can revoke certificates that another one has signed, without knowing their keys.
/// </summary>
internal static class Generation
{
    /// <summary>The attribute generationQualifier of X.520.</summary>
    private const string Oid = "2.5.4.44";

    /// <summary>A certificate without the attribute is of generation 0.</summary>
    public static int Of(X509Certificate2 certificate) => certificate.SubjectName.EnumerateRelativeDistinguishedNames()
        .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == Oid)
        .Select(part => int.TryParse(part.GetSingleElementValue(), CultureInfo.InvariantCulture, out var n) ? n : 0)
        .FirstOrDefault();

    public static void AddTo(X500DistinguishedNameBuilder subject, int generation)
    {
        if (generation > 0) subject.Add(Oid, generation.ToString(CultureInfo.InvariantCulture));
    }
}
