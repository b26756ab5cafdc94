using System.Text;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Rows between what callers hand over and what lies in a store, whatever it is made of.</summary>
/// <param name="codec">Turns values into bytes.</param>
/// <param name="store">What the store is called in messages.</param>
internal sealed class StoredRows(StoredMachineCodec codec, string store)
{
    /// <summary>Largest row in bytes; a larger one is refused before it is queued.</summary>
    public const int MaxBytes = 64 << 20;

    /// <exception cref="ArgumentException">It is too large.</exception>
    public EncodedRow Encode(RowWrite write)
    {
        if (write.Value is null) return new EncodedRow(write.Key, write.ExpectedETag, null, false, null);
        var bytes = codec.Encode(write.Value);
        if (bytes.Length > MaxBytes)
        {
            throw new ArgumentException(
                $"Row '{write.Key}' has {bytes.Length} bytes; a row has {MaxBytes} at most. Split the job.",
                nameof(write));
        }

        return new EncodedRow(write.Key, write.ExpectedETag, write.Value.Row.Index, !write.Value.Owed.IsDefaultOrEmpty, bytes)
        {
            Submitted = (write.Value.Row as JobRow)?.SubmittedAt.UtcTicks ?? 0,
        };
    }

    /// <exception cref="StoreUnavailableException">Its bytes are damaged, or of a newer version.</exception>
    public StoredRecord Decode(RawRow raw)
    {
        try
        {
            return new StoredRecord(raw.Key, raw.ETag, codec.Decode(raw.Bytes));
        }
        catch (InvalidDataException e)
        {
            throw new StoreUnavailableException($"Row '{raw.Key}' of the store '{store}' cannot be read. {e.Message}", false, e);
        }
    }

    /// <param name="rows">One more than the limit, if there is a further page.</param>
    public RowPage Page(List<RawRow> rows, int limit, long total) => new(
        [.. rows.Take(limit).Select(Decode)],
        rows.Count > limit ? new ListCursor(rows[limit - 1].Time, rows[limit - 1].Key).ToString() : null,
        total);

    /// <summary>As PostgreSQL takes text: without what is no character, and without the character zero.</summary>
    public static string Text(string text)
    {
        var isFine = true;
        foreach (var c in text) isFine &= c != '\0' && !char.IsSurrogate(c);
        return isFine ? text : Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)).Replace('\0', '\uFFFD');
    }
}
