using Microsoft.Extensions.Time.Testing;

namespace Lepton.Identity.Tests;

/// <summary>The identities of several regions, which join and renew without a network.</summary>
public abstract class RegionsInVirtualTime : IDisposable
{
    private const string Passphrase = "twelve letters and more";

    private static readonly TimeSpan Life = TimeSpan.FromDays(30);

    private readonly List<RegionIdentity> _regions = [];

    protected string Folder { get; } = Directory.CreateTempSubdirectory("lepton-holders-").FullName;

    protected FakeTimeProvider Time { get; } = new(DateTimeOffset.UtcNow);

    public void Dispose()
    {
        foreach (var region in _regions) region.Dispose();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected static string Export(RegionIdentity region) =>
        AuthorityTransfer.Export(region.Options.Folder, () => Passphrase);

    protected static void Import(RegionIdentity region, string exported)
    {
        AuthorityTransfer.Import(region.Options.Folder, exported, () => Passphrase);
        region.FindImported();
    }

    protected static Papers Renew(Registrar holder, Papers old)
    {
        using var key = new OwnKey();
        var signed = holder.Renew(old.Certificate, key.Request());
        return Papers.Of(new PapersText(signed.Certificate, key.Export(), signed.Roots));
    }

    protected static FleetEntry EntryOf(string region) => new(region, new Uri($"https://{region}.example/"));

    protected Task<RegionIdentity> Join(RegionIdentity holder, string name, Registrar? registrar = null)
    {
        registrar ??= new Registrar(holder, Time);
        var (invitation, _) = registrar.Invite(MachineRole.Region, name, TimeSpan.FromHours(1));
        using var key = new OwnKey();
        var request = new JoinRequest(invitation.Secret, invitation.Role, name, key.Request());
        var signed = registrar.Join(request with { Entry = EntryOf(name) });
        var text = new PapersText(signed.Certificate, key.Export(), signed.Roots, invitation.Address, "invitation");
        Papers.Of(text with { Fleet = signed.Fleet }).Save(Path.Combine(Folder, name, "papers.json"));
        return Open(name);
    }

    protected async Task<RegionIdentity> Open(string name)
    {
        var entry = EntryOf(name);
        var options = new RegionIdentityOptions(
            Path.Combine(Folder, name), new MachineName(MachineRole.Region, name), entry.Address, Life)
        {
            IsFirst = true,
            InFile = [entry],
        };
        _regions.Add(await RegionIdentity.Open(options, Time, _ => { }, CancellationToken.None));
        return _regions[^1];
    }
}
