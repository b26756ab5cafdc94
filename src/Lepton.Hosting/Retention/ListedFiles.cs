using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Lepton.Hosting;

/// <summary>
/// Which artifacts an index lists, as the agent writes it: of a checkpoint <c>{ "files": [{ "sha256": "..." }] }</c>,
/// with <c>outputs</c> in the same form; of many outputs the array alone.
/// </summary>
internal static partial class ListedFiles
{
    /// <summary>An agent writes no larger index.</summary>
    public const int IndexBytesAtMost = Contracts.OutputList.BytesAtMost;

    private const int PieceBytes = 16 << 10, OverlapBytes = 256;

    /// <summary>Hashes of the files of an index of any size; none if it is not here.</summary>
    /// <remarks>It finds every hash in the text, so no new field or damage of an index lets a file go.</remarks>
    public static async IAsyncEnumerable<string> In(
        string index,
        Func<string, CancellationToken, ValueTask<Stream?>> open,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        await using var content = Sha256Hex.IsValid(index) ? await open(index, cancel) : null;
        if (content is null) yield break;
        var (piece, kept) = (new byte[PieceBytes], 0);
        while (await content.ReadAsync(piece.AsMemory(kept), cancel) is > 0 and var read)
        {
            var length = kept + read;
            foreach (Match match in Hash().Matches(Encoding.Latin1.GetString(piece, 0, length)))
            {
                if (match.Index + match.Length > kept) yield return match.Groups[1].Value.ToLowerInvariant();
            }

            kept = Math.Min(length, OverlapBytes);
            Array.Copy(piece, length - kept, piece, 0, kept);
        }
    }

    /// <summary>Hashes of the files; none when it is no index: a task could name anything as its checkpoint.</summary>
    public static IReadOnlyList<string> Read(byte[]? index)
    {
        if (index is null) return [];
        try
        {
            using var document = JsonDocument.Parse(index);
            var root = document.RootElement;
            var lists = root.ValueKind == JsonValueKind.Object
                ? root.EnumerateObject().Where(list => list.Name is "files" or "outputs").Select(list => list.Value)
                : [root];
            return
            [
                .. from files in lists
                   where files.ValueKind == JsonValueKind.Array
                   from file in files.EnumerateArray()
                   where file.ValueKind == JsonValueKind.Object
                   let hash = file.TryGetProperty("sha256", out var text) && text.ValueKind == JsonValueKind.String ? text.GetString()! : ""
                   where hash.Length > 0
                   select hash,
            ];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    [GeneratedRegex("\"sha256\"\\s*:\\s*\"([0-9a-fA-F]{64})\"")]
    private static partial Regex Hash();
}
