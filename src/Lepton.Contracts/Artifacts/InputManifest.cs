using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>
/// The objects of a pinned prefix, as text: a line with the format and the prefix, then size, version and name of each
/// object, with tabs between. The same objects give the same bytes.
/// </summary>
internal static class InputManifest
{
    public const string Name = "inputs.tsv";

    private const string Format = "lepton-inputs-1\t";

    /// <param name="objects">Lie below the prefix, and have no control characters in URI or version.</param>
    public static byte[] Write(string prefix, IEnumerable<StoredObject> objects)
    {
        var text = new StringBuilder(Format).Append(prefix).Append('\n');
        foreach (var (uri, size, version) in objects.OrderBy(stored => stored.Uri, StringComparer.Ordinal))
        {
            text.Append(CultureInfo.InvariantCulture, $"{size}\t{version}\t{uri.AsSpan(prefix.Length)}\n");
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <summary>Returns null if the line does not begin a manifest.</summary>
    public static string? PrefixIn(string? firstLine) =>
        firstLine?.StartsWith(Format, StringComparison.Ordinal) == true ? firstLine[Format.Length..] : null;

    /// <summary>Each name is a relative path that stays within its folder. The stream is left open.</summary>
    /// <exception cref="InvalidDataException">It is no manifest, or a name would lead out.</exception>
    public static async IAsyncEnumerable<(string Name, StoredObject Object)> Read(
        Stream manifest, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var reader = new StreamReader(manifest, Encoding.UTF8, false, 64 << 10, leaveOpen: true);
        var prefix = ObjectUri.Parse(PrefixIn(await reader.ReadLineAsync(cancel)) ?? "")
            ?? throw new InvalidDataException("The list of an input's objects has an unknown format.");
        while (await reader.ReadLineAsync(cancel) is { } line)
        {
            if (line.Split('\t') is not [var size, var version, var name]
                || !long.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes)
                || prefix with { Key = name } is not { IsPlain: true, IsPrefix: false })
            {
                throw new InvalidDataException($"The list of the objects of {prefix} has a line that names no file.");
            }

            yield return (name, new StoredObject($"{prefix.Below(name)}", bytes, version));
        }
    }
}
