using System.Text;
using System.Text.RegularExpressions;
using Lepton.Linux;

namespace Lepton.Agent.Attempts;

/// <summary>What a process task sees read-only in its <see cref="MountNamespace"/>, by real paths.</summary>
/// <param name="Bound">The folders that become mounts, inner ones first, with the writable ones in them.</param>
/// <param name="ReadOnly">Those that are then made read-only, and the machine's mounts below them.</param>
internal sealed partial record ReadOnlyMounts(IReadOnlyList<string> Bound, IReadOnlyList<string> ReadOnly)
{
    /// <summary>The folders that an empty one covers. They are the volumes of other teams.</summary>
    public IReadOnlyList<string> Hidden { get; init; } = [];

    /// <summary>Also hides some folders, except those that hold a path which the task needs.</summary>
    public static ReadOnlyMounts? Hiding(
        ReadOnlyMounts? mounts, IEnumerable<string> folders, IEnumerable<string> needed)
    {
        var kept = needed.Select(Real).OfType<string>();
        var hidden = folders.Select(Real).OfType<string>().Where(folder => !kept.Any(path => IsIn(path, folder)))
            .OrderByDescending(folder => folder.Length).ToList();
        return hidden.Count == 0 ? mounts : (mounts ?? new([], [])) with { Hidden = hidden };
    }

    /// <summary>Returns null if there is nothing to protect.</summary>
    /// <param name="writable">These stay writable, also if they lie in a read-only folder or are one.</param>
    public static ReadOnlyMounts? Of(IReadOnlyCollection<string> readOnly, IEnumerable<string> writable)
    {
        if (readOnly.Count == 0) return null;
        var open = writable.Select(Real).OfType<string>().ToList();
        var closed = readOnly.Select(Real).OfType<string>().Except(open).ToList();
        if (closed.Count == 0) return null;
        var inner = open.Where(path => closed.Exists(folder => IsIn(path, folder)));
        var bound = closed.Union(inner).OrderByDescending(path => path.Length).ToList();
        var below = OfMachine().Select(mount => mount.Path)
            .Where(path => bound.Find(folder => IsIn(path, folder)) is { } nearest && closed.Contains(nearest));
        return new(bound, [.. closed.Union(below).Where(Path.Exists)]);
    }

    /// <summary>Whether the machine itself has mounted the folder read-only, with all that is mounted in it.</summary>
    public static bool HasMachine(string folder)
    {
        if (Real(folder) is not { } real) return false;

        // A later mount covers an earlier one at the same path.
        var mounts = Enumerable.Reverse(OfMachine()).DistinctBy(mount => mount.Path).ToList();
        var above = mounts.Where(mount => IsIn(real, mount.Path)).OrderBy(mount => mount.Path.Length).LastOrDefault();
        return above.IsReadOnly && mounts.TrueForAll(mount => mount.IsReadOnly || !IsIn(mount.Path, real));
    }

    private static List<(string Path, bool IsReadOnly)> OfMachine() =>
    [
        .. from line in File.ReadLines("/proc/self/mountinfo")
           let fields = line.Split(' ')
           let path = Escape().Replace(fields[4], code => $"{(char)Convert.ToInt32(code.Value[1..], 8)}")
           select (path, fields[5].Split(',')[0] == "ro"),
    ];

    private static string? Real(string path)
    {
        using var held = FileCalls.Hold(Encoding.UTF8.GetBytes(path));
        return held.IsInvalid ? null : FileCalls.PlaceOf(held);
    }

    private static bool IsIn(string path, string folder) =>
        $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Escape();
}
