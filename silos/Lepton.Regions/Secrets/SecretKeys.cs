using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions.Secrets;

/// <summary>
/// Opens secrets for the tasks of this region. The key lies in a file of the region's folder, and in no store or backup: a
/// region that has lost it makes a new one, and the others let it read again.
/// </summary>
internal sealed class SecretKeys : BackgroundService
{
    private const UnixFileMode OfOthers =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_soon = TimeSpan.FromMilliseconds(250);

    private readonly IRegionGateway _gateway;
    private readonly TimeProvider _time;
    private readonly Address _vault;
    private readonly ECDiffieHellman _key;
    private readonly SecretReader _self;
    private readonly byte[] _gangSeed;
    private SecretsKnown _known = new(0, [], []);

    /// <exception cref="StoreUnavailableException">The key's file is unusable, or others can read it.</exception>
    public SecretKeys(RegionConfiguration configuration, IRegionGateway gateway, TimeProvider time)
    {
        (_gateway, _time, _vault) = (gateway, time, Address.Vault(configuration.Id));
        _key = ReadOrMake(configuration.Folder.SecretsKey);
        _gangSeed = HKDF.Extract(HashAlgorithmName.SHA256, _key.ExportParameters(true).D!, [.. "lepton gang key"u8]);
        _self = SecretSeal.ReaderOf(configuration.Id, _key, File.GetLastWriteTimeUtc(configuration.Folder.SecretsKey));
    }

    /// <summary>What this region is known by as a reader.</summary>
    public string Reader => _self.Id;

    /// <summary>Null: it was removed, or this region has no key to it.</summary>
    public string? Open(Secret secret) => SecretSeal.Open(secret, _self.Id, _key);

    /// <summary>Derives the key of one start of a gang. All silos of the region get the same.</summary>
    public string OfGang(JobId job, GangRun gang)
    {
        var start = FormattableString.Invariant($"gang {job} {gang.First} {gang.Epoch} {gang.Order}");
        return Convert.ToHexStringLower(HMACSHA256.HashData(_gangSeed, Encoding.UTF8.GetBytes(start)));
    }

    /// <summary>What the region's vault holds now; null: it gives no answer.</summary>
    public async Task<SecretsKnown?> Read(CancellationToken cancel)
    {
        var known = _known;
        if (await _gateway.Ask(_vault, new AskSecrets(known.State), cancel) is not SecretsKnown news) return null;
        return news.Secrets.IsDefault ? known : _known = news;
    }

    public override void Dispose()
    {
        base.Dispose();
        _key.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Nothing can be encrypted for this region until its key is in the vault, so a start does not wait long.
        while (true) await Task.Delay(await Share(stoppingToken) ? s_every : s_soon, _time, stoppingToken);
    }

    /// <summary>Names the own key, and lets each region read what this one can.</summary>
    /// <returns>True: the vault has taken it.</returns>
    public async Task<bool> Share(CancellationToken cancel)
    {
        if (await Read(cancel) is not { } known) return false;
        var more = known.Secrets
            .Select(old => (Old: old, New: SecretSeal.WithKeysFor(old, known.Readers, _self.Id, _key)))
            .Where(pair => !ReferenceEquals(pair.Old, pair.New))
            .Select(pair => pair.New)
            .ToImmutableArray();
        // The newest key of a region counts, and a file that was put back is older than the key made in its absence.
        ImmutableArray<SecretReader> self = known.Readers.FirstOrDefault(reader => reader.Region == _self.Region) switch
        {
            null => [_self],
            { } named when named.Id == _self.Id => [],
            { } other => [other.Since < _self.Since ? _self : _self with { Since = other.Since.AddMilliseconds(1) }],
        };
        return more.Length + self.Length == 0
            || await _gateway.Ask(_vault, new ShareSecrets(more, self), cancel) is Ack or Refused;
    }

    public static ECDiffieHellman ReadOrMake(string path)
    {
        try
        {
            if (!File.Exists(path)) Make(path);
            if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & OfOthers) != UnixFileMode.None)
            {
                throw new StoreUnavailableException(
                    $"'{path}' opens the secrets of all teams, and others on this machine can read it. "
                    + "Run `chmod 600` on it, and set the secrets again.",
                    false);
            }

            var key = ECDiffieHellman.Create();
            key.ImportFromPem(File.ReadAllText(path));
            return key;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new StoreUnavailableException(
                $"The key for secrets '{path}' cannot be used: {failure.Message.TrimEnd('.')}. Move it away: "
                + "a new one is made.",
                false, failure);
        }
    }

    private static void Make(string path)
    {
        using var made = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        PrivateFile.Write(path, made.ExportPkcs8PrivateKeyPem());
    }
}
