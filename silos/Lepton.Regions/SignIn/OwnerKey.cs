using System.Text.Json;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Regions.SignIn;

/// <summary>
/// Whoever can read the region's folder owns the region: the first key comes from there. It is new at each start, counts
/// in this region only, and no store has it. Several silos of a region share the one that the first has left.
/// </summary>
internal sealed class OwnerKey
{
    private const string Id = "owner", ProgramsId = "local";

    private readonly ApiKey _record;

    private OwnerKey(RegionId region, string token, TimeProvider time) => (OfPrograms, _record) = (Derived(token), new ApiKey
    {
        Id = Id,
        Name = $"owner-of-{region}",
        Hash = ApiToken.HashOf(token),
        Role = AccessRole.Admin,
        Team = TenantId.Default,
        CreatedAt = time.GetUtcNow(),
        CreatedBy = Id,
        ExpiresAt = DateTimeOffset.MaxValue,
    });

    /// <summary>The gateway lends it to the owner's programs that have no key. They ask as the region itself.</summary>
    public string OfPrograms { get; }

    /// <summary>Leaves the key where only the user that runs the silo reads it.</summary>
    /// <exception cref="StoreUnavailableException">The folder takes no such file.</exception>
    public static OwnerKey Leave(RegionConfiguration configuration, TimeProvider time)
    {
        var file = configuration.Folder.OwnerKey;
        try
        {
            if (configuration.Cluster is not null && Left(file) is { } shared) return new OwnerKey(configuration.Id, shared, time);
            var token = ApiToken.New(Id);
            PrivateFile.Write(file, JsonSerializer.Serialize(new { server = configuration.Http.ToString(), key = token }) + "\n");
            return new OwnerKey(configuration.Id, token, time);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnavailableException($"The owner's key cannot be written to '{file}': {failure.Message}", false, failure);
        }
    }

    private static string? Left(string file)
    {
        try
        {
            using var content = PrivateFile.Read(file) is { } text ? JsonDocument.Parse(text) : null;
            return content?.RootElement.GetProperty("key").GetString() is { } key && ApiToken.IdOf(key) == Id ? key : null;
        }
        catch (Exception damaged) when (damaged is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;        // a new one takes its place
        }
    }

    private static string Derived(string token) => $"{ApiToken.Prefix}{ProgramsId}_{ApiToken.HashOf(ProgramsId + token)}";

    /// <summary>Null: the key is not <see cref="OfPrograms"/>.</summary>
    public ApiKey? FindOfPrograms(string token) =>
        ApiToken.IdOf(token) == ProgramsId && ApiToken.IsOf(token, ApiToken.HashOf(OfPrograms)) ? _record : null;

    public static bool Is(ApiKey key) => key.Id == Id;

    /// <summary>Null: the key is another one.</summary>
    public SignedIn? Find(string token) =>
        ApiToken.IdOf(token) == Id && ApiToken.IsOf(token, _record.Hash) ? new SignedIn(_record, token) : null;
}
