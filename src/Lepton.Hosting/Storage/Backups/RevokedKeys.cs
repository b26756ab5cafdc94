using Lepton.Model;
using Microsoft.Data.Sqlite;
using Orleans.Serialization;

namespace Lepton.Hosting;

/// <summary>Reads which API keys a store knows as revoked.</summary>
internal static class RevokedKeys
{
    public const string Prefix = "access/";

    /// <summary>Returns the keys by id, or null if the store is missing, damaged or without any keys.</summary>
    public static Dictionary<string, ApiKey>? In(string store, StoredMachineCodec codec)
    {
        if (!File.Exists(store)) return null;
        try
        {
            using var db = StoreCopy.Open(store, SqliteOpenMode.ReadOnly);
            using var rows = new ReadStatements(db);
            var keys = rows.Scan(KeyRange.Of(Prefix), false, null)
                .Select(raw => codec.Decode(raw.Bytes).Row)
                .OfType<AccessRow>()
                .SelectMany(access => access.Keys)
                .ToList();
            return keys.Count == 0 ? null : keys.Where(key => key.RevokedAt is not null).ToDictionary(key => key.Id);
        }
        catch (Exception damaged) when (damaged is SqliteException or InvalidDataException or SerializerException)
        {
            return null;
        }
    }
}
