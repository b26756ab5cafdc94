using System.Text.Json;

namespace Lepton.Hosting;

/// <summary>
/// Which artifacts an index lists, as the agent writes it: of a checkpoint <c>{ "files": [{ "sha256": "..." }] }</c>,
/// with <c>outputs</c> in the same form; of many outputs the array alone.
/// </summary>
internal static class ListedFiles
{
    /// <summary>An agent writes no larger index.</summary>
    public const int IndexBytesAtMost = Contracts.OutputList.BytesAtMost;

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
}
