namespace Lepton.Model;

/// <summary>FNV-1a, 64 bits. Rows store its values and peers compare them, so they must not change.</summary>
internal static class Fnv
{
    public const ulong Start = 14695981039346656037UL;

    /// <summary>Takes a whole number in one step, where the standard takes a byte.</summary>
    public static ulong Mix(ulong hash, ulong part) => (hash ^ part) * 1099511628211UL;

    /// <summary>Takes a UTF-16 unit in each step.</summary>
    public static ulong Of(ReadOnlySpan<char> text, ulong hash = Start)
    {
        foreach (var unit in text) hash = Mix(hash, unit);
        return hash;
    }

    public static ulong Of(ReadOnlySpan<byte> bytes)
    {
        var hash = Start;
        foreach (var next in bytes) hash = Mix(hash, next);
        return hash;
    }
}
