using System.Security.Cryptography;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Regions.Secrets;
using Lepton.Server;

namespace Lepton.Regions.Settings;

/// <summary>Encrypts the stored settings of webhooks with the region's key for secrets, which no backup has.</summary>
internal sealed class WebhookEncryption(RegionFolder folder)
{
    /// <summary>The text of a section that the region file leaves out.</summary>
    private const string Absent = "null";

    /// <summary>Whether webhooks were applied that this region has lost the key for.</summary>
    public bool HasLostApplied { get; private set; }

    public AppliedRow Encrypt(AppliedRow row) => Change(row, section =>
        section with { InFile = Encrypt(section.InFile)!, Applied = Encrypt(section.Applied) });

    public AppliedRow Decrypt(AppliedRow row) => Change(row, section =>
    {
        try
        {
            return section with { InFile = Decrypt(section.InFile)!, Applied = Decrypt(section.Applied) };
        }
        catch (CryptographicException)
        {
            HasLostApplied |= section.Applied is not null;
            return new AppliedSection(section.Name, "");
        }
    });

    private static AppliedRow Change(AppliedRow row, Func<AppliedSection, AppliedSection> change) =>
        row with { Sections = [.. row.Sections.Select(one => one.Name == LiveSections.Webhooks ? change(one) : one)] };

    private string? Encrypt(string? text)
    {
        if (text is null or Absent) return text;
        using var key = SecretKeys.ReadOrMake(folder.SecretsKey);
        return SecretSeal.SealOwn(text, LiveSections.Webhooks, key);
    }

    private string? Decrypt(string? text)
    {
        if (text is null or Absent) return text;
        using var key = SecretKeys.ReadOrMake(folder.SecretsKey);
        return SecretSeal.OpenOwn(text, LiveSections.Webhooks, key);
    }
}
