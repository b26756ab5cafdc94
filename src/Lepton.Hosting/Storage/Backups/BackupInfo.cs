using System.Text.Json;
using System.Text.Json.Serialization;

namespace Lepton.Hosting;

/// <summary>What a backup says of itself, in its <c>backup.json</c>.</summary>
/// <param name="Format">Version of the layout of the folder; a higher one is refused.</param>
/// <param name="Region">Whose rows these are.</param>
/// <param name="Product">Version of the program that made the backup.</param>
/// <param name="Schema">Schema of the store's file.</param>
/// <param name="TakenAt">When the store was copied: what was written later is not in it.</param>
/// <param name="StoreBytes">Size of the store's file.</param>
/// <param name="Artifacts">Artifacts that some row names and that lay in the region.</param>
/// <param name="Logs">Files of logs.</param>
public sealed record BackupInfo(
    int Format,
    string Region,
    string Product,
    int Schema,
    DateTimeOffset TakenAt,
    long StoreBytes,
    int Artifacts,
    long ArtifactBytes,
    int Logs,
    long LogBytes)
{
    public const int CurrentFormat = 1;

    internal const string File = "backup.json";

    /// <exception cref="InvalidDataException">No backup, damaged, or of a newer version.</exception>
    public static BackupInfo Read(string folder)
    {
        var path = Path.Combine(folder, File);
        if (!System.IO.File.Exists(path))
        {
            throw new InvalidDataException(
                $"'{folder}' holds no backup: there is no {File}. "
                + "Name the folder that `lepton region backup` wrote to.");
        }

        BackupInfo? info;
        try
        {
            info = JsonSerializer.Deserialize(System.IO.File.ReadAllText(path), BackupJson.Default.BackupInfo);
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"'{path}' is damaged: {e.Message.TrimEnd('.')}. Use another backup.", e);
        }

        if (info is not { Region.Length: > 0, Format: > 0 })
        {
            throw new InvalidDataException($"'{path}' is damaged: it names no region. Use another backup.");
        }

        return info.Format <= CurrentFormat
            ? info
            : throw new InvalidDataException(
                $"The backup '{folder}' has format {info.Format}, made by Lepton {info.Product}; "
                + $"this version knows format {CurrentFormat}. Upgrade this program.");
    }

    internal void Write(string folder) =>
        System.IO.File.WriteAllText(
            Path.Combine(folder, File), JsonSerializer.Serialize(this, BackupJson.Default.BackupInfo) + "\n");
}

/// <summary>Forms of backups as JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(BackupInfo))]
[JsonSerializable(typeof(BackupResult))]
[JsonSerializable(typeof(RestoreResult))]
public sealed partial class BackupJson : JsonSerializerContext;
