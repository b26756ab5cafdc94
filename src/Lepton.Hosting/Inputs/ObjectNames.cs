using System.Collections.Immutable;
using System.Text;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;

namespace Lepton.Hosting.Inputs;

/// <summary>Decides which objects of a listing can be files. A store takes keys that no file system does.</summary>
internal static class ObjectNames
{
    private const int NameBytesAtMost = 255;

    /// <summary>Attempts keep their outputs there until one of them is accepted.</summary>
    private const string Staged = "/.lepton/";

    /// <summary>Returns the objects in the order of their URIs, without those that only mark a folder.</summary>
    /// <param name="isFolder">They are laid out side by side.</param>
    /// <exception cref="StoreRefusedException">One cannot be a file, or none is left.</exception>
    public static ImmutableArray<StoredObject> Files(ObjectUri input, IEnumerable<StoredObject> listed, bool isFolder)
    {
        var root = $"{input}";
        var files = listed.Where(each => each.SizeBytes > 0 || !each.Uri.EndsWith('/'))
            .Where(each => !each.Uri.Contains(Staged, StringComparison.Ordinal) || !input.IsPrefix)
            .ToList();
        var folders = new HashSet<string>(StringComparer.Ordinal);
        foreach (var file in files)
        {
            Check(input, file);
            for (var end = file.Uri.LastIndexOf('/'); end >= root.Length; end = file.Uri.LastIndexOf('/', end - 1))
            {
                if (!folders.Add(file.Uri[..end])) break;
            }
        }

        // Azure's hierarchical accounts mark a folder by an empty blob without a slash.
        files.RemoveAll(file => file.SizeBytes == 0 && folders.Contains(file.Uri));
        if (isFolder && files.Find(file => folders.Contains(file.Uri)) is { } clash)
        {
            throw new StoreRefusedException($"{clash.Uri} is an object and a prefix, and cannot be file and folder.");
        }

        return files.Count > 0
            ? [.. files.OrderBy(file => file.Uri, StringComparer.Ordinal)]
            : throw new StoreRefusedException($"{input} holds no objects.");
    }

    private static void Check(ObjectUri input, StoredObject file)
    {
        var uri = ObjectUri.Parse(file.Uri)!.Value;
        if (uri.IsPrefix || !(uri == input || input.Holds(uri)) || file.Version.Any(char.IsControl))
        {
            var shown = string.Concat(file.Uri.Select(c => char.IsControl(c) ? '?' : c));
            throw new StoreRefusedException(
                $"{shown} cannot be a file: its key has an empty, . or .. part, a backslash or a control character.");
        }

        var name = input.IsPrefix ? uri.Key[input.Key.Length..] : PinnedInput.Of("", file, null).Place;
        if (name.Split('/').Any(part => Encoding.UTF8.GetByteCount(part) > NameBytesAtMost))
        {
            throw new StoreRefusedException($"{uri} cannot be a file: a name has more than {NameBytesAtMost} bytes.");
        }
    }
}
