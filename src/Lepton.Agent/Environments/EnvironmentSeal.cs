using System.Security.Cryptography;
using System.Text;
using Lepton.Linux;

namespace Lepton.Agent.Environments;

/// <summary>A hash of the names, sizes, times and modes of a built environment's files, kept beside them.</summary>
/// <remarks>
/// It leaves out Python's bytecode caches, and so the times of folders. It leaves out the time of a file's last change
/// of state, as that moves whenever another build links the file.
/// </remarks>
internal static class EnvironmentSeal
{
    public const string Name = "seal";

    public static bool Exists(string home) => new ConfinedFolder(home).StateOf(Name) is not null;

    public static void Write(string home) => new ConfinedFolder(home).Write(Name, HashOf(home));

    /// <summary>Whether an environment that has a seal is as it was built.</summary>
    public static bool IsIntact(string home)
    {
        using var held = new ConfinedFolder(home).Hold(Name, out _);
        return held is not null && FileCalls.StateOf(held) is { Kind: FileKind.File, SizeBytes: < 1024 }
            && File.ReadAllText(FileCalls.PathOf(held)) == HashOf(home);
    }

    /// <summary>For an environment without a seal: whether a file was written after its build.</summary>
    public static bool HasLateFile(string home) => new ConfinedFolder(home).StateOf("ready") is { } ready
        && Entries(home).Any(entry => entry.State is { Kind: not FileKind.Folder } file
            && file.WrittenAt > ready.WrittenAt);

    private static string HashOf(string home)
    {
        // A sum does not depend on the order of the listing.
        UInt128 sum = 0;
        foreach (var (name, state) in Entries(home))
        {
            var (size, time) = state is { Kind: not FileKind.Folder } file ? (file.SizeBytes, file.WrittenAt) : (0, 0);
            var line = FormattableString.Invariant($"{name}\0{state?.Kind} {(int?)state?.Mode} {size} {time}");
            sum += BitConverter.ToUInt128(SHA256.HashData(Encoding.UTF8.GetBytes(line)));
        }

        return FormattableString.Invariant($"{sum:x32}");
    }

    private static IEnumerable<(string Name, FileState? State)> Entries(string home) =>
        from entry in new ConfinedFolder(home).Entries()
        where entry.Name is not (Name or "lock")
        where !$"/{entry.Name}/".Contains("/__pycache__/", StringComparison.Ordinal)
        select (entry.Name, entry.ReadState());
}
