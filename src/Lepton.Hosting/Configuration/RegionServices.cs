using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>Gives each service a host of its own, which browsers need.</summary>
public sealed record RegionServices
{
    /// <summary>The hosts are <c>NAME--TEAM</c> below it.</summary>
    public required string Domain { get; init; }

    /// <summary>
    /// The PEM file of a certificate for <c>*.DOMAIN</c>; null: a proxy in front of the region has it.
    /// </summary>
    public string? Certificate { get; init; }

    /// <summary>The PEM file of its key; null: it is in the file of the certificate.</summary>
    public string? Key { get; init; }

    internal static RegionServices Read(SettingsMap map)
    {
        map.Require("domain", "example.net");
        var services = new RegionServices
        {
            Domain = (map.Text("domain") ?? "").ToLowerInvariant(),
            Certificate = map.Text("certificate"),
            Key = map.Text("key"),
        };
        map.Done();
        return services;
    }

    /// <param name="dashboards">The https addresses under which people reach the region.</param>
    internal void Check(IReadOnlyList<string> dashboards, RegionConfigurationValidator.Found errors)
    {
        errors.Check(
            dashboards.Count > 0, "services.domain", Domain, "none, unless this region has an https address in fleet");
        var isName = Uri.CheckHostName(Domain) == UriHostNameType.Dns && Domain.Trim('.') == Domain;
        errors.Check(isName, "services.domain", Domain, "a domain, as in example.net");
        errors.Check(
            !dashboards.Any(address => Uri.TryCreate(address, UriKind.Absolute, out var uri) && IsNear(uri.Host)),
            "services.domain",
            Domain,
            "another domain than that of the dashboard: pages of services could set its cookies");
        errors.Check(Key is null || Certificate is not null, "services.key", Key, "services.certificate with it");
        foreach (var (name, file) in new[] { ("certificate", Certificate), ("key", Key) })
        {
            errors.Check(
                file is null || (Path.IsPathRooted(file) && File.Exists(file)),
                $"services.{name}",
                file,
                "the absolute path of a PEM file");
        }
    }

    private bool IsNear(string dashboard)
    {
        var parent = dashboard.Count(c => c == '.') > 1 ? dashboard[(dashboard.IndexOf('.') + 1)..] : dashboard;
        return $".{Domain}".EndsWith($".{parent}", StringComparison.Ordinal)
            || $".{dashboard}".EndsWith($".{Domain}", StringComparison.Ordinal);
    }
}
